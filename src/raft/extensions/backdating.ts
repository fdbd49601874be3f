/**
 * The rule `backdateHeartbeats`. A follower reads the heartbeats that arrived during its own stall only afterwards. If
 * it took them for fresh, it would follow a failed leader for another whole timeout. Its election timer and its lease
 * therefore count from when such a heartbeat would have arrived.
 */
import type { RaftState } from '../state.js';

/** How much faster this node's clock may run than its leader's. */
const maxClockRatio = 1.05;

/**
 * Dates a message of the current leader. One that waited during a stall follows the previous message by as much as it
 * did at the leader, but no date lies outside that stall.
 * @param stalledSinceMs The start of the stall during which the message waited, if there was one.
 */
export function dateContact(
  state: RaftState,
  sentMs: number,
  arrivedMs: number,
  stalledSinceMs: number | undefined,
): void {
  // A replica's service acts on its leases, so they must not depend on a leader's clock that may have stopped.
  if (!state.options.rules.backdateHeartbeats || state.isReplica) return;
  const { datedContact: last, currentTerm: term } = state;
  const isSameLeader = last?.term === term;
  const expectedMs = isSameLeader ? last.atMs + maxClockRatio * Math.max(0, sentMs - last.sentMs) : arrivedMs;
  const atMs = Math.min(arrivedMs, Math.max(expectedMs, stalledSinceMs ?? arrivedMs));
  // Messages can overtake each other, on a link and in the mailbox.
  state.datedContact = {
    term,
    sentMs: isSameLeader ? Math.max(sentMs, last.sentMs) : sentMs,
    atMs: Math.max(atMs, last?.atMs ?? atMs),
  };
}

/** Returns the time on the `now` clock from which a follower's election timer and lease count. */
export function heardAtMs({ datedContact, contact }: RaftState): number {
  return datedContact?.atMs ?? contact?.nowMs ?? Number.NEGATIVE_INFINITY;
}

/** Returns the field by which an event says that the last heartbeat counts from before its arrival, if it does. */
export function backdatingOf({ datedContact, contact }: RaftState): { readonly backdatedMs: number } | null {
  const backdatedMs = datedContact === null || contact === null ? 0 : contact.nowMs - datedContact.atMs;
  return backdatedMs > 0 ? { backdatedMs } : null;
}
