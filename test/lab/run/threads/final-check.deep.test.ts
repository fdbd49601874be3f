/** Tests the final check of the nodes in virtual time. */
import test, { type ExecutionContext } from 'ava';
import { startWith, type Cluster } from '../../../../src/cluster/cluster.js';
import { FinalCheck } from '../../../../src/lab/run/threads/final-check.js';
import { fakeRealLimits } from '../../../cluster/fake-limits.js';
import { followersOf, poll, simulated } from '../../../cluster/support.js';
import { collectWarnings } from '../../../cluster/warnings.js';
import { gate } from '../../../state-machines/gated.js';
import { freeze } from './freeze.js';
import { lastingFaults } from './lasting-faults.js';

const stateMachine = new URL('../../../state-machines/gated.js', import.meta.url);

interface Started {
  readonly cluster: Cluster;
  readonly follower: string;
  /** Runs the check, and returns its messages and its duration. */
  readonly check: (signal?: AbortSignal) => Promise<{ messages: string[]; ms: number }>;
}

/** Starts a cluster that has applied three commands. */
async function start(t: ExecutionContext, stateMachineTimeoutMs = 100): Promise<Started> {
  collectWarnings(t);
  fakeRealLimits(t);
  const finalCheck = new FinalCheck();
  const cluster = await startWith(
    { ...simulated, stateMachine, stateMachineTimeoutMs, audit: false },
    {},
    { onEvent: (event) => finalCheck.see(event) },
  );
  t.teardown(() => cluster.stop());
  for (const command of [1, 2, 3]) await cluster.propose(command);
  const [follower] = await followersOf(cluster, (await cluster.settle()).id);
  const check: Started['check'] = async (signal = new AbortController().signal) => {
    const fromMs = cluster.now();
    const trouble = await finalCheck.run(cluster, signal);
    return { messages: trouble.map(({ message }) => message), ms: cluster.now() - fromMs };
  };
  return { cluster, follower, check };
}

/** Has the follower replay its log as one batch, and wait in each call. */
async function holdReplay({ cluster, follower }: Started): Promise<void> {
  const stuck = cluster.waitFor('machineStuck');
  gate.holdsNext = true;
  await cluster.restart(follower);
  await stuck;
}

const harmless: Readonly<Record<string, (started: Started) => Promise<unknown>>> = {
  'has yet to hear of the last commit': ({ cluster }) => cluster.propose(4),
  'is isolated': ({ cluster, follower }) => cluster.isolate(follower).then(() => cluster.propose(4)),
  'has a stalled disk': ({ cluster, follower }) => cluster.stallDisk(follower).then(() => cluster.propose(4)),
  'was hung by a script': ({ cluster, follower }) => cluster.hang(follower),
  'has crashed': ({ cluster, follower }) => cluster.crash(follower),
  'has just restarted': ({ cluster, follower }) => cluster.restart(follower),
  'was removed': ({ cluster, follower }) => cluster.removeNode(follower),
  'was stopped with its cluster': ({ cluster }) => cluster.stop(),
  'has halted': async ({ cluster, follower }) => {
    await cluster.propose('halt', { retry: false }).catch(() => {});
    await poll(cluster, async () => (await cluster.node(follower).status()).waitsFor !== undefined);
  },
};

for (const [state, cause] of Object.entries(harmless))
  test.serial(`a follower that ${state} is not stuck, and the check waits for no heartbeat`, async (t) => {
    const started = await start(t);
    await cause(started);
    const { messages, ms } = await started.check();
    t.deepEqual(messages, []);
    t.true(ms < 5, `${ms} ms`);
  });

test.serial('regression: a follower whose `apply` has deadlocked is stuck', async (t) => {
  const started = await start(t);
  await holdReplay(started);
  t.deepEqual((await started.check()).messages, [
    `The state machine of ${started.follower} started no call for 1 s at the end of a run, and was 5 entries behind (applied 0, committed 5)`,
  ]);
});

test.serial('a follower that starts a new call is not stuck, although its applied index stays', async (t) => {
  const started = await start(t);
  await holdReplay(started);
  const checked = started.check();
  await started.cluster.sleep(200);
  gate.release();
  t.deepEqual((await checked).messages, []);
  t.like(await started.cluster.node(started.follower).status(), { appliedIndex: 0 });
});

test.serial('regression: a follower that does not reply for `stateMachineTimeoutMs` is stuck', async (t) => {
  const { cluster, follower, check } = await start(t, 5000);
  await freeze(cluster, follower);
  await cluster.propose(4);
  const { messages, ms } = await check();
  t.deepEqual(messages, [
    `Node ${follower} did not reply for 5 s at the end of a run, and was 1 entry behind (acknowledged 5, committed 6)`,
  ]);
  t.is(Math.round(ms / 1000), 5);
});

for (const end of ['resume', 'crash', 'interruption'] as const)
  test.serial(`the wait for a frozen follower ends without trouble on ${end}`, async (t) => {
    const { cluster, follower, check } = await start(t);
    const interruption = new AbortController();
    await freeze(cluster, follower);
    const checked = check(interruption.signal);
    await cluster.sleep(300);
    if (end === 'interruption') interruption.abort();
    else await cluster[end](follower);
    const { messages, ms } = await checked;
    t.deepEqual(messages, []);
    t.true(ms < 400, `${ms} ms`);
  });

test.serial('a block of a hog that outlasts its load makes no node stuck', async (t) => {
  const { cluster, follower, check } = await start(t);
  await cluster.burden(follower, { type: 'hog', forMs: 5000, everyMs: 5001 });
  await poll(cluster, () =>
    cluster
      .node(follower)
      .status({ timeoutMs: 50 })
      .then(
        () => false,
        () => true,
      ),
  );
  await cluster.burden(follower, null);
  const { messages, ms } = await check();
  t.deepEqual(messages, []);
  t.true(ms > 4000, `${ms} ms`);
});

for (const [name, inject] of Object.entries(lastingFaults))
  for (const role of ['follower', 'leader'])
    test.serial(
      `regression: ${name} that a script leaves on a lagging ${role} makes no node stuck`,
      async (t) => {
        const { cluster, follower, check } = await start(t);
        const id = role === 'leader' ? (await cluster.waitForLeader()).id : follower;
        // The node falls behind, so that its next write brings entries that are already committed.
        const isolation = await cluster.isolate(id);
        await cluster.propose(4);
        await inject(cluster, id);
        await cluster.heal(isolation);
        // A hog starts its first block within one period.
        await cluster.sleep(name === 'burden' ? 11_000 : 500);
        const { messages, ms } = await check();
        t.deepEqual(messages, []);
        t.true(ms < 2000, `${ms} ms`);
      },
    );

for (const name of ['isolate', 'stallDisk', 'slowDisk', 'a flood'] as const)
  test.serial(`${name} does not hide a deadlock of the same node`, async (t) => {
    const started = await start(t);
    await holdReplay(started);
    await lastingFaults[name](started.cluster, started.follower);
    t.regex((await started.check()).messages.join(), /started no call/u);
  });
