/** Proposals to one node are sent at once, or with `paced` by the size of their results. */
import test from 'ava';
import { Cluster, type ElectorateError } from '../../src/index.js';
import type LargeResults from '../state-machines/large-results.js';

type Tested = Cluster<LargeResults>;

const stateMachine = new URL('../state-machines/large-results.js', import.meta.url);
const start = (options = {}): Promise<Tested> =>
  Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, stateMachine, audit: false, ...options });
const others = (cluster: Tested, id: string): string[] => cluster.nodeIds.filter((other) => other !== id);

/** Proposes 100 values at once, and returns the codes of the calls that failed. */
async function burst(cluster: Tested, id: string, options = {}): Promise<Set<string>> {
  const node = cluster.node(id);
  const calls = await Promise.allSettled(Array.from({ length: 100 }, () => node.propose(1, options)));
  return new Set(calls.flatMap((call) => ('reason' in call ? (call.reason as ElectorateError).code : [])));
}

for (const target of ['cluster', 'node', 'successor'])
  test(`regression: few proposals to a ${target} run at a time if results are large, in order`, async (t) => {
    await using cluster = await start();
    let { id } = await cluster.settle();
    if (target === 'successor') {
      await cluster.crash(id);
      ({ id } = await cluster.settle());
    }
    let committed = 0;
    let ahead = 0;
    cluster.subscribe(
      (event) => event.type === 'committed' && (committed = Math.max(committed, event.index)),
    );
    const indexes = await Promise.all(
      Array.from({ length: 60 }, async () => {
        const { index } = await (target === 'cluster'
          ? cluster.propose(150_000)
          : cluster.node(id).propose(150_000, { paced: true }));
        ahead = Math.max(ahead, committed - index);
        return index;
      }),
    );
    t.true(ahead <= 32, `${ahead} results were held`);
    t.deepEqual(
      indexes,
      indexes.toSorted((a, b) => a - b),
    );
  });

const stagings: Record<string, (cluster: Tested, id: string) => Promise<unknown>> = {
  'is isolated': (cluster, id) => cluster.isolate(id),
  'loses its entries': (cluster, id) => cluster.setLink(id, '*', { entriesLost: true }),
  'has hung followers': (cluster, id) => Promise.all(others(cluster, id).map((to) => cluster.hang(to))),
  'has stalled followers': (cluster, id) =>
    Promise.all(others(cluster, id).map((to) => cluster.stallDisk(to))),
};
for (const [name, inject] of Object.entries(stagings))
  test(`a leader that ${name} appends a whole burst`, async (t) => {
    await using cluster = await start();
    const { id } = await cluster.settle();
    await inject(cluster, id);
    void burst(cluster, id);
    await cluster.sleep(10);
    const { lastLogIndex, commitIndex } = await cluster.node(id).status();
    t.is(lastLogIndex - commitIndex, 100);
  });

for (const fault of ['hang', 'crash'] as const)
  test(`a ${fault} of the leader ends a whole burst with outcomeUnknown`, async (t) => {
    await using cluster = await start();
    const { id } = await cluster.settle();
    const codes = burst(cluster, id);
    await cluster[fault](id);
    t.deepEqual(await codes, new Set(['outcomeUnknown']));
  });

for (const [name, inject] of Object.entries(stagings))
  test(`regression: a leader that ${name} right after a burst appends all of it`, async (t) => {
    await using cluster = await start();
    const { id } = await cluster.settle();
    const before = await cluster.node(id).status();
    void burst(cluster, id);
    await inject(cluster, id);
    await cluster.sleep(10);
    t.is((await cluster.node(id).status()).lastLogIndex - before.lastLogIndex, 100);
  });

test('regression: a transfer right after a burst leaves no outcome unknown', async (t) => {
  await using cluster = await start();
  const { id } = await cluster.settle();
  const codes = burst(cluster, id);
  await cluster.transferLeadership(others(cluster, id)[0]);
  t.false((await codes).has('outcomeUnknown'));
});

test('regression: a stream that the node can take is neither refused nor reordered', async (t) => {
  await using cluster = await start({ mailbox: { data: 64 } });
  const node = cluster.node((await cluster.settle()).id);
  await cluster.setLink('*', '*', { delay: 40 });
  const calls = [];
  for (let batch = 0; batch < 60; batch += 1) {
    for (let at = 0; at < 50; at += 1) calls.push(node.propose(1));
    await cluster.sleep(1);
  }
  await cluster.heal();
  const applied = await Promise.all([...calls, node.propose(1)]);
  t.is(new Set(applied.map(({ index }, at) => index - at)).size, 1);
});

test('regression: a burst takes one round trip', async (t) => {
  await using cluster = await start();
  const { id } = await cluster.settle();
  await cluster.setLink('*', '*', { delay: 40 });
  t.deepEqual(await burst(cluster, id, { timeoutMs: 100 }), new Set());
});

const pacedEndings: Record<string, [(cluster: Tested, id: string) => Promise<unknown>, string[]]> = {
  hangs: [(cluster, id) => cluster.hang(id), ['outcomeUnknown']],
  crashes: [(cluster, id) => cluster.crash(id), ['outcomeUnknown', 'nodeDown']],
  'is isolated': [(cluster, id) => cluster.isolate(id), ['outcomeUnknown', 'notLeader']],
};
for (const [name, [inject, codes]] of Object.entries(pacedEndings))
  test(`a paced burst ends if its leader ${name}, and does not hold up cluster.propose`, async (t) => {
    await using cluster = await start();
    const { id } = await cluster.settle();
    const ended = burst(cluster, id, { paced: true, timeoutMs: 5000 });
    await inject(cluster, id);
    await cluster.propose(1, { timeoutMs: 1000 });
    t.deepEqual(await ended, new Set(codes));
  });

test('regression: paced proposals beyond the running limit end when a hung leader is replaced', async (t) => {
  await using cluster = await start({ mailbox: { data: 64 } });
  const { id } = await cluster.settle();
  await cluster.hang(id);
  const node = cluster.node(id);
  const codes = await Promise.all(
    Array.from({ length: 600 }, () =>
      node.propose(1, { paced: true, timeoutMs: 5000 }).catch((error: ElectorateError) => error.code),
    ),
  );
  t.deepEqual(new Set(codes), new Set(['outcomeUnknown', 'notLeader']));
});

const laterCalls: Record<string, (cluster: Tested, id: string) => Promise<unknown>> = {
  'cluster.propose': (cluster) => cluster.propose(1),
  'cluster.read': (cluster) => cluster.read(1),
  settle: (cluster) => cluster.settle(),
  'node.read': (cluster, id) => cluster.node(id).read(1),
};
for (const [name, call] of Object.entries(laterCalls))
  test(`regression: ${name} does not overtake an earlier burst`, async (t) => {
    await using cluster = await start();
    const { id } = await cluster.settle();
    const { index } = await cluster.propose(1);
    await cluster.setLink('*', '*', { delay: 40 });
    const calls = [burst(cluster, id), call(cluster, id)];
    await cluster.sleep(10);
    t.true((await cluster.node(id).status()).lastLogIndex >= index + 100);
    await Promise.all(calls);
  });
