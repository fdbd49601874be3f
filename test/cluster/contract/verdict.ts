/** `stop()` rejects with a failure of the cluster, unless the script has awaited or injected it. */
import { existsSync } from 'node:fs';
import test from 'ava';
import { clientOf } from '../../../src/cluster/cluster.js';
import { Cluster, ElectorateError, type ClusterEvent, type ClusterOptions } from '../../../src/index.js';
import type { NodeId } from '../../../src/raft/brands.js';
import { forgetful } from '../diverging.js';
import { fakeRealLimits } from '../fake-limits.js';
import { followersOf, poll, Watch } from '../support.js';
import { collectWarnings } from '../warnings.js';

interface Kind {
  readonly options: ClusterOptions;
  /** The types of the events that report the failure, the first one first. A wait for any of them excuses all. */
  readonly types: readonly [ClusterEvent['type'], ...ClusterEvent['type'][]];
  readonly message: RegExp;
  readonly cause: (cluster: Cluster) => Promise<unknown>;
}

const machine = (name: string): URL => new URL(`../../state-machines/${name}`, import.meta.url);
const unrestorable: ClusterOptions = {
  stateMachine: machine('flawed-counter.js?restore-throws'),
  audit: false,
};

const kinds: Readonly<Record<string, Kind>> = {
  'a divergence': {
    options: { ...forgetful, snapshotAfter: undefined },
    types: ['outcomesDiffer', 'machineHalted'],
    message: /have diverged/u,
    cause: async (cluster) => {
      const follower = await snapshotAtFollower(cluster);
      await cluster.restart(follower);
      await cluster.settle();
      await cluster.propose(1);
    },
  },
  'a halt': {
    options: { stateMachine: machine('troubled.js'), audit: false },
    types: ['machineHalted'],
    message: /has halted/u,
    // The write never gets a result. A short time limit could end it before a slow leader has received it.
    cause: async (cluster) => void cluster.propose('halt').catch(() => {}),
  },
  'a failed snapshot': {
    options: { stateMachine: machine('flawed-counter.js?snapshot-throws'), snapshotAfter: 1, audit: false },
    types: ['snapshotFailed'],
    message: /cannot be saved/u,
    cause: (cluster) => cluster.propose(1),
  },
  'the death of a node': {
    options: { ...unrestorable, restart: false },
    types: ['exited', 'failed'],
    message: /exited unexpectedly.*cannot come back/u,
    cause: addLearnerBySnapshot,
  },
};

