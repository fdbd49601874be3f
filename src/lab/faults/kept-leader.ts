/**
 * Detects a leader that outlasts a stall of its disk. The rule `heartbeatsIgnoreDisk` only makes that possible: a load
 * can still depose the leader.
 */
import { sharedNowMs } from '../../base/time/clock.js';
import type { Cluster } from '../../cluster/cluster.js';
import { longestTimeout, type CoreOptions } from '../../raft/options.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import type { Leader } from '../../runtime/supervision/leader-view.js';
import type { World } from '../core-simulator/world.js';
import type { LossName } from '../model/faults.js';
import { keptTimeouts } from '../result/figures/kept-leader.js';
import { electionLimitMs, within } from '../watch/waiting.js';
import { isLeading, statusOf } from './settle.js';

/** Whether the rules let a leader outlast this fault. */
export function mayKeepLeader(fault: LossName | null, { rules }: CoreOptions): boolean {
  return fault === 'disk-stall' && rules.heartbeatsIgnoreDisk === true;
}

/**
 * Resolves with true once a leader has outlasted the fault that it has just got. Resolves with false if it has a
 * successor or the election time limit passes, and at once if the rules let no leader outlast the fault.
 * @throws The signal's reason.
 */
export async function keepsLeader(
  cluster: Cluster,
  fault: LossName | null,
  leader: Leader,
  signal: AbortSignal,
): Promise<boolean> {
  const { options } = cluster;
  if (!mayKeepLeader(fault, options)) return false;
  const followers = options.voters.filter((id) => id !== leader.id);
  const timeoutMs = longestTimeout(options);
  const endMs = sharedNowMs() + electionLimitMs(options);
  // A load can make the followers doubt their leader for a moment, so the check is repeated.
  for (let waitMs = keptTimeouts * timeoutMs; sharedNowMs() < endMs; waitMs = timeoutMs) {
    const successor = await within(waitMs, signal, (limit) =>
      cluster.waitForLeader({ afterTerm: leader.term, signal: limit }),
    );
    if (successor !== null) return false;
    const polls = followers.map((id) => within(timeoutMs, signal, (limit) => statusOf(cluster, [id], limit)));
    const statuses = (await Promise.all(polls)).flatMap((status) => status ?? []);
    if (isLeading(cluster, leader) && isFollowed(leader, statuses, options.voters.length)) return true;
  }
  return false;
}

/** Whether a simulated leader has outlasted the fault that it got at `faultMs`. */
export function hasOutlasted(world: World, leader: Leader, faultMs: number): boolean {
  const { role, options } = world.node(leader.id).state;
  if (role !== 'leader' || world.nowMs < faultMs + keptTimeouts * longestTimeout(options)) return false;
  const followers = world.nodes
    .filter(({ id }) => id !== leader.id)
    .map(({ state }) => ({ term: state.currentTerm, leaderId: state.leaderId }));
  return isFollowed(leader, followers, world.nodes.length);
}

/** Whether no later term has begun, and the leader forms a quorum with the nodes that still follow it. */
function isFollowed(
  leader: Leader,
  followers: readonly Pick<NodeStatus, 'term' | 'leaderId'>[],
  voters: number,
): boolean {
  const following = followers.filter(({ leaderId }) => leaderId === leader.id);
  return followers.every(({ term }) => term <= leader.term) && following.length + 1 > voters / 2;
}
