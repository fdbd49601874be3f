/**
 * Decides when a node is unfit to lead, and for how long. Some faults show only while a node leads: for example, its
 * heartbeats arrive, but its entries do not. Such a node would win every election, because it has the longest log. It
 * therefore judges each of its leaderships at the end, and after a failed one it gives the other nodes a turn.
 *
 * An unfit node ranks last as a successor (`succession.ts`), gets no transfer for its priority (`review.ts`), and
 * lengthens some of its waits (`unfit-waits.ts`). None of this affects a vote or a lease.
 */
import type { StepDownReason, UnfitCause } from '../events.js';
import { priorityOf } from '../options.js';
import type { Leadership, RaftState } from '../state.js';
import type { Time } from '../time.js';

/** The limit of the times that double with each failure, so that a repaired node leads again within an hour. */
export const longestWaitMs = 3_600_000;

/** The first unfit period after a failure, in election timeouts. It leaves time for several elections of other nodes. */
const failureTimeouts = 20;

/** The first period after a handover for slowness. It is long, because the load may follow the leader. */
const slowLeaderTimeouts = 200;

/** The first period of a preferred node that has served. Even doubled twice, it ends within a transfer's usual wait. */
const briefLeadershipTimeouts = 2.5;

/** A leader has served once it has committed and led for this many election timeouts. */
const servedTimeouts = 5;

/** A preferred node gets the lead again and again, so it must keep the lead for this many election timeouts. */
const lastingTimeouts = 50;

/** After a failed progress check, the period is this multiple of the outage. It outlasts three more such leaders. */
const outageFactor = 4;

/** An election is slow if its vote took this share of the election timeout. The replies to heartbeats may then be late. */
const slowVoteShare = 0.5;

/** Decides whether the leadership that now ends has failed. A clean fault of a leader that committed is no failure. */
export function judgeLeadership(state: RaftState, led: Leadership, reason: StepDownReason, time: Time): void {
  if (state.transfer?.reason === 'slow') return markUnfit(state, led, 'slowLeader', time);
  // Without the quorum check, the protocol is plain Raft, in which no leader judges itself.
  if (!state.options.rules.quorumCheck) return;
  // A leader lease also ends if only the replica's service was blocked.
  if (reason === 'mandateEnded') return;
  // A rival's late campaign can depose any new leader.
  if (time.nowMs - led.since.nowMs < state.timeoutMs) return;
  const cause = causeOfFailure(state, led, reason, time);
  if (cause === null) state.unfit = null;
  else markUnfit(state, led, cause, time);
}

/** Whether this node is within the period that follows a failed leadership. */
export function isUnfit({ unfit }: RaftState, time: Time): boolean {
  return unfit !== null && time.nowMs < unfit.untilMs;
}

function causeOfFailure(
  state: RaftState,
  led: Leadership,
  reason: StepDownReason,
  time: Time,
): UnfitCause | null {
  if (reason === 'handedOver') return null;
  if (reason === 'noProgress') return 'noProgress';
  if (!led.ready) return 'noCommit';
  if (state.flushMs >= state.timeoutMs) return 'slowWrite';
  if ((state.roundTripMs ?? 0) >= slowVoteShare * state.timeoutMs) return 'slowElection';
  if (!led.isByTransfer) return null;
  if (!isPreferred(state, led)) return null;
  const ledMs = time.runningMs - led.since.runningMs;
  return ledMs < Math.max(lastingTimeouts * state.timeoutMs, state.unfit?.forMs ?? 0)
    ? 'briefLeadership'
    : null;
}

function markUnfit(state: RaftState, led: Leadership, cause: UnfitCause, time: Time): void {
  const lastMs = state.unfit?.forMs ?? 0;
  // Failures within one period do not double it, or a minute's outage would leave every node unfit for an hour.
  const nextMs = isUnfit(state, time) ? lastMs : 2 * lastMs;
  const forMs = Math.min(maxPeriodMs(cause), Math.max(minPeriodMs(state, led, cause, time), nextMs));
  state.unfit = {
    cause,
    forMs,
    untilMs: time.nowMs + forMs,
    failures: failuresInARow(state) + 1,
    heldTerm: 0,
  };
}

/** Returns the number of leaderships in a row that stopped the writes. A slow leader did not stop them. */
export function failuresInARow({ unfit }: RaftState): number {
  return unfit === null || unfit.cause === 'slowLeader' ? 0 : unfit.failures;
}

function minPeriodMs(state: RaftState, led: Leadership, cause: UnfitCause, time: Time): number {
  if (cause === 'slowLeader') return slowLeaderTimeouts * state.timeoutMs;
  // The outage includes this node's stalls, as the clients' wait did.
  if (cause === 'noProgress') return outageFactor * (time.nowMs - (led.stuck?.since.nowMs ?? 0));
  // If this node's vote took longer than the timeout, so may the elections of the other nodes.
  const electionMs = Math.max(state.timeoutMs, state.roundTripMs ?? 0);
  if (cause === 'briefLeadership' && hasServed(state, led, time)) return briefLeadershipTimeouts * electionMs;
  return failureTimeouts * electionMs;
}

function maxPeriodMs(cause: UnfitCause): number {
  // With a limit, a load that follows the leader would move it every hour.
  if (cause === 'slowLeader') return Infinity;
  return longestWaitMs;
}

function isPreferred({ id, options }: RaftState, led: Leadership): boolean {
  return led.peers.some((peer) => priorityOf(options, peer.id) < priorityOf(options, id));
}

function hasServed({ timeoutMs }: RaftState, led: Leadership, time: Time): boolean {
  return led.ready && time.runningMs - led.since.runningMs >= servedTimeouts * timeoutMs;
}
