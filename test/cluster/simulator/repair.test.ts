/** A diverged follower resumes by itself if a new leader proves that its replay is right, and only then. */
import test, { type ExecutionContext } from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import type { NodeId } from '../../../src/raft/brands.js';
import type RolledOut from '../../state-machines/rolled-out.js';
import { deployment, type Command, type Release } from '../../state-machines/rolled-out.js';
import { fakeRealLimits } from '../fake-limits.js';
import { simulated, Watch } from '../support.js';
import { collectWarnings } from '../warnings.js';

const stateMachine = new URL('../../state-machines/rolled-out.js', import.meta.url);
/** Long enough in virtual time for many heartbeats, and so for any replay. */
const quietMs = 2_000;

/** A cluster whose first leader is `a`. */
class Rollout {
  readonly cluster: Cluster<RolledOut>;
  readonly watch: Watch;
  readonly a: NodeId;
  readonly b: NodeId;
  readonly c: NodeId;

  static async start(t: ExecutionContext, release: Release, more: ClusterOptions = {}): Promise<Rollout> {
    collectWarnings(t);
    fakeRealLimits(t);
    Object.assign(deployment, { release, onMark: () => undefined });
    const cluster = await Cluster.start<RolledOut>({ ...simulated, stateMachine, audit: false, ...more });
    const { id } = await cluster.settle();
    return new Rollout(
      cluster,
      id,
      cluster.nodeIds.filter((each) => each !== id),
    );
  }

  constructor(cluster: Cluster<RolledOut>, a: NodeId, [b = a, c = a]: readonly NodeId[]) {
    this.cluster = cluster;
    this.watch = new Watch(cluster);
    [this.a, this.b, this.c] = [a, b, c];
  }

  async write(command: Command, times: number = 1): Promise<void> {
    for (let count = 0; count < times; count += 1) await this.cluster.propose(command);
  }

  /** Restarts a node. Replays get `replayed`, because an instance does not know its node. */
  async deploy(id: NodeId, release: Release, replayed: Release = release): Promise<void> {
    deployment.release = release;
    // The instance of a restart is no replay.
    deployment.instances -= 1;
    await this.cluster.restart(id);
    deployment.release = replayed;
  }

  async untilHalted(id: NodeId, cause: () => Promise<unknown>): Promise<void> {
    await Promise.all([this.cluster.waitFor('machineHalted', { node: id }), cause()]);
  }

  /** Returns how many replays a change causes. The first one after a restart needs no new instance, and is missed. */
  async replaysAfter(change: () => Promise<unknown>): Promise<number> {
    const before = deployment.instances;
    await change();
    await this.cluster.sleep(quietMs);
    return deployment.instances - before;
  }

  async transfer(id: NodeId): Promise<void> {
    await this.cluster.transferLeadership(id);
  }

  /** Returns what each node answers by itself, or `'halted'`. */
  async served(): Promise<unknown[]> {
    await this.cluster.sleep(quietMs);
    const read = (id: NodeId): Promise<unknown> =>
      this.cluster
        .node(id)
        .read(null as never, { consistency: 'local' })
        .then(({ answer }) => answer)
        .catch((error: Error) => (/a repair.*replace the/u.test(error.message) ? 'halted' : error));
    return await Promise.all([this.a, this.b, this.c].map(read));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster.stop();
  }
}

/** Upgrades both followers, which halt. */
async function upgradeFollowers(rollout: Rollout): Promise<void> {
  for (const id of [rollout.b, rollout.c])
    await rollout.untilHalted(id, () => rollout.deploy(id, 'moreFields'));
}

/** Has `c` skip a command, after which the count is 2 on the other nodes and 1 on `c`. */
async function skipOnC(rollout: Rollout): Promise<void> {
  await rollout.deploy(rollout.c, 'careless');
  await rollout.write('add');
  await rollout.untilHalted(rollout.c, () => rollout.write('double'));
}

