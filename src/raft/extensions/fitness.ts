/**
 * Decides when a node is unfit to lead, and for how long. Some faults show only while a node leads: for example, its
 * heartbeats arrive, but its entries do not. Such a node would win every election, because it has the longest log. It
 * therefore judges each of its leaderships at the end, and after a failed one it gives the other nodes a turn.
 *
 * An unfit node ranks last as a successor (`succession.ts`), gets no transfer for its priority (`review.ts`), and
 * lengthens some of its waits (`unfit-waits.ts`). None of this affects a vote or a lease. Each new period is twice
 * as long as the last, and `fading.ts` undoes that with healthy time.
 */
import type { StepDownReason, UnfitCause } from '../events.js';
import { priorityOf, hasFullQuorumCheck } from '../options.js';
import type { Leadership, RaftState } from '../state.js';
import type { Time } from '../time.js';

/** The limit of the times that double with each failure, so that a repaired node leads again within an hour. */
export const longestWaitMs = 3_600_000;

/** A stretch of health, in election timeouts. It is several times as long as a progress check takes to fail. */
export const healthyTimeouts = 50;

/** The first unfit period after a failure, in election timeouts. It leaves time for several elections of other nodes. */
const failureTimeouts = 20;

/** The first period after a handover for slowness. It is long, because the load may follow the leader. */
const slowLeaderTimeouts = 200;

/** The first period of a preferred node that has served. Even doubled twice, it ends within a transfer's usual wait. */
const briefLeadershipTimeouts = 2.5;

/** A leader has served once it has committed and led for this many election timeouts. */
const servedTimeouts = 5;

/** The longest period of a preferred node that has served. With a transfer's usual wait, it leads within 100 timeouts. */
const servedMaxTimeouts = 90;

/** That period also ends before a script's wait for the node times out, which takes 30 s by default. */
const servedMaxMs = 25_000;

/** After a failed progress check, the period is this multiple of the outage. It outlasts three more such leaders. */
const outageFactor = 4;

/** An election is slow if its vote took this share of the election timeout. The replies to heartbeats may then be late. */
const slowVoteShare = 0.5;

/** Decides whether the leadership that now ends has failed. A clean fault of a leader that committed is no failure. */
export function judgeLeadership(state: RaftState, led: Leadership, reason: StepDownReason, time: Time): void {
  if (state.transfer?.reason === 'slow') return markUnfit(state, led, 'slowLeader', time);
  // In plain Raft and in other implementations, no leader judges itself.
  if (!hasFullQuorumCheck(state.options)) return;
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

/** Returns why this node is unfit and for how much longer, or null if it is fit. */
export function unfitnessOf(
  state: RaftState,
  time: Time,
): { readonly cause: UnfitCause; readonly remainingMs: number } | null {
  const { unfit } = state;
  if (unfit === null || !isUnfit(state, time)) return null;
  return { cause: unfit.cause, remainingMs: unfit.untilMs - time.nowMs };
}

/** Clears all that this node remembers of failed leaderships and transfers. Only a benchmark does so, between trials. */
export function forgetFailures(state: RaftState): void {
  state.unfit = null;
  state.preferredTransfers = null;
  // A series of injected hangs would pass for regular pauses.
  state.delay.pauses = [];
  for (const peer of state.leadership?.peers ?? []) peer.timedOutTransfers = null;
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
  const isBrief = time.runningMs - led.since.runningMs < healthyTimeouts * state.timeoutMs;
  // A long leadership outweighs a slow vote, unless the node may owe it to the longer waits of its record.
  const isInDoubt = isBrief || state.unfit !== null;
  if (isInDoubt && (state.roundTripMs ?? 0) >= slowVoteShare * state.timeoutMs) return 'slowElection';
  if (!led.isByTransfer) return null;
  if (!isPreferred(state, led)) return null;
  // A preferred node gets the lead again and again, so it must also keep it for a while.
  return isBrief ? 'briefLeadership' : null;
}

function markUnfit(state: RaftState, led: Leadership, cause: UnfitCause, time: Time): void {
  const lastMs = state.unfit?.forMs ?? 0;
  // Failures within one period do not double it, or a minute's outage would leave every node unfit for an hour.
  const nextMs = isUnfit(state, time) ? lastMs : 2 * lastMs;
  const forMs = Math.min(
    maxPeriodMs(state, led, cause, time),
    Math.max(minPeriodMs(state, led, cause, time), nextMs),
  );
  state.unfit = {
    cause,
    forMs,
    untilMs: time.nowMs + forMs,
    failures: failuresInARow(state) + 1,
    heldTerm: 0,
    fastWrites: 0,
    healthySinceMs: time.nowMs,
    judgedMs: time.nowMs,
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

function maxPeriodMs(state: RaftState, led: Leadership, cause: UnfitCause, time: Time): number {
  // With a limit, a load that follows the leader would move it every hour.
  if (cause === 'slowLeader') return Infinity;
  // Each try of such a leader stops the writes for ten timeouts.
  if (cause === 'noProgress') return longestWaitMs;
  if (!isPreferred(state, led)) return longestWaitMs;
  if (!hasServed(state, led, time)) return longestWaitMs;
  return Math.min(servedMaxTimeouts * state.timeoutMs, servedMaxMs);
}

function isPreferred({ id, options }: RaftState, led: Leadership): boolean {
  return led.peers.some((peer) => priorityOf(options, peer.id) < priorityOf(options, id));
}

function hasServed({ timeoutMs }: RaftState, led: Leadership, time: Time): boolean {
  return led.ready && time.runningMs - led.since.runningMs >= servedTimeouts * timeoutMs;
}
