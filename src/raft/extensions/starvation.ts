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
const starvedTimeouts = 2;
/** Stalls of this share of the election timeout show that a follower has just become starved. */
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

/** Returns how much longer a starved leader waits for its quorum's replies. Its leader lease ends within this wait anyway. */
export function starvedQuorumWaitMs({ isStarved, service }: RaftState): number {
  return isStarved ? (service.leaseMs ?? 0) : 0;
}

/**
 * Returns how much longer a replica waits before it suspects its leader, if it has itself stalled since their last contact.
 * The leader may share its machine, and needs more CPU time. `isStarved` alone would not do: it outlasts the load, and a
 * sudden load can silence the leader before it is set. It only makes a shorter stall count.
 */
export function starvedTimeoutLeftMs(state: RaftState, time: Time): number {
  const { contact, isReplica, isStarved, leaderId, successorWaitMs, timeoutMs } = state;
  if (!isReplica || contact === null || leaderId === null) return 0;
  const silentMs = time.nowMs - contact.nowMs;
  const stalledMs = silentMs - (time.runningMs - contact.runningMs);
  if (stalledMs <= (isStarved ? clockGrainMs : stalledShare * timeoutMs)) return 0;
  const leftMs = starvedTimeouts * timeoutMs + (successorWaitMs ?? 0) - silentMs;
  return leftMs > clockGrainMs ? leftMs : 0;
}
