/**
 * Lets a replica's stream of entries take the place of most heartbeats. Acknowledged entries renew a lease as a heartbeat
 * does, so no follower waits longer for its next message than it would otherwise.
 */
import type { Leadership, RaftState } from '../state.js';
import type { Turn } from '../turn.js';
import { heartbeatSamples } from './round-trips.js';
import { heartbeatMsOf } from './stored-lease.js';

/** Only heartbeats measure the links and carry the checksums of results, so a round is due after this many intervals. */
const maxIntervals = 5;

/** Records that the leader appends proposals. A single batch is no stream, because its commit must be announced soon. */
export function recordAppend({ state, time }: Turn, leadership: Leadership): void {
  if (!state.isReplica) return;
  const lastMs = leadership.lastAppend?.atMs ?? -Infinity;
  leadership.lastAppend = { atMs: time.nowMs, isInStream: time.nowMs - lastMs < heartbeatMsOf(state) };
}

/** Returns the time until which acknowledged entries replace a round of heartbeats, or null if the round is due. */
export function heartbeatsReplacedUntilMs(state: RaftState, nowMs: number): number | null {
  const { leadership, roundTrips } = state;
  if (leadership?.lastAppend?.isInStream !== true || leadership.peers.length === 0) return null;
  const heartbeatMs = heartbeatMsOf(state);
  let untilMs = Infinity;
  for (const { contact, distance, heartbeatsAnswered, id } of leadership.peers) {
    const heartbeatSentMs = roundTrips.find((peer) => peer.id === id)?.sentMs ?? Infinity;
    const hasAcknowledgedEntries = contact !== null && contact.nowMs > heartbeatSentMs;
    // A link that is new or long is measured in every round.
    if (!hasAcknowledgedEntries || distance !== null || heartbeatsAnswered < heartbeatSamples) return null;
    untilMs = Math.min(untilMs, contact.nowMs + heartbeatMs, heartbeatSentMs + maxIntervals * heartbeatMs);
  }
  // A shorter delay would save less than its timer costs.
  return untilMs - nowMs >= heartbeatMs / 4 ? untilMs : null;
}
