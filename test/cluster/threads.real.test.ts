/** What needs real threads or timers, beyond the contract. The tests that mostly wait run concurrently, at the end. */
import { setImmediate } from 'node:timers/promises';
import { inspect } from 'node:util';
import test from 'ava';
import { ElectorateError } from '../../src/base/errors.js';
import { maxWaitingCalls } from '../../src/base/limits.js';
import { Cluster, startWith } from '../../src/cluster/cluster.js';
import { Group } from '../replica/group.js';
import { adaptive, floorMs, timeoutsOf } from './adaptive.js';
import { bringFarBehind, count, counter } from './counting.js';
import type Counter from './entries/counter.js';
import { testRouting } from './routing.js';
import { patient, poll, quick, temporaryFolder, Watch } from './support.js';
import { inert } from '../state-machines/inert.js';

/** A node whose store fails on request. */
const poisoned = new URL('entries/poisoned.js', import.meta.url).href;

// A burst depends on the turns of the event loop and on how a port drains, so these also run on threads.
for (const engine of ['simulation', 'threads'] as const) {
  test.serial(
    `${engine}: a burst of calls that is larger than the mailbox and the queue succeeds, in order`,
    async (t) => {
      await using cluster = await Cluster.start({ ...quick, engine, nodes: 1 });
      const length = cluster.options.mailbox.data + maxWaitingCalls.proposals + 1;
      const places = await Promise.all(Array.from({ length }, (_, value) => cluster.propose(value)));
      t.true(places.every(({ index }, at) => index > (places[at - 1]?.index ?? 0)));
      t.is((await cluster.node('n1').status()).mailbox.droppedData, 0);
    },
  );

  test.serial(
    `${engine}: proposals for a hung leader are refused beyond a bound, and the rest commit later`,
    async (t) => {
      await using cluster = await Cluster.start({ ...quick, engine, nodes: 1, stateMachine: inert });
      await cluster.propose('opens the session');
      await cluster.hang('n1');
      const length = cluster.options.mailbox.data + maxWaitingCalls.proposals;
      const accepted = Promise.all(Array.from({ length }, (_, value) => cluster.propose(value)));
      // Calls in the same turn of the event loop would count as one burst.
      await (engine === 'threads' ? setImmediate().then(() => setImmediate()) : cluster.sleep(1));
      await t.throwsAsync(cluster.propose('excess'), { code: 'mailboxFull' });
      const read = cluster.read(null as never);
      await cluster.resume('n1');
      await t.notThrowsAsync(read, 'reads have their own bound');
      const last = (await accepted).at(-1)?.index ?? 0;
      t.is((await cluster.propose('after the overload')).index as number, last + 1);
    },
  );
}

test.serial('a leader whose real thread is blocked raises the election timeout on all nodes', async (t) => {
  await using cluster = await Cluster.start({ ...adaptive, engine: 'threads' });
  let blocked = '';
  await cluster.settle();
  await t.notThrowsAsync(
    poll(cluster, async () => {
      // A stall can replace the leader, and then its successor is blocked.
      const { id } = await cluster.waitForLeader();
      if (id !== blocked) await cluster.burden(id, { type: 'hog', forMs: 150, everyMs: 400, random: false });
      blocked = id;
      return (await timeoutsOf(cluster)).every((timeoutMs) => timeoutMs > floorMs);
    }),
  );
});