for (const [name, options, writes] of [
  ['without a snapshot', {}, 5],
  ['after a snapshot', { snapshotAfter: 20 }, 25],
  ['with more entries than one batch', {}, 2_500],
] as const)
  test.serial(`a rollout that changes a result ends with three serving nodes, ${name}`, async (t) => {
    await using rollout = await Rollout.start(t, 'old', options);
    const { cluster, a, b, c, watch } = rollout;
    if (writes > 100) await Promise.all(Array.from({ length: writes }, () => rollout.write('add')));
    else await rollout.write('add', writes);
    await upgradeFollowers(rollout);
    await rollout.write('add');
    t.deepEqual(await rollout.served(), [writes + 1, 'halted', 'halted']);
    await rollout.deploy(a, 'moreFields');
    t.deepEqual(await rollout.served(), [writes + 1, writes + 1, writes + 1]);
    t.is(watch.all('machineResumed', { wasDiverged: true }).length, 2);
    await cluster.crash(a);
    t.like(await cluster.propose('add'), { result: { count: writes + 2, command: 'add' } });
    // The record is gone, so a restart does not halt the node.
    for (const id of [b, c]) await cluster.restart(id);
    await cluster.sleep(quietMs);
    t.is(watch.all('machineHalted').length, 2);
  });

test.serial(
  'a node that skipped a command replays once for each leader, and resumes with a fixed class',
  async (t) => {
    await using rollout = await Rollout.start(t, 'old');
    const { a, b, c, watch } = rollout;
    await skipOnC(rollout);
    t.is(await rollout.replaysAfter(() => rollout.write('nothing')), 0);
    t.is(await rollout.replaysAfter(() => rollout.transfer(b)), 1);
    t.like(watch.all('outcomesDiffer', { node: c }), [{ peer: a }, { peer: b }]);
    for (const id of [a, b]) t.is(await rollout.replaysAfter(() => rollout.transfer(id)), 0);
    t.deepEqual(await rollout.served(), [2, 2, 'halted']);
    await rollout.deploy(c, 'careless');
    t.deepEqual(await rollout.served(), [2, 2, 'halted']);
    t.deepEqual(watch.all('machineResumed'), []);
    await rollout.deploy(c, 'old');
    t.deepEqual(await rollout.served(), [2, 2, 2]);
  },
);

test.serial(
  'a node stays halted if the leader has restarted from a snapshot after the difference',
  async (t) => {
    await using rollout = await Rollout.start(t, 'old', { snapshotAfter: 20 });
    await skipOnC(rollout);
    // These results are the same whatever the state is.
    await rollout.write('nothing', 25);
    await rollout.deploy(rollout.b, 'old', 'careless');
    t.is(await rollout.replaysAfter(() => rollout.transfer(rollout.b)), 0);
    t.deepEqual(await rollout.served(), [2, 2, 'halted']);
  },
);

test.serial('a node stays halted if its own snapshot includes the difference', async (t) => {
  await using rollout = await Rollout.start(t, 'old', { snapshotAfter: 1 });
  await skipOnC(rollout);
  t.regex(rollout.watch.all('machineHalted')[0]?.waitsFor ?? '', /suspect the leader$/u);
  await rollout.write('nothing', 3);
  t.is(await rollout.replaysAfter(() => rollout.transfer(rollout.b)), 0);
  t.deepEqual(await rollout.served(), [2, 2, 'halted']);
});

test.serial('a node stays halted after it has received a snapshot from its leader', async (t) => {
  await using rollout = await Rollout.start(t, 'old', { snapshotAfter: 20 });
  const { cluster, b, c } = rollout;
  await skipOnC(rollout);
  const fault = await cluster.isolate(c);
  await rollout.write('nothing', 50);
  await Promise.all([cluster.waitFor('snapshotInstalled', { node: c }), cluster.heal(fault)]);
  t.is(await rollout.replaysAfter(() => rollout.transfer(b)), 0);
  t.deepEqual(await rollout.served(), [2, 2, 'halted']);
});

