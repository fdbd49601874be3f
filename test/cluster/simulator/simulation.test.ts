/** What only a simulated cluster does. The contract tests cover what it shares with threads. */
import { setImmediate } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { Cluster, type ClusterEvent, type ClusterOptions } from '../../../src/index.js';
import { runExperiment } from '../../../src/lab.js';
import { fakeRealLimits } from '../fake-limits.js';
import { collectWarnings } from '../warnings.js';
import { seen, type default as Machine } from './machine.js';

const stateMachine = new URL('./machine.js', import.meta.url);

async function start(t: ExecutionContext, options: ClusterOptions = {}): Promise<Cluster<Machine>> {
  if (options.stateMachine !== undefined) fakeRealLimits(t);
  const cluster = await Cluster.start<Machine>({ engine: 'simulation', seed: 7, nodes: 3, ...options });
  t.teardown(() => cluster.stop());
  return cluster;
}

test('time stands still for a subscription and for a wait that nobody awaits', async (t) => {
  const cluster = await start(t);
  const events: ClusterEvent[] = [];
  cluster.subscribe((event) => events.push(event));
  const elected = cluster.waitFor('elected');
  for (let turn = 0; turn < 100; turn += 1) await setImmediate();
  t.deepEqual(events, []);
  const { atMs, at } = await elected;
  t.is(at.getTime(), Math.trunc(Date.UTC(2000, 0, 1) + atMs));
});

for (const [name, call] of Object.entries<(cluster: Cluster<Machine>) => Promise<unknown>>({
  waitForLeader: (cluster) => cluster.waitForLeader(),
  propose: (cluster) => cluster.propose('x'),
  read: (cluster) => cluster.read(null as never),
  transferLeadership: (cluster) => cluster.transferLeadership(),
  addNode: (cluster) => cluster.addNode('n4'),
  'node().status': (cluster) => cluster.node('n1').status(),
}))
  test.serial(
    `${name} that cannot finish rejects after a virtual minute, with the diagnosis and the seed`,
    async (t) => {
      const cluster = await start(t, { electionTimeoutMs: 300, stateMachine });
      for (const id of cluster.nodeIds) await cluster.hang(id);
      await t.throwsAsync(call(cluster), {
        code: 'timedOut',
        message:
          /^Timed out after 60000 ms\.[^]*n1: hung[^]*\nThe cluster ran in virtual time with seed 7\.$/u,
      });
    },
  );

test('a sleep and a given timeout may be longer than the default limit', async (t) => {
  const cluster = await start(t, { nodes: 1, electionTimeoutMs: 300 });
  const { atMs: fromMs } = await cluster.crash('n1');
  await cluster.sleep(3_600_000);
  await t.throwsAsync(cluster.waitForLeader({ timeoutMs: 600_000 }), { message: /after 600000 ms/u });
  await cluster.restart('n1');
  const { atMs } = await cluster.crash('n1');
  t.is(Math.round((atMs - fromMs) / 1000), 4200);
});

for (const options of [
  { dataDir: 'data' },
  { keep: true },
  { voteLog: 'votes' },
  { hosts: ['127.0.0.1:7500'] },
  { placement: 'processes' },
  { niceness: 5 },
] satisfies ClusterOptions[])
  test(`${Object.keys(options).join()} is refused with the reason`, async (t) => {
    const error = await t.throwsAsync(start(t, options), { message: /'simulation', which has no \w+/u });
    t.like(error, { code: 'invalidOption', details: { option: Object.keys(options).join() } });
  });

test('memory load, and an engine among the cluster options of a benchmark case, are refused', async (t) => {
  const cluster = await start(t);
  await t.throwsAsync(cluster.burden('n1', { type: 'memory', megabytesPerSecond: 1 }), {
    message: /no heaps/u,
  });
  await t.throwsAsync(runExperiment('bench', [{ cluster: { engine: 'simulation' } }]), {
    message: /`engine` to be outside `cluster`/u,
  });
});

test('a hog stalls only its own node', async (t) => {
  const cluster = await start(t);
  const { id, term } = await cluster.settle();
  const stalled = cluster.waitFor('stalled');
  await cluster.burden(id, { type: 'hog', forMs: 400, everyMs: 1000 });
  const next = await cluster.waitForLeader({ afterTerm: term });
  t.not(next.id, id);
  t.is((await stalled).node, id);
});

test('a crash loses a write that is not flushed, and a later crash keeps it', async (t) => {
  const outcomes: boolean[] = [];
  for (let ticks = 0; ticks < 12; ticks += 1) {
    const cluster = await start(t, { nodes: 1 });
    await cluster.waitForLeader();
    const isAcknowledged = cluster
      .node('n1')
      .propose('x')
      .then(
        () => true,
        () => false,
      );
    for (let tick = 0; tick < ticks; tick += 1) await cluster.status();
    await cluster.crash('n1');
    await cluster.restart('n1');
    const isKept = (await cluster.node('n1').log()).some(({ type }) => type === 'command');
    t.true(isKept || !(await isAcknowledged));
    outcomes.push(isKept);
  }
  t.deepEqual([outcomes[0], outcomes.at(-1)], [false, true]);
});

