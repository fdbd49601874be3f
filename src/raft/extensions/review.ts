/**
 * The leader's review, which decides on every automatic leadership transfer. It runs before each round of heartbeats,
 * even while the leader is writing.
 */
import type { TransferReason } from '../events.js';
import { priorityOf } from '../options.js';
import type { Progress } from '../replication/progress.js';
import type { Leadership, RaftState } from '../state.js';
import type { Turn } from '../turn.js';
import { delayMsOf } from './delay.js';
import { planTransfer } from './planned-transfer.js';
import { isMuchFaster, isMuchSlower, timeLeader } from './slow-leader.js';
import { starvedQuorumWaitMs } from './starvation.js';
import { canKeepLead, isUpToDate, mayTakeOver, successorsOf } from './succession.js';
import {
  fadeCompletedTransfers,
  fadeTimedOutTransfers,
  isBackingOff,
  steadyWaitMs,
} from './transfer-backoff.js';

/** Starts a transfer to the best successor for which there is a reason. */
export function reviewLeadership(turn: Turn, leadership: Leadership): void {
  const { state, time } = turn;
  if (state.options.rules.slowLeaderHandover) timeLeader(state, leadership, time);
  if (state.preferredTransfers !== null)
    fadeCompletedTransfers(state, leadership, wantsToLeave(turn, leadership), time);
  for (const peer of leadership.peers) {
    if (peer.timedOutTransfers !== null) fadeTimedOutTransfers(state, peer, peer.timedOutTransfers, time);
    // The wait of a willing replica runs in advance, because this node's service can become unwilling at any time.
    const isWanted = (state.isReplica && peer.isWilling) || isPreferred(turn, peer);
    if (isWanted && isReady(turn, peer)) peer.readySinceMs ??= time.nowMs;
    else if (!isWanted || !mayBeStarved(turn, peer)) peer.readySinceMs = null;
  }
  if (state.transfer !== null) return;
  // A service that shuts down asks for the transfer itself, once its job has ended.
  if (state.service.will === 'shuttingDown') return;
  // Nearly every review ends here, without the cost of a ranking.
  if (!leadership.peers.some((peer) => reasonFor(turn, leadership, peer))) return;
  for (const peer of successorsOf(state, time)) {
    const reason = reasonFor(turn, leadership, peer);
    if (reason === null) continue;
    // Until its first reply, a peer only seems healthy.
    if (peer.heartbeatsAnswered === 0) continue;
    if (!isReady(turn, peer)) continue;
    // If this node is elected again at once, its slowness must last for another wait.
    state.delay.slowMs = 0;
    state.delay.hungMs = 0;
    return planTransfer(turn, leadership, peer, reason);
  }
}

/** Returns the most urgent reason to transfer leadership to a peer. */
function reasonFor(turn: Turn, leadership: Leadership, peer: Progress): TransferReason | null {
  const { state, time } = turn;
  // The leader applies a command first, so the followers get one timeout to report that they have halted too.
  if (state.haltedMs !== null && time.nowMs - state.haltedMs >= state.timeoutMs) return 'halted';
  if (peer.timedOutTransfers !== null && isBackingOff(state, peer.timedOutTransfers, time)) return null;
  const isSteady = peer.readySinceMs !== null && time.nowMs - peer.readySinceMs >= steadyMs(state, peer);
  if (isSteady && isMoreWilling(state, peer)) return 'unwilling';
  // For the reasons above, any successor is better than none. For those below, it must serve better than this leader.
  if (peer.unapplied > 0) return null;
  if (!peer.isUnfit) {
    if (state.unapplied > 0 && yieldsForBacklog(turn, leadership)) return 'behind';
    if (isSteady && isPreferred(turn, peer)) return 'priority';
  }
  if (state.options.rules.slowLeaderHandover && yieldsForSpeed(turn, peer)) return 'slow';
  return null;
}

function wantsToLeave(turn: Turn, { peers }: Leadership): boolean {
  const { delay, service } = turn.state;
  if (service.will !== 'willing') return true;
  if (delay.slowMs > 0 || delay.hungMs > 0) return true;
  return peers.some((peer) => isPreferred(turn, peer));
}

function steadyMs(state: RaftState, peer: Progress): number {
  return steadyWaitMs(state, isMoreWilling(state, peer) ? null : peer.id);
}

function isMoreWilling({ service }: RaftState, peer: Progress): boolean {
  return service.will === 'unwilling' && peer.isWilling;
}

function yieldsForBacklog({ state, time }: Turn, { since }: Leadership): boolean {
  if (!state.yieldsLeadership) return false;
  // A backlog of less than one timeout ends sooner than a transfer would pay.
  return time.nowMs - since.nowMs >= state.timeoutMs;
}

function yieldsForSpeed({ state }: Turn, peer: Progress): boolean {
  // A slow job is better than none.
  if (state.service.will === 'willing' && !peer.isWilling) return false;
  // A peer that has failed as leader might stop the writes altogether.
  if (peer.isUnfit && !peer.wasSlow) return false;
  // No write completes beside a hung state machine, so even a slow successor is better.
  if (state.delay.hungMs >= steadyMs(state, peer)) return true;
  // The load that made the peer slow may have followed the leadership here, and would follow it back.
  if (peer.isUnfit && !state.delay.hasLedFast) return false;
  if (state.delay.slowMs < steadyMs(state, peer)) return false;
  return isMuchFaster(state, peer);
}

function isPreferred({ state }: Turn, peer: Progress): boolean {
  // Priorities decide only between equally willing replicas.
  if (state.service.will !== (peer.isWilling ? 'willing' : 'unwilling')) return false;
  if (priorityOf(state.options, peer.id) <= priorityOf(state.options, state.id)) return false;
  // A slow peer would only hand the lead back.
  if (state.options.rules.slowLeaderHandover && isMuchSlower(peer, delayMsOf(state.delay))) return false;
  return canKeepLead(state, peer);
}

/** A silence that would not depose a starved leader does not restart the wait either, which would then never end. */
function mayBeStarved({ state, time }: Turn, { contact }: Progress): boolean {
  return contact !== null && time.runningMs - contact.runningMs < starvedQuorumWaitMs(state, time, contact);
}

function isReady({ state, time }: Turn, peer: Progress): boolean {
  // A peer whose state machine is far behind will catch up, unless the load keeps this node behind too.
  const isLeaderCurrent = state.unapplied === 0 && state.haltedMs === null;
  if (peer.unapplied > 0 && isLeaderCurrent) return false;
  if (!isUpToDate(state, peer)) return false;
  return mayTakeOver(state, time, peer);
}
