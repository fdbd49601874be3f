/**
 * The leader's review, which decides on every automatic leadership transfer. It runs before each round of heartbeats,
 * even while the leader is writing.
 */
import type { TransferReason } from '../events.js';
import { priorityOf } from '../options.js';
import type { Progress } from '../replication/progress.js';
import type { Leadership } from '../state.js';
import { beginTransfer } from '../transfer.js';
import type { Turn } from '../turn.js';
import { longestWaitMs } from './fitness.js';
import { isMuchFaster, sampleDelay } from './slow-leader.js';
import { canKeepLead, isUpToDate, mayTakeOver, successorsOf } from './succession.js';

/** A target must have been ready, or much faster, for this many election timeouts, which rules out flapping nodes. */
const steadyTimeouts = 10;

/** Starts a transfer to the best successor for which there is a reason. */
export function reviewLeadership(turn: Turn, leadership: Leadership): void {
  const { state, time } = turn;
  if (time.nowMs - (state.preferredTransfers?.lastMs ?? 0) > 2 * longestWaitMs)
    state.preferredTransfers = null;
  if (state.options.rules.slowLeaderHandover) sampleDelay(state, time);
  for (const peer of leadership.peers) {
    // The wait of a willing replica runs in advance, because this node's service can become unwilling at any time.
    const isWanted = (state.isReplica && peer.isWilling) || isPreferred(turn, peer);
    peer.readySinceMs = isWanted && isReady(turn, peer) ? (peer.readySinceMs ?? time.nowMs) : null;
  }
  if (state.transfer !== null || state.service.will === 'shuttingDown') return;
  if (!leadership.peers.some((peer) => reasonFor(turn, leadership, peer))) return;
  for (const peer of successorsOf(state, time)) {
    const reason = reasonFor(turn, leadership, peer);
    if (reason === null || peer.heartbeatsAnswered === 0 || !isReady(turn, peer)) continue;
    // Restart the waits, so that a failed transfer is not retried at once. Proposals are held during each attempt.
    [peer.readySinceMs, state.delay.slowMs] = [null, 0];
    return beginTransfer(turn, peer, null, reason);
  }
}

function reasonFor(turn: Turn, { since }: Leadership, peer: Progress): TransferReason | null {
  const { haltedMs, preferredTransfers: last, service, timeoutMs, unapplied, yieldsLeadership } = turn.state;
  const { nowMs } = turn.time;
  // The leader applies a command first, so the followers get T to report that they have halted too. A leader that
  // cannot serve, or whose service does not work, takes even an unfit successor, although that ranks last.
  if (nowMs - (haltedMs ?? nowMs) >= timeoutMs) return 'halted';
  const isForWork = service.will === 'unwilling' && peer.isWilling;
  // The wait doubles with each transfer to a target that commits nothing, or of work that fails on every replica.
  const times = last?.to === (isForWork ? null : peer.id) ? last.times : 0;
  const steadyMs = Math.min(longestWaitMs, steadyTimeouts * timeoutMs * 2 ** times);
  const isSteady = nowMs - (peer.readySinceMs ?? nowMs) >= steadyMs;
  if (isForWork && isSteady) return 'unwilling';
  if (peer.isUnfit || peer.unapplied > 0) return null;
  // A backlog of less than T ends sooner than a transfer would pay.
  if (unapplied > 0 && yieldsLeadership && nowMs - since.nowMs >= timeoutMs) return 'behind';
  if (isSteady && isPreferred(turn, peer)) return 'priority';
  if (!peer.isWilling && service.will === 'willing') return null;
  return turn.state.delay.slowMs >= steadyMs && isMuchFaster(turn.state, peer) ? 'slow' : null;
}

function isPreferred({ state }: Turn, peer: Progress): boolean {
  if (state.service.will !== (peer.isWilling ? 'willing' : 'unwilling')) return false;
  return priorityOf(state.options, peer.id) > priorityOf(state.options, state.id) && canKeepLead(state, peer);
}

function isReady({ state, time }: Turn, peer: Progress): boolean {
  // A peer that is far behind will catch up, unless the load keeps this node behind too.
  const keepsUp = peer.unapplied === 0 || state.unapplied > 0 || state.haltedMs !== null;
  return keepsUp && isUpToDate(state, peer) && mayTakeOver(state, time, peer);
}