for (const release of ['careless', 'guarded'] as const)
  test.serial(
    `a ${release} class that agrees in the recorded range, but not on a later command, stays halted`,
    async (t) => {
      await using rollout = await Rollout.start(t, 'old');
      const { c, watch } = rollout;
      await rollout.write('mark');
      await rollout.untilHalted(c, () => rollout.deploy(c, 'moreFields'));
      await rollout.write('double');
      let replays = 0;
      deployment.onMark = () => void (replays += 1);
      await rollout.deploy(c, release);
      t.deepEqual(await rollout.served(), [2, 2, 'halted']);
      t.is(replays, 1);
      t.deepEqual(watch.all('machineResumed'), []);
    },
  );

test.serial('a later leader must also cover the range in which a replay has differed', async (t) => {
  await using rollout = await Rollout.start(t, 'old');
  const { cluster, c } = rollout;
  await rollout.write('add');
  await cluster.sleep(quietMs);
  await rollout.deploy(c, 'careless');
  await cluster.sleep(quietMs);
  await rollout.untilHalted(c, () => rollout.write('double'));
  await rollout.deploy(c, 'moreFields');
  await cluster.waitFor('outcomesDiffer', { node: c });
  await rollout.untilHalted(c, () => rollout.deploy(c, 'moreFields'));
  const [first, , last] = rollout.watch.all('machineHalted').map(({ index }) => index as number);
  t.true((first ?? 0) > 1);
  t.is(last, 1);
});

test.serial('a halted leader ends the halt of no follower, although their results agree', async (t) => {
  await using rollout = await Rollout.start(t, 'old');
  const { cluster, a } = rollout;
  await rollout.write('add');
  await upgradeFollowers(rollout);
  t.is(await rollout.replaysAfter(() => cluster.crash(a)), 0);
  t.true(rollout.watch.all('elected').length > 0);
  t.deepEqual((await rollout.served()).slice(1), ['halted', 'halted']);
});

test.serial(
  'followers with a class that returns random numbers stay halted under a new leader',
  async (t) => {
    await using rollout = await Rollout.start(t, 'random');
    await rollout.untilHalted(rollout.b, () => rollout.write('add'));
    t.is(await rollout.replaysAfter(() => rollout.deploy(rollout.a, 'random')), 2);
    t.deepEqual(await rollout.served(), [1, 'halted', 'halted']);
  },
);

test.serial(
  'a node that replays serves nothing, and a leader that is gone by the end confirms nothing',
  async (t) => {
    await using rollout = await Rollout.start(t, 'old');
    const { cluster, b, c, watch } = rollout;
    await rollout.write('mark');
    await rollout.untilHalted(c, () => rollout.deploy(c, 'moreFields'));
    const replaying = Promise.withResolvers<void>();
    const gate = Promise.withResolvers<void>();
    deployment.onMark = () => (replaying.resolve(), gate.promise);
    await rollout.deploy(c, 'old');
    await cluster.sleep(quietMs);
    await replaying.promise;
    await rollout.transfer(b);
    t.deepEqual(await rollout.served(), [1, 1, 'halted']);
    t.is(await rollout.replaysAfter(async () => gate.resolve()), 1);
    t.deepEqual(await rollout.served(), [1, 1, 1]);
    t.like(watch.all('machineResumed'), [{ node: c }]);
  },
);

test.serial('a learner resumes like a voter', async (t) => {
  await using rollout = await Rollout.start(t, 'old', { nodes: 2, learners: ['learner'] });
  t.is(rollout.c, 'learner' as NodeId);
  await skipOnC(rollout);
  await rollout.deploy(rollout.c, 'old');
  t.deepEqual(await rollout.served(), [2, 2, 2]);
});
