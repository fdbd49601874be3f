/**
 * The leader's review, which decides on every automatic leadership transfer. It runs before each round of heartbeats,
 * even while the leader is writing.
 */
import type { TransferReason } from '../events.js';
import { priorityOf } from '../options.js';
import type { Progress } from '../replication/progress.js';
import type { Leadership, RaftState } from '../state.js';
import { beginTransfer } from '../transfer.js';
import type { Turn } from '../turn.js';
import { longestWaitMs } from './fitness.js';
import { isMuchFaster, sampleDelay } from './slow-leader.js';
import { canKeepLead, isUpToDate, mayTakeOver, successorsOf } from './succession.js';

/** A target must have been ready, or much faster, for this many election timeouts, which rules out flapping nodes. */
const steadyTimeouts = 10;

/** The backoff of transfers ends after this long without one. That is longer than the backoff itself can last. */
const quietMs = 2 * longestWaitMs;

/** Starts a transfer to the best successor for which there is a reason. */
export function reviewLeadership(turn: Turn, leadership: Leadership): void {
  const { state, time } = turn;
  if (time.nowMs - (state.preferredTransfers?.lastMs ?? 0) > quietMs) state.preferredTransfers = null;
  if (state.options.rules.slowLeaderHandover) sampleDelay(state, time);
  for (const peer of leadership.peers) {
    // The wait of a willing replica runs in advance, because this node's service can become unwilling at any time.
    const isWanted = (state.isReplica && peer.isWilling) || isPreferred(turn, peer);
    if (isWanted && isReady(turn, peer)) peer.readySinceMs ??= time.nowMs;
    else peer.readySinceMs = null;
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
    // Restart the waits, so that a failed transfer is not retried at once. Proposals are held during each attempt.
    peer.readySinceMs = null;
    state.delay.slowMs = 0;
    return beginTransfer(turn, peer, null, reason);
  }
}

/** Returns the most urgent reason to transfer leadership to a peer. */
function reasonFor(turn: Turn, leadership: Leadership, peer: Progress): TransferReason | null {
  const { state, time } = turn;
  // The leader applies a command first, so the followers get one timeout to report that they have halted too.
  if (state.haltedMs !== null && time.nowMs - state.haltedMs >= state.timeoutMs) return 'halted';
  const isSteady = peer.readySinceMs !== null && time.nowMs - peer.readySinceMs >= steadyMs(state, peer);
  if (isSteady && isMoreWilling(state, peer)) return 'unwilling';
  // For the reasons above, any successor is better than none. For those below, this leader still serves.
  if (peer.isUnfit) return null;
  if (peer.unapplied > 0) return null;
  if (state.unapplied > 0 && yieldsForBacklog(turn, leadership)) return 'behind';
  if (isSteady && isPreferred(turn, peer)) return 'priority';
  if (state.options.rules.slowLeaderHandover && yieldsForSpeed(turn, peer)) return 'slow';
  return null;
}

/** The wait doubles with each transfer to a target that commits nothing, or of work that fails on every replica. */
function steadyMs(state: RaftState, peer: Progress): number {
  const target = isMoreWilling(state, peer) ? null : peer.id;
  const times = state.preferredTransfers?.to === target ? state.preferredTransfers.times : 0;
  return Math.min(longestWaitMs, steadyTimeouts * state.timeoutMs * 2 ** times);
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
  if (state.delay.slowMs < steadyMs(state, peer)) return false;
  return isMuchFaster(state, peer);
}

function isPreferred({ state }: Turn, peer: Progress): boolean {
  // Priorities decide only between equally willing replicas.
  if (state.service.will !== (peer.isWilling ? 'willing' : 'unwilling')) return false;
  if (priorityOf(state.options, peer.id) <= priorityOf(state.options, state.id)) return false;
  return canKeepLead(state, peer);
}

function isReady({ state, time }: Turn, peer: Progress): boolean {
  // A peer whose state machine is far behind will catch up, unless the load keeps this node behind too.
  const isLeaderCurrent = state.unapplied === 0 && state.haltedMs === null;
  if (peer.unapplied > 0 && isLeaderCurrent) return false;
  if (!isUpToDate(state, peer)) return false;
  return mayTakeOver(state, time, peer);
}
