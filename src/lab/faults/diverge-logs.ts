/**
 * Makes the followers' logs differ, as in figure 16 of the Raft paper. The leader's last three entries reach
 * three, two and one of its four followers, so only two followers have a log that can win an election.
 */
import type { Cluster } from '../../cluster/cluster.js';
import type { NodeId } from '../../raft/brands.js';
import { lastIndexOf } from '../../raft/log.js';
import { drawBetween, type RandomState } from '../../raft/random.js';
import { Commands } from '../client/commands.js';
import type { SimulatedNode } from '../core-simulator/node.js';
import type { World } from '../core-simulator/world.js';
import type { Fault } from '../../cluster/fault-methods.js';
import { statusOf, type Settled } from './settle.js';
import { pause, within } from '../watch/waiting.js';
import { longestTimeout, type CoreOptions } from '../../raft/options.js';

/**
 * How long an entry may take to reach its intended followers. After that, the leader is assumed to be gone.
 */
function replicationLimitMs(options: CoreOptions): number {
  return Math.max(10_000, 2 * longestTimeout(options));
}

/**
 * Proposes entries one at a time, each reaching one follower fewer. Heartbeats still reach all followers.
 * @returns A function that lets the leader's links carry entries again, or null if the leader was replaced meanwhile.
 */
export async function divergeLogs(
  cluster: Cluster,
  { leader, term }: Pick<Settled, 'leader' | 'term'>,
  random: RandomState,
  signal: AbortSignal,
  commands: Commands,
): Promise<(() => Promise<void>) | null> {
  const followers = shuffle(
    cluster.options.voters.filter((id) => id !== leader),
    random,
  );
  const [before] = await statusOf(cluster, [leader], signal);
  if (before === undefined) return null;
  const hasDiverged = async (entries: number, until: AbortSignal): Promise<boolean> => {
    for (;;) {
      const statuses = await statusOf(cluster, followers, until);
      if (statuses.some((status) => status.term !== term)) return false;
      const isAsWanted = followers.every((id, rank) => {
        const length = statuses.find((status) => status.id === id)?.lastLogIndex;
        return length === before.lastLogIndex + Math.min(rank, entries);
      });
      if (isAsWanted) return true;
      await pause(1, until);
    }
  };
  const faults: Fault[] = [];
  const restoreLinks = async (): Promise<void> => {
    await Promise.all(faults.map((fault) => cluster.heal(fault)));
  };
  for (const [at, behind] of followers.slice(0, -1).entries()) {
    faults.push(await cluster.setLink(leader, behind, { entriesLost: true }, { mode: 'add' }));
    // The last entry reaches no quorum, so its proposal never commits and must not be awaited.
    const proposed = commands.commit((command) => cluster.node(leader).propose(command, { signal }), at);
    proposed.catch(() => {});
    const limitMs = replicationLimitMs(cluster.options);
    if ((await within(limitMs, signal, (until) => hasDiverged(at + 1, until))) !== true) {
      await restoreLinks();
      return null;
    }
  }
  return restoreLinks;
}

/** Like {@link divergeLogs}, in virtual time. */
export function simulateDivergence(world: World, leader: SimulatedNode, random: RandomState): boolean {
  const followers = shuffle(
    world.nodes.filter((node) => node !== leader).map(({ id }) => id),
    random,
  );
  const before = lastIndexOf(leader.state.log);
  const lengthOf = (id: NodeId): number => lastIndexOf(world.node(id).state.log) - before;
  return followers.slice(0, -1).every((behind, at) => {
    world.setLink(leader.id, behind, { entriesLost: true });
    world.propose(leader.id, at);
    return world.run(replicationLimitMs(leader.state.options), () =>
      followers.every((id, rank) => lengthOf(id) === Math.min(rank, at + 1)),
    );
  });
}

function shuffle(ids: readonly NodeId[], random: RandomState): NodeId[] {
  const left = [...ids];
  return ids.flatMap(() => left.splice(Math.floor(drawBetween(random, 0, left.length)), 1));
}
