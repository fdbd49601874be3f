/**
 * How a starved leader saves CPU time. Its cost is in the number of messages and hardly in their size, so it waits for
 * replies before it sends more. A leader with enough CPU time does not, because over long links that would halve its
 * throughput and delay the renewal of its lease.
 */
import { bytesOf, maxBatchBytes } from '../log.js';
import type { Progress } from '../replication/progress.js';
import type { RaftState } from '../state.js';
import type { Turn } from '../turn.js';
import { heartbeatMsOf } from './stored-lease.js';

/**
 * For how many heartbeat intervals a message takes the place of heartbeats, and the share of the election timeout within
 * which the next round must still come. With the defaults, the first skips one round, and the second two.
 */
const answered = { intervals: 1.5, timeoutShare: 0.5 };
const unanswered = { intervals: 2.5, timeoutShare: 0.7 };
/** Only heartbeats carry the checksums of results, so a peer misses at most this many rounds in a row. */
const maxSkipped = 4;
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

/**
 * Decides whether a peer gets no heartbeat in this round, and counts that. A starved leader lets a recent message stand
 * in for it while it has yet to read the reply, or to commit a batch. An idle leader skips nothing, because it needs
 * the whole timeout to ride out a pause.
 * @param writingMs How long the leader's write has been pending, or 0.
 */
export function skipsHeartbeat({ state, time }: Turn, peer: Progress, writingMs: number): boolean {
  const { isStarved, leadership, timeoutMs } = state;
  if (!isStarved || leadership === null || peer.starvedHeartbeatMs === null) return false;
  // The leader goes silent once its write has taken a timeout, and its lease counts from the last heartbeat before that.
  if (writingMs >= timeoutMs / 2) return false;
  // Entries count only once they are acknowledged, because that reply waits for the peer's disk, and the lease does not.
  const contactMs = peer.contact?.nowMs ?? -Infinity;
  const isAnswered = contactMs >= peer.starvedHeartbeatMs;
  const ageMs = time.nowMs - Math.max(contactMs, peer.starvedHeartbeatMs);
  const isBusy = !isAnswered || leadership.pending.length > 0;
  const { intervals, timeoutShare } = isAnswered ? answered : unanswered;
  const heartbeatMs = heartbeatMsOf(state);
  const maxAgeMs = Math.min(intervals * heartbeatMs, timeoutShare * timeoutMs - heartbeatMs);
  const skips = isBusy && ageMs < maxAgeMs && peer.skippedHeartbeats < maxSkipped;
  peer.skippedHeartbeats = skips ? peer.skippedHeartbeats + 1 : 0;
  return skips;
}

/** Returns how much longer entries may go unanswered before they are resent. Replies are read late and in any order. */
export function extraResendWaitMs({ isStarved, timeoutMs }: RaftState): number {
  return isStarved ? 2 * timeoutMs : 0;
}
