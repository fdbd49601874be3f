/** The error of every public call has the caller's line in its stack. */
import test, { type ExecutionContext } from 'ava';
import { Cluster, ElectorateError, Replica } from '../../src/index.js';
import * as lab from '../../src/lab.js';
import { patient } from '../cluster/support.js';
import { collectWarnings } from '../cluster/warnings.js';
import { Group, steady } from '../replica/group.js';

const stateMachine = new URL('../state-machines/throws-text.js', import.meta.url);
let calls = 0;

/**
 * Calls from a function with a unique name, which has returned before the call rejects. If the call fails, its stack
 * must name that function, and no other such function. Resolves with whether it has failed.
 */
async function fails(t: ExecutionContext, title: string, call: () => unknown): Promise<boolean> {
  const name = `caller${(calls += 1)}`;
  try {
    const result = await Object.defineProperty(call, 'name', { value: name })();
    await (result as Partial<AsyncIterator<unknown>> | undefined)?.next?.();
    return false;
  } catch (error) {
    t.deepEqual([...new Set((error as Error).stack?.match(/caller\d+/gu))], [name], title);
    return true;
  }
}

/** Calls every method with each list of arguments, and returns the names of those that have never failed. */
async function walk(t: ExecutionContext, holder: object, ...lists: unknown[][]): Promise<string[]> {
  const names = new Set<string>();
  for (let each = holder; each !== null; each = Object.getPrototypeOf(each))
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(each)))
      if (typeof value === 'function' && !(name in Function.prototype)) names.add(name);
  const failed = new Set<string>();
  for (const name of names)
    for (const values of lists)
      if (await fails(t, name, () => Reflect.get(holder, name).apply(holder, values))) failed.add(name);
  return [...names].filter((name) => !failed.has(name) && name !== 'now');
}

const lists = [[], ['n1'], ['n1', 'n2'], [1], ['elected'], [() => true]];

for (const engine of ['simulation', 'threads'] as const) {
  test.serial(`every method of a cluster, a node and a recording names its caller (${engine})`, async (t) => {
    collectWarnings(t);
    await using cluster = await Cluster.start({ ...patient, engine, stateMachine });
    const node = cluster.node('n1');
    const recording = lab.record(cluster);
    t.true(await fails(t, 'commandFailed', () => cluster.propose('')));
    t.true(await fails(t, 'queryFailed', () => cluster.read(null as never)));
    t.true(await fails(t, 'save', () => recording.save(new URL(`${import.meta.url}/page.html`))));
    await Promise.all(cluster.nodeIds.map((id) => cluster.crash(id)));
    t.true(await fails(t, 'nodeDown', () => cluster.crash('n1')));
    t.deepEqual(await walk(t, node, [], [1, { timeoutMs: 1 }]), []);
    for (const limit of [() => ({ timeoutMs: 1 }), () => ({ signal: AbortSignal.abort() })]) {
      t.true(await fails(t, 'settle', () => cluster.settle(limit())));
      t.true(await fails(t, 'waitFor', () => cluster.waitFor('storeLost', limit())));
      t.true(await fails(t, 'propose', () => cluster.propose('a', limit())));
    }
    const pending = [
      fails(t, 'pending read', () => cluster.read(null as never)),
      fails(t, 'pending waitFor', () => cluster.waitFor('storeLost')),
    ];
    await cluster.stop();
    t.deepEqual(await Promise.all(pending), [true, true]);
    t.deepEqual(await walk(t, cluster, ...lists), []);
    t.deepEqual(await walk(t, recording, [1]), []);
    const missing = new URL('missing.js', import.meta.url);
    t.true(await fails(t, 'start', () => Cluster.start({ ...patient, engine, stateMachine: missing })));
  });
}

test.serial(
  'every method of a replica names its caller, and lead passes on the error of its work',
  async (t) => {
    collectWarnings(t);
    await using group = await Group.create(steady);
    const replicas = await group.startAll();
    let thrown: unknown;
    const leading = replicas.map((replica) =>
      replica.lead(async () => {
        throw (thrown ??= await replica.changeMembers({}).catch((error: unknown) => error));
      }),
    );
    t.is<unknown, unknown>(await t.throwsAsync(Promise.race(leading)), thrown);
    const [replica] = replicas as [Replica];
    t.true(await fails(t, 'leadership', () => replica.leadership({ signal: AbortSignal.abort() })));
    await replica.stop();
    t.deepEqual(await walk(t, replica, ...lists), []);
    t.deepEqual(await walk(t, Replica, [{}]), []);
  },
);

test.serial('every function of the lab names its caller', async (t) => {
  collectWarnings(t);
  t.deepEqual(await walk(t, lab, [{ elections: -1 }]), []);
  t.true(await fails(t, 'readResult', () => lab.readResult('missing.json')));
  const cancel = new AbortController();
  const start = fails(t, 'start', () => Cluster.start(patient, { signal: cancel.signal }));
  cancel.abort();
  t.true(await start);
});

test.serial(
  'in a burst of calls, few capture a stack, and an error names the line that awaits it',
  async (t) => {
    await using cluster = await Cluster.start({ engine: 'simulation', nodes: 1, stateMachine });
    const burst = Array.from({ length: 2_000 }, function proposer() {
      return cluster.propose('');
    });
    const stacks = await Promise.all(
      burst.map(async function awaiter(call) {
        return String(await call.catch((error: Error) => error.stack));
      }),
    );
    t.true(stacks.every((stack) => /proposer|awaiter/u.test(stack)));
    t.true(stacks.filter((stack) => stack.includes('proposer')).length < 1_000);
  },
);

test.serial("a signal's own reason stays the same object with the same stack", async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', nodes: 1 });
  for (const reason of [new Error('mine'), new ElectorateError('leadershipLost', 'lost')]) {
    const { stack } = reason;
    const signal = AbortSignal.abort(reason);
    await t.throwsAsync(cluster.propose(null, { signal }), { is: reason });
    await t.throwsAsync(cluster.waitFor('elected', { signal }), { is: reason });
    t.is(reason.stack, stack);
  }
});