test('no two nodes, and no node and the script, share a mutable object', async (t) => {
  const cluster = await start(t);
  cluster.subscribe((event) => {
    if (event.type === 'configurationInForce') (event.configuration.voters as unknown[]).length = 0;
  });
  await cluster.addNode('n4');
  const { configuration } = await cluster.node('n1').status();
  (configuration.voters as unknown[]).length = 0;
  await cluster.settle();
  for (const id of cluster.nodeIds) t.is((await cluster.node(id).status()).configuration.voters.length, 4);
});

test.serial('each start of a node gets a new instance of the state machine', async (t) => {
  const before = seen.instances;
  const cluster = await start(t, { stateMachine });
  await cluster.propose('a');
  await cluster.restart('n2');
  await cluster.settle();
  t.is(seen.instances - before, 4);
  t.deepEqual((await cluster.node('n2').read(null as never, { consistency: 'local' })).answer, ['a']);
});

test.serial('a crashed node applies no further command of its batch', async (t) => {
  const warnings = collectWarnings(t);
  const cluster = await start(t, { nodes: 1, stateMachine, stateMachineTimeoutMs: 100 });
  await cluster.propose('a');
  const stuck = cluster.waitFor('machineStuck');
  const writes = Promise.allSettled([
    cluster.propose('late', { retry: false }),
    cluster.propose('after', { retry: false }),
  ]);
  await stuck;
  await cluster.crash('n1');
  await writes;
  seen.finishLate();
  await setImmediate();
  t.regex(warnings.join(), /seed 7 may not repeat/u);
  await cluster.sleep(100);
  t.is(seen.applied.at(-1), 'late');
});

test.serial(
  'a method that never returns is stuck in virtual time, and the cluster still stops',
  async (t) => {
    collectWarnings(t);
    const cluster = await start(t, { nodes: 1, stateMachine, stateMachineTimeoutMs: 100 });
    const write = t.throwsAsync(cluster.propose('never'), { code: 'outcomeUnknown' });
    t.is((await cluster.waitFor('machineStuck')).method, 'apply');
    await cluster.stop();
    await write;
  },
);

test.serial('a stuck leader that pauses keep from transferring leadership rejects a proposal', async (t) => {
  collectWarnings(t);
  const cluster = await start(t, { stateMachine, stateMachineTimeoutMs: 100, electionTimeoutMs: 1_000 });
  const { term } = await cluster.settle();
  const pause = async (): Promise<void> => {
    await Promise.all(cluster.nodeIds.map((id) => cluster.hang(id)));
    await cluster.sleep(1_200);
    await Promise.all(cluster.nodeIds.map((id) => cluster.resume(id)));
    await cluster.sleep(20);
  };
  const stuck = cluster.waitFor('machineStuck');
  cluster.read('never').catch(() => {});
  await cluster.sleep(95);
  await pause();
  await stuck;
  let outcome = 'waiting';
  cluster.propose('a').then(
    () => (outcome = 'committed'),
    ({ code }) => (outcome = code),
  );
  for (let round = 0; round < 5; round += 1) await pause();
  t.deepEqual([outcome, (await cluster.node('n1').status()).term], ['mailboxFull', term]);
});

test.serial('a warning about a node names the seed', async (t) => {
  const warnings = collectWarnings(t);
  const cluster = await start(t, { nodes: 1, stateMachine, stateMachineTimeoutMs: 100 });
  cluster.propose('never').catch(() => {});
  await cluster.waitFor('machineStuck');
  await setImmediate();
  t.regex(warnings.join(), /^Node n1 waits for .*\nThe cluster ran in virtual time with seed 7\.$/u);
});

test('an engine in the second argument of start is refused with its place', async (t) => {
  await t.throwsAsync(Cluster.start({}, { engine: 'simulation' } as never), { message: /in argument 1/u });
});

test('a simulation refuses the option, because it has no supervisor', async (t) => {
  await t.throwsAsync(
    runExperiment('bench', [{ engine: 'simulation', cluster: { routing: 'supervisor' } }]),
    {
      code: 'invalidOption',
      message: /`routing`/u,
    },
  );
});

test.serial('a signal ends a start whose state machine is still loading', async (t) => {
  fakeRealLimits(t);
  const controller = new AbortController();
  // The module aborts the start, and then goes on loading until the test has ended.
  const load = (): Promise<void> => {
    controller.abort();
    return new Promise((resolve) => t.teardown(resolve));
  };
  Reflect.set(globalThis, 'loadSlowly', load);
  t.teardown(() => void Reflect.deleteProperty(globalThis, 'loadSlowly'));
  const slow = new URL('data:text/javascript,await loadSlowly(); export default class {}');
  const { signal } = controller;
  await t.throwsAsync(Cluster.start({ engine: 'simulation', stateMachine: slow }, { signal }), {
    any: true,
    name: 'AbortError',
    message: /had not finished starting/u,
  });
});
