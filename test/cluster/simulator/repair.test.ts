/** A diverged follower resumes by itself if a new leader proves that its replay is right, and only then. */
import test from 'ava';
import type { NodeId } from '../../../src/raft/brands.js';
import { deployment } from '../../state-machines/rolled-out.js';
import { quietMs, Rollout } from './rollout.js';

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
  t.regex(rollout.watch.all('machineHalted')[0]?.waitsFor ?? '', /\d\. Fix the class/u);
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

for (const restarts of [[], ['careless'], ['moreFields', 'careless']] as const)
  test.serial(
    `a node that skipped a command stays halted under a leader that skipped it too, after ${restarts.length} restarts`,
    async (t) => {
      await using rollout = await Rollout.start(t, 'old');
      const { cluster, a, b, c, watch } = rollout;
      await rollout.write('add');
      for (const id of [b, c]) await rollout.deploy(id, 'careless');
      await cluster.sleep(quietMs);
      await rollout.untilHalted(b, async () => {
        await rollout.write('double');
        await cluster.crash(c);
      });
      for (const release of restarts) {
        await rollout.deploy(b, release);
        await cluster.sleep(quietMs);
      }
      await cluster.crash(a);
      await rollout.deploy(c, 'careless');
      t.deepEqual((await rollout.served()).slice(1), ['halted', 1]);
      t.is(await rollout.replaysAfter(() => rollout.write('nothing')), 0);
      t.deepEqual(watch.all('machineResumed'), []);
    },
  );

test.serial('a node with a fixed class resumes under a leader that has never refuted it', async (t) => {
  await using rollout = await Rollout.start(t, 'old');
  await skipOnC(rollout);
  await rollout.cluster.crash(rollout.c);
  await rollout.transfer(rollout.b);
  await rollout.deploy(rollout.c, 'old');
  t.deepEqual(await rollout.served(), [2, 2, 2]);
});

/** Gives `a` a later snapshot than its followers have, and leaves it the leader. */
async function staggerSnapshots(rollout: Rollout): Promise<void> {
  const { cluster, a, b } = rollout;
  await rollout.transfer(b);
  await rollout.write('nothing', 90);
  await cluster.crash(a);
  await rollout.write('nothing', 20);
  await rollout.deploy(a, 'old');
  await cluster.sleep(quietMs);
  await rollout.transfer(a);
  await rollout.write('add', 30);
}

for (const hasFailover of [false, true])
  test.serial(
    `a leader whose snapshot is later than its followers', but before the difference, ends their halts${hasFailover ? ' after a failover' : ''}`,
    async (t) => {
      await using rollout = await Rollout.start(t, 'old', { seed: 3, snapshotAfter: 100 });
      const { cluster, a, b, c } = rollout;
      await staggerSnapshots(rollout);
      await rollout.write('double');
      await rollout.untilHalted(b, () => rollout.deploy(b, 'rareField'));
      await cluster.sleep(quietMs);
      for (const id of hasFailover ? [c, a] : []) {
        await rollout.transfer(id);
        await cluster.sleep(quietMs);
      }
      const [ofLeader, ofFollower] = [await cluster.node(a).status(), await cluster.node(b).status()];
      t.true(ofLeader.snapshotIndex > ofFollower.snapshotIndex);
      await rollout.untilHalted(c, () => rollout.deploy(c, 'rareField'));
      await cluster.sleep(quietMs);
      await rollout.deploy(a, 'rareField');
      t.deepEqual(await rollout.served(), [60, 60, 60]);
    },
  );
