/**
 * The rules for a replica that gets too little CPU time. A starved leader's cost is in the number of messages and hardly
 * in their size, so it waits for replies before it sends more. A leader with enough CPU time does not, because over long
 * links that would halve its throughput. Starved nodes also wait longer for each other, because an election would end the
 * job and give the next leader no more CPU time.
 */
import { bytesOf, maxBatchBytes } from '../log.js';
import type { RaftState } from '../state.js';
import { clockGrainMs, type Time } from '../time.js';

/** A starved follower suspects its leader only after this many election timeouts. */
const followerTimeouts = 2;
/** A starved leader waits this many election timeouts longer for its quorum. The default lease ends within that time. */
const leaderTimeouts = 8;
/** Stalls of this share of the election timeout show a sudden load, before the driver has set `isStarved`. */
const stalledShare = 0.3;
/** A batch of this many proposals is sent without waiting, because a larger one would save little. */
const maxCollected = 64;

/** Whether proposals wait in `state.waiting` until the batch in progress is committed. */
export function collectsProposals({ isStarved, leadership, waiting }: RaftState): boolean {
  if (!isStarved || leadership === null || leadership.pending.length === 0) return false;
  if (waiting.length >= maxCollected) return false;
  let bytes = 0;
  for (const { proposal } of waiting) bytes += bytesOf({ payload: proposal });
  return bytes < maxBatchBytes;
}

/** Returns how much longer entries may go unanswered before they are resent. Replies are read late and in any order. */
export function extraResendWaitMs({ isStarved, timeoutMs }: RaftState): number {
  return isStarved ? 2 * timeoutMs : 0;
}

/**
 * Whether a replica's wait that began at `since` may be due to starvation. `isStarved` alone cannot tell, because it
 * begins late and outlasts the load. The replica must therefore have stalled during this very wait.
 */
export function isStarvedSince(
  { isReplica, isStarved, timeoutMs }: RaftState,
  time: Time,
  since: Time,
): boolean {
  const stalledMs = time.nowMs - since.nowMs - (time.runningMs - since.runningMs);
  return isReplica && stalledMs > (isStarved ? clockGrainMs : stalledShare * timeoutMs);
}

/** Returns how much longer a starved leader waits for the replies of a quorum, which it last heard at `contact`. */
export function starvedQuorumWaitMs(state: RaftState, time: Time, contact: Time): number {
  return isStarvedSince(state, time, contact) ? leaderTimeouts * state.timeoutMs : 0;
}

/** Returns how much longer a starved follower waits before it suspects its leader, which may share its machine. */
export function starvedTimeoutLeftMs(state: RaftState, time: Time): number {
  const { contact, leaderId, successorWaitMs, timeoutMs } = state;
  if (contact === null || leaderId === null || !isStarvedSince(state, time, contact)) return 0;
  const leftMs = contact.nowMs + followerTimeouts * timeoutMs + (successorWaitMs ?? 0) - time.nowMs;
  return leftMs > clockGrainMs ? leftMs : 0;
}
