/**
 * Makes automatic leadership transfers (`review.ts`) rarer while they do not help, because each one holds the writes.
 * A transfer can fail in two ways, and each has its own record:
 *
 * - It times out, because the target does not catch up. This node stays the leader, and notes that in its `Progress`.
 *   A replica has ended its leader lease by then and must be elected again, so it keeps the note for its next term.
 * - It completes in vain, because the target commits nothing, or a replica's job fails there too. The record
 *   `preferredTransfers` outlasts this node's leadership.
 */
import type { NodeId } from '../brands.js';
import type { Progress, TimedOutTransfers } from '../replication/progress.js';
import type { Leadership, RaftState, Transfer } from '../state.js';
import type { Time } from '../time.js';
import { healthyTimeouts, longestWaitMs } from './fitness.js';

/** A target must have been ready, or much faster, for this many election timeouts, which rules out flapping nodes. */
const steadyTimeouts = 10;

/** The record of completed transfers ends after this long without one. That is longer than a backoff can last. */
const quietMs = 2 * longestWaitMs;

/** A target lags if its entries take this share of the election timeout, which is the time that a transfer has. */
const laggingShare = 0.5;

/** Returns how long the reason for a transfer must have lasted. The target is null for any willing replica. */
export function steadyWaitMs(state: RaftState, target: NodeId | null): number {
  const record = state.preferredTransfers;
  return doubledMs(state, record?.to === target ? record.times : 0);
}

/** Counts a completed transfer. The first commit of a named target clears the count (`follower.ts`). */
export function recordCompletedTransfer(state: RaftState, { reason, to }: Transfer, time: Time): void {
  if (reason !== 'unwilling' && reason !== 'priority' && reason !== 'slow') return;
  const target = reason === 'unwilling' ? null : to;
  const times = state.preferredTransfers?.to === target ? state.preferredTransfers.times + 1 : 1;
  state.preferredTransfers = { times, lastMs: time.nowMs, to: target };
}

/** Undoes one doubling for each stretch in which this leader has had no reason to leave. */
export function fadeCompletedTransfers(
  state: RaftState,
  leadership: Leadership,
  wantsToLeave: boolean,
  time: Time,
): void {
  const record = state.preferredTransfers;
  if (record === null || record.times === 0 || time.nowMs - record.lastMs > quietMs) {
    state.preferredTransfers = null;
  } else if (wantsToLeave) {
    leadership.settledSinceMs = time.nowMs;
  } else if (time.nowMs - leadership.settledSinceMs >= healthyTimeouts * state.timeoutMs) {
    leadership.settledSinceMs = time.nowMs;
    state.preferredTransfers = { ...record, times: record.times - 1 };
  }
}

/** Counts an automatic transfer that has timed out. */
export function recordTimedOutTransfer(peer: Progress, time: Time): void {
  const times = (peer.timedOutTransfers?.times ?? 0) + 1;
  peer.timedOutTransfers = { times, lastMs: time.nowMs, laggedMs: time.nowMs };
}

/** Saves the records of a replica that steps down after a failed transfer. Each new try would interrupt its job. */
export function keepTimedOutTransfers(state: RaftState, { peers }: Leadership): void {
  state.keptBackoffs = peers.map(({ id, timedOutTransfers }) => ({ id, record: timedOutTransfers }));
}

/** Gives the saved records to the next leadership. */
export function restoreTimedOutTransfers(state: RaftState, { peers }: Leadership): void {
  for (const peer of peers)
    peer.timedOutTransfers = state.keptBackoffs.find(({ id }) => id === peer.id)?.record ?? null;
  state.keptBackoffs = [];
}

/** Forgets the transfers that timed out once their target has kept up for a stretch. */
export function fadeTimedOutTransfers(
  state: RaftState,
  peer: Progress,
  record: TimedOutTransfers,
  time: Time,
): void {
  if (isLagging(state, peer, time)) peer.timedOutTransfers = { ...record, laggedMs: time.nowMs };
  else if (time.nowMs - record.laggedMs >= healthyTimeouts * state.timeoutMs) peer.timedOutTransfers = null;
}

/** Whether it is too early for another transfer to a target for which one has timed out. */
export function isBackingOff(state: RaftState, { lastMs, times }: TimedOutTransfers, time: Time): boolean {
  return time.nowMs - lastMs < doubledMs(state, times);
}

function isLagging(
  { timeoutMs }: RaftState,
  { distance, inFlight, isResending }: Progress,
  time: Time,
): boolean {
  if (isResending) return true;
  const waitedMs = time.nowMs - (inFlight[0]?.sentMs ?? time.nowMs);
  return waitedMs >= laggingShare * timeoutMs + (distance?.leaderMs ?? 0);
}

function doubledMs({ timeoutMs }: RaftState, times: number): number {
  return Math.min(longestWaitMs, steadyTimeouts * timeoutMs * 2 ** times);
}