export function testVerdict(options: ClusterOptions): void {
  for (const [name, { options: more, types, message, cause }] of Object.entries(kinds))
    for (const awaited of [null, ...types])
      test.serial(
        awaited === null ? `stop rejects after ${name}` : `a wait for ${awaited} excuses ${name}`,
        async (t) => {
          collectWarnings(t);
          if (options.engine === 'simulation') fakeRealLimits(t);
          const cluster = await Cluster.start({ ...options, ...more, store: 'disk' });
          t.teardown(() => cluster.stop().catch(() => {}));
          const watch = new Watch(cluster);
          await cluster.settle();
          await Promise.all([awaited === null ? null : cluster.waitFor(awaited), cause(cluster)]);
          await poll(cluster, () => types.every((type) => watch.all(type).length > 0));
          if (awaited !== null) {
            await t.notThrowsAsync(cluster.stop());
            return;
          }

          const expected = { instanceOf: ElectorateError, code: 'unexpectedFailure', message };
          const error = await t.throwsAsync(cluster[Symbol.asyncDispose](), expected);
          t.like(error, { details: { type: types[0] } });
          t.true(error.message.includes(`cluster.waitFor('${types[0]}')`));
          t.false(existsSync(cluster.options.dataDir ?? ''));
          await t.throwsAsync(cluster.stop(), expected);
        },
      );

  test.serial("stop rejects with a listener's first error", async (t) => {
    collectWarnings(t);
    const cluster = await Cluster.start(options);
    const errors = [new RangeError('first'), new RangeError('second')];
    const left = [...errors];
    cluster.subscribe(({ type }) => {
      if (type === 'crashed') throw left.shift();
    });
    await cluster.crash('n1');
    await cluster.crash('n2');
    await t.throwsAsync(cluster.stop(), { is: errors[0] as Error });
  });

  test.serial('a wait for the exit after a crash excuses no death of a node', async (t) => {
    collectWarnings(t);
    if (options.engine === 'simulation') fakeRealLimits(t);
    const cluster = await Cluster.start({ ...options, ...unrestorable, restart: false });
    t.teardown(() => cluster.stop().catch(() => {}));
    const watch = new Watch(cluster);
    const follower = await snapshotAtFollower(cluster);
    await Promise.all([cluster.waitFor('exited'), cluster.crash(follower)]);
    await addLearnerBySnapshot(cluster);
    await poll(cluster, () => watch.all('failed').length > 0);
    await t.throwsAsync(cluster.stop(), { code: 'unexpectedFailure', message: /n4 exited unexpectedly/u });
  });

  test.serial('stop does not repeat the failure with which a restart has rejected', async (t) => {
    collectWarnings(t);
    if (options.engine === 'simulation') fakeRealLimits(t);
    await using cluster = await Cluster.start({ ...options, ...unrestorable });
    const follower = await snapshotAtFollower(cluster);
    await t.throwsAsync(cluster.restart(follower), { code: 'stateMachineFailed' });
    await t.notThrowsAsync(cluster.stop());
  });

  test.serial(
    'stop does not repeat the failure with which the healing of a crash has rejected',
    async (t) => {
      collectWarnings(t);
      if (options.engine === 'simulation') fakeRealLimits(t);
      await using cluster = await Cluster.start({ ...options, ...unrestorable });
      const fault = await cluster.crash(await snapshotAtFollower(cluster));
      await t.throwsAsync(cluster.heal(fault), { code: 'stateMachineFailed' });
      await t.notThrowsAsync(cluster.stop());
    },
  );

  test.serial('injected faults do not make stop reject', async (t) => {
    await using cluster = await Cluster.start({ ...options, nodes: 5, store: 'disk' });
    await cluster.propose(1);
    await cluster.stallDisk('n1');
    await cluster.crash('n1');
    await cluster.restart('n1');
    await cluster.shutDown('n2');
    await cluster.hang('n3');
    await cluster.isolate('n4');
    await cluster.crash('n5');
    await t.notThrowsAsync(cluster.stop());
  });
}

/** Adds n4 after the other nodes have compacted their logs. */
async function addLearnerBySnapshot(cluster: Cluster): Promise<void> {
  await takeSnapshots(cluster);
  await cluster.addNode('n4', { learner: true });
}

/** Returns a follower that has a snapshot with a write in it. */
async function snapshotAtFollower(cluster: Cluster): Promise<string> {
  const [follower] = await followersOf(cluster, await takeSnapshots(cluster));
  return follower;
}

/**
 * Writes once, and has every running node take a snapshot when all have applied that write. Returns the leader. With a
 * low `snapshotAfter` instead, a slow follower would receive the leader's snapshot, and restore it too early.
 */
async function takeSnapshots(cluster: Cluster): Promise<NodeId> {
  const { index } = await cluster.propose(1);
  const leader = await cluster.settle();
  const { nodes } = await cluster.status();
  for (const { id } of nodes.filter(({ lifecycle }) => lifecycle === 'up')) {
    // Only the public calls of the poll advance virtual time.
    await Promise.all([
      clientOf(cluster)
        .nodes.remote(id as NodeId)
        .takeSnapshot(),
      poll(cluster, async () => (await cluster.node(id).status()).snapshotIndex >= index),
    ]);
  }
  return leader.id;
}
