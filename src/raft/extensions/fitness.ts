/**
 * A node that has failed as leader is unfit to lead, for a time that doubles. It campaigns last, and gets no transfer
 * for its priority or speed. If it is elected anyway, no other node could win, so it waits longer for its quorum and
 * for its own disk. No lease grows.
 */
import type { StepDownReason } from '../events.js';
import { termAt } from '../log.js';
import { priorityOf } from '../options.js';
import type { Leadership, RaftState } from '../state.js';
import type { Time } from '../time.js';

/** The limit of the times that double with each failure. */
export const longestWaitMs = 3_600_000;

/** Decides whether the leadership that now ends has failed. A clean fault of a leader that committed is no failure. */
export function judgeLeadership(state: RaftState, led: Leadership, reason: StepDownReason, time: Time): void {
  const { flushMs, id, options, roundTripMs, timeoutMs, transfer, unfit } = state;
  const ledMs = time.runningMs - led.since.runningMs;
  // A load may follow the leader, so a node that was slow must not soon get the lead back.
  if (transfer?.reason === 'slow') return markUnfit(state, time, 200 * timeoutMs, 0);
  // A rival's late campaign and the end of a replica's leader lease say nothing about this node.
  if (!options.rules.quorumCheck || reason === 'mandateEnded' || time.nowMs - led.since.nowMs < timeoutMs)
    return;
  const voteMs = roundTripMs ?? 0;
  const hasFailed = !led.ready || reason === 'noProgress' || Math.max(flushMs, 2 * voteMs) >= timeoutMs;
  // A preferred node gets the lead again and again, so it must also keep it for a while.
  const isPreferred = led.peers.some((peer) => priorityOf(options, peer.id) < priorityOf(options, id));
  const wasBrief = isPreferred && led.isByTransfer && ledMs < Math.max(50 * timeoutMs, unfit?.forMs ?? 0);
  // If it has served for 5 T, its first three times end within the wait that every transfer has.
  const minMs = (hasFailed || ledMs < 5 * timeoutMs ? 20 : 2.5) * Math.max(timeoutMs, voteMs);
  // The time outlasts the tries of three more nodes with the same fault. It includes stalls, as the clients' wait did.
  const forMs = reason === 'noProgress' ? 4 * (time.nowMs - (led.stuck?.since.nowMs ?? 0)) : minMs;
  if (reason === 'handedOver' || !(hasFailed || wasBrief)) state.unfit = null;
  else markUnfit(state, time, forMs, (unfit?.failures ?? 0) + 1);
}

function markUnfit(state: RaftState, time: Time, minMs: number, failures: number): void {
  // Failures within one period do not double it, or a minute's outage would leave every node unfit for an hour.
  const nextMs = (state.unfit?.forMs ?? 0) * (isUnfit(state, time) ? 1 : 2);
  // Slowness is no failure and has no limit, or a load that follows the leader would move it every hour.
  const forMs = Math.min(failures > 0 ? longestWaitMs : Infinity, Math.max(minMs, nextMs));
  state.unfit = { failures, forMs, untilMs: time.nowMs + forMs, heldTerm: 0 };
}

/** Whether this node is within the time that follows a failed leadership. */
export function isUnfit({ unfit }: RaftState, time: Time): boolean {
  return unfit !== null && time.nowMs < unfit.untilMs;
}

/**
 * Returns how much longer an unfit node waits: T after one failure in a row, then 3 T, 7 T and so on. By default, it stops at
 * 3 T, which covers a round trip and a stall. A leader that waited longer for its quorum would only delay a failover.
 */
export function extraWaitMs(state: RaftState, time: Time, limit = 2): number {
  return isUnfit(state, time) ? (2 ** Math.min(limit, state.unfit?.failures ?? 0) - 1) * state.timeoutMs : 0;
}

/**
 * Returns how long this node lets the others campaign first, once in each term. After a leader that committed, the
 * ranks are enough, so that an ordinary failover is as fast as ever.
 */
export function takeHoldBackMs(state: RaftState, time: Time): number {
  const { commitIndex, currentTerm, id, log, termLeader, unfit } = state;
  if (unfit === null || unfit.heldTerm === currentTerm) return 0;
  state.unfit = { ...unfit, heldTerm: currentTerm };
  // Beside a slow disk, the others need longer for their election.
  const waitMs = extraWaitMs(state, time, state.slowWrites === null ? 4 : 6);
  return termLeader !== id && termAt(log, commitIndex) === currentTerm ? 0 : waitMs;
}
