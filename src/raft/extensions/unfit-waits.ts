/**
 * The waits that are longer on an unfit node (`fitness.ts`). As a follower, it lets its rivals campaign first. If it is
 * elected anyway, then no other node could win, and stepping down would not help. As leader, it therefore waits longer
 * for its quorum, for a commit, and for its own disk. These waits would delay the failover after the next fault, so
 * they end after a stretch of health (`fading.ts`), and the last two as soon as the disks are fast again.
 */
import { termAt } from '../log.js';
import type { RaftState, UnfitRecord } from '../state.js';
import type { Time } from '../time.js';
import { failuresInARow, isUnfit } from './fitness.js';

/** A leader's longest extra wait, in election timeouts. It covers a round trip and a stall; more would delay failovers. */
const maxLeaderTimeouts = 3;

/** The longest head start of the rivals, in election timeouts. It covers several lost rounds. */
const maxHoldBackTimeouts = 15;

/** The same beside a slow disk, where each round waits for a write of up to ten timeouts. */
const maxSlowDiskHoldBackTimeouts = 63;

/** A write is fast if it takes less than this share of the election timeout, which is a fit leader's limit. */
const fastWriteShare = 0.5;

/** A disk has recovered after this many fast writes in a row. A node that rejoins and is elected makes as many. */
const recoveryWrites = 3;

/** Returns how long this node lets its rivals campaign first. It does so once in each term. */
export function takeHoldBackMs(state: RaftState, time: Time): number {
  const { commitIndex, currentTerm, id, log, termLeader, unfit } = state;
  if (unfit === null) return 0;
  if (unfit.heldTerm === currentTerm) return 0;
  state.unfit = { ...unfit, heldTerm: currentTerm };
  // After another leader that committed, the ranks are enough, so that an ordinary failover is as fast as ever.
  if (termLeader !== id && termAt(log, commitIndex) === currentTerm) return 0;
  return extraWaitMs(
    state,
    time,
    state.slowWrites === null ? maxHoldBackTimeouts : maxSlowDiskHoldBackTimeouts,
  );
}

/** Returns how much longer than usual this leader waits for its quorum's replies. */
export function extraQuorumWaitMs(state: RaftState, time: Time): number {
  if (state.unfit === null) return 0;
  return extraWaitMs(state, time, maxLeaderTimeouts);
}

/**
 * Returns how much longer a commit may take in the progress check. A voter that replies may store nothing, so that the
 * quorum needs a slow disk after all.
 */
export function extraCommitWaitMs(state: RaftState, time: Time): number {
  if (state.slowWrites === null) return 0;
  return extraWaitMs(state, time, maxLeaderTimeouts);
}

/** Whether this leader keeps sending heartbeats while its own write takes longer than the election timeout. */
export function waitsForOwnDisk(state: RaftState, time: Time): boolean {
  if (!isUnfit(state, time)) return false;
  if (failuresInARow(state) === 0) return false;
  // Until the first commit, the fast writes may all have been small ones, of terms and votes.
  if (state.leadership?.ready !== true) return true;
  return (state.unfit?.fastWrites ?? 0) < recoveryWrites;
}

/** Returns a node's record after one of its writes has completed. */
export function withWrite(record: UnfitRecord, tookMs: number, timeoutMs: number): UnfitRecord {
  const isFast = tookMs < fastWriteShare * timeoutMs;
  return { ...record, fastWrites: isFast ? record.fastWrites + 1 : 0 };
}

/** The wait is one election timeout after the first failure in a row, then 3, 7 and so on. */
function extraWaitMs(state: RaftState, time: Time, maxTimeouts: number): number {
  if (!isUnfit(state, time)) return 0;
  return Math.min(2 ** failuresInARow(state) - 1, maxTimeouts) * state.timeoutMs;
}
