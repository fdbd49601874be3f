/** A cluster in which one follower has diverged, and the tests that every engine, placement and store must pass. */
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../src/index.js';
import type { NodeId } from '../../src/raft/brands.js';
import { fakeRealLimits } from './fake-limits.js';
import { followersOf } from './support.js';
import { collectWarnings } from './warnings.js';

/** A counter that comes back from a snapshot as 0. */
export const forgetful: ClusterOptions = {
  stateMachine: new URL('../state-machines/flawed-counter.js?snapshot-loses-state', import.meta.url),
  snapshotAfter: 1,
  audit: false,
};

/** Restarts a follower of a {@link forgetful} cluster from its snapshot, and writes until it has halted. */
export async function divergeFollower(
  cluster: Cluster,
): Promise<{ readonly leader: NodeId; readonly diverged: NodeId; readonly sound: NodeId }> {
  const { id: leader } = await cluster.settle();
  const [diverged, sound] = await followersOf(cluster, leader);
  const { index } = await cluster.propose(1);
  await writeUntilSnapshot(cluster, diverged, index);
  // The follower can already halt while it replays the entries after its snapshot.
  const halted = cluster.waitFor('machineHalted', { node: diverged });
  await cluster.restart(diverged);
  await cluster.settle();
  await cluster.propose(1);
  await halted;
  return { leader, diverged, sound };
}

async function writeUntilSnapshot(cluster: Cluster, id: NodeId, index: number): Promise<void> {
  while (((await cluster.node(id).status()).snapshotIndex ?? 0) < index) await cluster.propose(1);
}

export function testDivergence(name: string, options: ClusterOptions): void {
  test.serial(`${name}: a diverged follower halts, and stays halted through restarts`, async (t) => {
    collectWarnings(t);
    if (options.engine === 'simulation') fakeRealLimits(t);
    await using cluster = await Cluster.start({ ...options, ...forgetful });
    const { leader, diverged } = await divergeFollower(cluster);
    const remedy = options.store === 'disk' ? /delete \S+halted and restart/u : /replace the node/u;
    for (let restarts = 0; restarts < 2; restarts += 1) {
      const halted = cluster.waitFor('machineHalted', { node: diverged });
      await cluster.crash(diverged);
      await cluster.restart(diverged);
      t.like(await halted, { isDiverged: true });
      t.regex((await halted).waitsFor, remedy);
      await t.throwsAsync(cluster.node(diverged).read(null as never, { consistency: 'local' }), {
        code: 'unknownCommand',
        message: /If all followers halt, suspect the leader/u,
      });
      // The follower now receives a snapshot, and compacts its log.
      const installed = cluster.waitFor('snapshotInstalled', { node: diverged });
      const fault = await cluster.isolate(diverged);
      const { index } = await cluster.propose(1);
      await writeUntilSnapshot(cluster, leader, index + 20);
      await cluster.heal(fault);
      t.true((await installed).index > (await cluster.node(diverged).status()).appliedIndex);
    }
    t.is((await cluster.node(leader).status()).waitsFor, undefined);
  });
}