test.serial(
  "an aborted call rejects with the signal's reason, which says what the nodes were doing",
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, stateMachine: inert });
    await cluster.waitForLeader();
    await cluster.isolate('n3');
    await cluster.crash('n1');
    await cluster.hang('n2');
    await poll(cluster, async () => (await cluster.status()).leader === null);
    const calls: readonly ((signal: AbortSignal) => Promise<unknown>)[] = [
      (signal) => cluster.waitForLeader({ signal }),
      (signal) => cluster.read(null as never, { signal }),
      (signal) => cluster.propose(1, { signal }),
      (signal) => cluster.transferLeadership('n3', { signal }),
      (signal) => cluster.addNode('n4', { signal }),
      (signal) => cluster.node('n2').status({ signal }),
    ];
    for (const call of calls) {
      const signal = AbortSignal.timeout(5);
      const error = await call(signal).catch((thrown: unknown) => thrown);
      t.is(error, signal.reason);
      // AVA prints only the enumerable properties of a DOMException.
      t.deepEqual(Object.keys(signal.reason), ['message']);
      t.like(error, { name: 'TimeoutError', code: 23 });
      t.regex(
        inspect(error),
        /a quorum needs 2 of the 3 voters, and 1 is running\.\n {2}n1: crashed.*\n {2}n2: hung.*\n {2}n3: .*cut off from n1 and n2/u,
      );
    }
    const own = new DOMException('mine', 'TimeoutError');
    t.is(
      await cluster.waitForLeader({ signal: AbortSignal.abort(own) }).catch((error: unknown) => error),
      own,
    );
    t.is(own.message, 'mine');
  },
);

test.serial('timeoutMs ends every call of a replica that waits', async (t) => {
  await using group = await Group.create();
  const replica = await group.start('a');
  const limit = { timeoutMs: 5 };
  const calls = [
    replica.waitForLeader(limit),
    replica.leadership(limit).next(),
    replica.propose(1, limit),
    replica.read(null as never, limit),
    replica.changeMembers(group.members, limit),
  ];
  await Promise.all(
    calls.map((call) => t.throwsAsync(call, { code: 'timedOut', message: /a knows no leader/u })),
  );
});

test.serial('snapshots work on disk, and a restarted cluster resumes from them', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...quick, ...counter, store: 'disk', dataDir: folder.path } as const;
  const first = await Cluster.start<Counter>(options);
  await bringFarBehind(t, first);
  await first.stop();
  await t.throwsAsync(Cluster.start({ ...options, stateMachine: undefined }), { code: 'stateMachineFailed' });
  await using second = await Cluster.start<Counter>(options);
  t.is(await second.read(null), 100);
  t.is(await count(second, 1), 101);
});

testRouting('threads');

test('a command that blocks for longer than the election timeout causes no election', async (t) => {
  await using cluster = await Cluster.start<Counter>({ ...patient, ...counter });
  const leader = await cluster.settle();
  const watch = new Watch(cluster);
  const { term } = await cluster.propose({ blockMs: 3 * Number(patient.electionTimeoutMs) });
  t.is(term, leader.term);
  t.deepEqual(watch.all('suspected'), []);
});

test('a proposal queued behind the leader’s failed write goes to the next leader, and the status names the failed disk', async (t) => {
  await using cluster = await startWith(patient, { node: poisoned });
  const leader = await cluster.settle();
  const fatal = t.throwsAsync(cluster.node(leader.id).propose({ poison: leader.id }));
  // This proposal may have been in the same write batch.
  const behind = t.throwsAsync(cluster.node(leader.id).propose('behind'), { instanceOf: ElectorateError });
  const { term } = await cluster.propose('next');
  t.true(term > leader.term);
  await Promise.all([fatal, behind]);

  const failureOf = async (): Promise<unknown> =>
    (await cluster.status()).nodes.find(({ id }) => id === leader.id)?.failure;
  t.like(await failureOf(), { code: 'storeFailed' });
  await cluster.restart(leader.id);
  t.is(await failureOf(), null);
});

test('when no node can write, waiting for a leader fails with that reason until a node is restarted', async (t) => {
  await using cluster = await startWith(quick, { node: poisoned });
  await t.throwsAsync(cluster.propose({ poison: 'all' }), {
    message: /too few nodes can write.*Poisoned/u,
  });
  const told = { code: 'storeFailed', message: /too few nodes can write.*Poisoned/u };
  await t.throwsAsync(cluster.waitForLeader(), told);
  await t.throwsAsync(cluster.propose('next'), told);
  await Promise.all(cluster.nodeIds.map((id) => cluster.restart(id)));
  t.truthy(await cluster.waitForLeader());
});

test('a proposal fails with the reason when the nodes that can still write are no quorum', async (t) => {
  await using cluster = await startWith({ ...quick, nodes: 2 }, { node: poisoned });
  await t.throwsAsync(cluster.propose({ poison: 'n2' }), { message: /too few nodes can write.*Poisoned/u });
});
