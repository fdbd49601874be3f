/** When each ranked successor campaigns. `succession.ts` decides their order. */
import type { PreVoteReply } from '../messages.js';
import type { Progress } from '../progress.js';
import { drawBetween } from '../random.js';
import type { Leadership, OpenRound, RaftState } from '../state.js';
import { armTimer, armTimerAt, drawElectionTimeout, isVotingMember, type Turn } from '../turn.js';
import { roundTripBetween, type Distance } from './distances.js';
import { expectedReplyMs, placeAmongVoters, staggerMs } from './pacing.js';

/** The leader's estimate of the round-trip time to its peers. */
type Links = Pick<Leadership, 'roundTripMs'>;

/** Sets how long each of the leader's successors, given best first, waits after the first. */
export function assignSlots(state: RaftState, successors: readonly Progress[]): void {
  let waitMs = 0;
  let previous: Progress | undefined;
  for (const peer of successors) {
    if (previous?.distance && peer.distance) {
      const betweenMs = roundTripBetween(previous, previous.distance, peer, peer.distance);
      waitMs += longSlotMs(state, previous.distance, peer.distance, betweenMs);
    } else if (previous !== undefined) waitMs += slotMs(state);
    peer.successorWaitMs = waitMs;
    previous = peer;
  }
  if (state.leadership !== null) state.leadership.leewayMs = successors[0]?.distance?.leewayMs ?? 0;
}

/**
 * Returns the slot between two successors on long links, at most one election timeout. The first one's pre-vote
 * request arrives before the second times out, and its vote request before the second could have won a pre-vote.
 */
export function longSlotMs(
  { options, timeoutMs }: Pick<RaftState, 'options' | 'timeoutMs'>,
  first: Pick<Distance, 'leaderMs' | 'jitterMs' | 'quorumMs'>,
  second: typeof first,
  betweenMs: number,
): number {
  const requestMs = Math.max(0, first.leaderMs + betweenMs - second.leaderMs) / 2;
  const jitterMs = Math.min(first.jitterMs + second.jitterMs, timeoutMs / 4);
  return (
    options.successorSlotMs +
    Math.min(timeoutMs, requestMs + Math.max(0, first.quorumMs - second.quorumMs) + jitterMs)
  );
}

/**
 * Returns the time without heartbeats after which this node times out, in ms: the election timeout T plus one
 * slot for each higher-ranked successor. {@link leewayMs} is added because a node that campaigned at exactly
 * T would be refused by a voter that received the last heartbeat slightly later. Without a rank, the time is
 * drawn from [T, T+R].
 */
export function detectionTimeout(state: RaftState): number {
  const { options, successorWaitMs, timeoutMs } = state;
  return successorWaitMs === null
    ? drawElectionTimeout(state)
    : timeoutMs + leewayMs(options.successorSlotMs) + successorWaitMs + (state.longLinks?.leewayMs ?? 0);
}

/**
 * Returns the time slot between two successors on short links. An election takes two round trips, plus half of
 * one to announce the result. With long round trips, as on a busy machine, a fixed slot would let successors
 * collide. The slot therefore grows with the measured round-trip time, up to a quarter of the election
 * timeout.
 */
export function slotMs({
  leadership,
  options,
  timeoutMs,
}: Pick<RaftState, 'options' | 'timeoutMs'> & { readonly leadership: Links | null }): number {
  const measuredMs = Math.min(3 * (leadership?.roundTripMs ?? 0), timeoutMs / 4);
  return Math.max(options.successorSlotMs, measuredMs);
}

/**
 * Updates the round-trip estimate with one heartbeat. A longer sample raises the estimate nine times as much
 * as a shorter one lowers it, so the estimate converges on the 90th percentile.
 */
export function recordRoundTrip(leadership: Links, tookMs: number): void {
  leadership.roundTripMs *= tookMs > leadership.roundTripMs ? 1 + 9 * estimateStep : 1 - estimateStep;
}

const estimateStep = 1 / 50;

/**
 * Returns the first election timeout of a brand-new node, which has granted no lease. Voters are spread over
 * the election jitter R in configuration order, so the first campaigns immediately and is heard before the
 * second starts. Without ranks, the timeout is drawn from [0, R].
 */
export function firstTimeout(state: RaftState): number {
  const { electionJitterMs, rules } = state.options;
  if (!rules.rankedSuccessors) return drawBetween(state.random, 0, electionJitterMs);
  return electionJitterMs * placeAmongVoters(state) + staggerMs(state);
}

/**
 * Returns how far into its slot a successor campaigns: one eighth. It does not shrink with a short election
 * timeout, because a busy machine then has more false elections ("Why these defaults" in docs/measured.md).
 */
export function leewayMs(successorSlotMs: number): number {
  return successorSlotMs / 8;
}

/**
 * Postpones this node's campaign after it has granted a pre-vote, by the time that the rival needs even if one
 * message is lost. It does so once per campaign, so that a rival that cannot win does not suppress it.
 */
export function postponeCampaign(turn: Turn): void {
  const { state } = turn;
  const { armed, clock, deadlineMs, delayMs } = state.timers.election;
  if (!state.options.rules.rankedSuccessors || !armed || state.hasPostponed) return;
  state.hasPostponed = true;
  const byMs = Math.min(state.timeoutMs, 2 * expectedReplyMs(state, 'preVote'));
  armTimerAt(turn, 'election', deadlineMs + byMs, delayMs + byMs, clock);
}

/**
 * Schedules the next pre-vote of a successor that timed out early, usually because it missed the last heartbeat. The
 * refusing voter's lease shows when its slot really begins. Returns the wait, or null if a backoff applies instead.
 */
export function rejoinSlot(turn: Turn, { asked }: OpenRound, { leaseLeftMs }: PreVoteReply): number | null {
  const { state, time } = turn;
  const { failedRounds, options, successorWaitMs } = state;
  if (leaseLeftMs === undefined || successorWaitMs === null || !options.rules.retryWait) return null;
  if (failedRounds > 1 || !isVotingMember(state)) return null;
  state.failedRounds += 1;
  const dueMs = asked.runningMs + leaseLeftMs + detectionTimeout(state) - state.timeoutMs;
  const waitMs = Math.min(state.timeoutMs, Math.max(0, dueMs - time.runningMs));
  armTimer(turn, 'election', waitMs);
  return waitMs;
}
