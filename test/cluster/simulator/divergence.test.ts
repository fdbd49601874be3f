/** A follower whose results differ from its leader's. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { divergeFollower, forgetful, testDivergence } from '../diverging.js';
import { fakeRealLimits } from '../fake-limits.js';
import { followersOf, simulated, Watch } from '../support.js';
import { collectWarnings } from '../warnings.js';

testDivergence('simulation', simulated);

test.serial(
  'a diverged node that wins an election hands over to a sound one, and does not halt it',
  async (t) => {
    collectWarnings(t);
    fakeRealLimits(t);
    await using cluster = await Cluster.start({ ...simulated, ...forgetful, snapshotAfter: 10 });
    const { leader, diverged, sound } = await divergeFollower(cluster);
    // The sound node misses an entry, so only the diverged one can win.
    const fault = await cluster.isolate(sound);
    const { result } = await cluster.propose(0);
    const watch = new Watch(cluster);
    await cluster.crash(leader);
    await cluster.heal(fault);
    await cluster.waitFor('elected', { node: sound });
    t.like(watch.all('elected'), [{ node: diverged }, { node: sound }]);
    t.like(await cluster.propose(0), { result });
    t.deepEqual(watch.all('machineHalted'), []);
  },
);

test.serial('a diverged leader sends its snapshot to no follower', async (t) => {
  collectWarnings(t);
  fakeRealLimits(t);
  await using cluster = await Cluster.start({ ...simulated, ...forgetful });
  const { id: leader } = await cluster.settle();
  const [, lagging] = await followersOf(cluster, leader);
  const fault = await cluster.isolate(lagging);
  for (let write = 0; write < 20; write += 1) await cluster.propose(1);
  const { diverged } = await divergeFollower(cluster);
  const watch = new Watch(cluster);
  await cluster.crash(leader);
  await cluster.heal(fault);
  await cluster.sleep(10_000);
  t.like(watch.all('elected'), [{ node: diverged }]);
  t.deepEqual(watch.all('snapshotInstalled'), []);
});

test.serial('a leader that has restored a negative zero halts no follower', async (t) => {
  fakeRealLimits(t);
  const stateMachine = new URL('../../state-machines/negated.js', import.meta.url);
  await using cluster = await Cluster.start({ ...simulated, stateMachine, snapshotAfter: 1 });
  const { id } = await cluster.settle();
  await cluster.propose('negate');
  await cluster.sleep(1_000);
  await cluster.restart(id);
  await cluster.settle();
  await cluster.transferLeadership(id);
  t.like(await cluster.propose('invert'), { result: -Infinity });
  await cluster.sleep(1_000);
});
