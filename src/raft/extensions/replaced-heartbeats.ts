/** Saves a replica's CPU time: a round of heartbeats waits while every peer has had a recent message. */
import type { Progress } from '../replication/progress.js';
import type { Leadership, RaftState } from '../state.js';
import type { Turn } from '../turn.js';
import { heartbeatSamples } from './round-trips.js';
import { heartbeatMsOf } from './stored-lease.js';

/** Only heartbeats measure the links and carry the checksums of results, so a round is due after this many intervals. */
const maxIntervals = { healthy: 5, starved: 20 };

/**
 * For how many intervals a starved leader's message is recent, while it has yet to commit a batch or to read the reply
 * to a heartbeat. The next round must still come within the given share of the election timeout.
 */
const whileCommitting = { intervals: 2, timeoutShare: 0.5 };
const whileUnanswered = { intervals: 3, timeoutShare: 0.7 };

/** The reply to entries waits for the peer's disk, so unanswered ones replace heartbeats only for this share of the lease. */
const leaseShare = 0.25;

/** Records that the leader appends proposals. A single batch is no stream, because its commit must be announced soon. */
export function recordAppend({ state, time }: Turn, leadership: Leadership): void {
  if (!state.isReplica) return;
  const lastMs = leadership.lastAppend?.atMs ?? -Infinity;
  leadership.lastAppend = { atMs: time.nowMs, isInStream: time.nowMs - lastMs < heartbeatMsOf(state) };
}

/** Returns when the leader must look again, if recent messages replace this round of heartbeats. Null if it is due. */
export function heartbeatsReplacedUntilMs(state: RaftState, nowMs: number): number | null {
  const { isReplica, leadership } = state;
  if (!isReplica || leadership === null || leadership.peers.length === 0) return null;
  const heartbeatMs = heartbeatMsOf(state);
  let untilMs = nowMs + heartbeatMs;
  for (const peer of leadership.peers) untilMs = Math.min(untilMs, heartbeatDueMs(state, leadership, peer));
  // A shorter delay would save less than its timer costs.
  return untilMs - nowMs >= heartbeatMs / 4 ? untilMs : null;
}

function heartbeatDueMs(state: RaftState, leadership: Leadership, peer: Progress): number {
  const { contact, heartbeatSentMs, inFlight } = peer;
  if (heartbeatSentMs === null) return -Infinity;
  const recentMs = recentForMs(state, leadership, peer, heartbeatSentMs);
  const renewedMs = Math.max(contact?.nowMs ?? -Infinity, heartbeatSentMs);
  const sentMs = Math.max(renewedMs, inFlight.at(-1)?.sentMs ?? -Infinity);
  const intervals = state.isStarved ? maxIntervals.starved : maxIntervals.healthy;
  const leaseMs = state.isStarved ? (state.service.leaseMs ?? 0) : 0;
  return Math.min(
    sentMs + recentMs,
    renewedMs + Math.max(recentMs, leaseShare * leaseMs),
    heartbeatSentMs + intervals * heartbeatMsOf(state),
  );
}

/** Returns for how long the last message to this peer replaces a heartbeat. An idle leader needs every heartbeat. */
function recentForMs(
  state: RaftState,
  leadership: Leadership,
  peer: Progress,
  heartbeatSentMs: number,
): number {
  const heartbeatMs = heartbeatMsOf(state);
  const contactMs = peer.contact?.nowMs ?? -Infinity;
  const isAnswered = contactMs >= heartbeatSentMs;
  if (state.isStarved && (!isAnswered || leadership.pending.length > 0)) {
    const { intervals, timeoutShare } = isAnswered ? whileCommitting : whileUnanswered;
    return Math.min(intervals * heartbeatMs, timeoutShare * state.timeoutMs);
  }
  // A link that is new or long is measured in every round.
  if (peer.distance !== null || peer.heartbeatsAnswered < heartbeatSamples) return 0;
  const isInStream = leadership.lastAppend?.isInStream === true && contactMs > heartbeatSentMs;
  return isInStream ? heartbeatMs : 0;
}
