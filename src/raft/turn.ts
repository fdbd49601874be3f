/**
 * Helpers for one turn, which is one call of `step`: the state, the time and the effects so far. This file
 * alone enforces write-before-send: a message that reveals a new term or vote is always queued after the
 * write that persists it. The only exception is a candidate's vote requests.
 */
import type { LogIndex } from './brands.js';
import { isVoter, matchesStore } from './configuration.js';
import { quorumWriteTimeoutMs, withWriteLatency } from './extensions/disks.js';
import { backoffRangeMs, sizeFactor, staggerMs } from './extensions/pacing.js';
import type { Effect, HardState, Outcome, SetTimerEffect } from './effects.js';
import type { CoreEvent } from './events.js';
import type { TimerName } from './inputs.js';
import { configurationInForce, type Entry, type LogBase } from './log.js';
import type { Envelope, Message } from './messages.js';
import { longestTimeout, usesRoundTrips } from './options.js';
import { drawBetween } from './random.js';
import type { RaftState } from './state.js';
import type { Time } from './time.js';

export interface Turn {
  readonly state: RaftState;
  readonly time: Time;
  /** The `id` of the input that this turn handles. */
  readonly cause: number;
  readonly effects: Effect[];
}

/** Queues a message, after a write of the term and vote if they have changed. */
export function send(turn: Turn, toStore: string | undefined, message: Message): void {
  const { state } = turn;
  if (state.hardStateDirty) persistHardState(turn);
  const isPlain = toStore === undefined && state.slowWrites === null;
  const sent = isPlain ? message : withWriteLatency(state, addressTo(toStore, message));
  turn.effects.push({ type: 'send', message: sent });
}

/** Adds `toStore`, if it is defined, to a message that the caller has just created. A copy would cost more than its turn. */
export function addressTo<M extends Envelope>(toStore: string | undefined, message: M): M {
  if (toStore !== undefined) (message as { toStore?: string }).toStore = toStore;
  return message;
}

export function reply(turn: Turn, requestId: number, outcome: Outcome): void {
  turn.effects.push({ type: 'reply', requestId, outcome });
}

export function observe(turn: Turn, event: CoreEvent): void {
  const id = turn.state.nextEventId;
  turn.state.nextEventId = id + 1;
  turn.effects.push({ type: 'observe', id, cause: turn.cause, event });
}

/** Persists the term and vote, which have changed since the last write. */
export function persistHardState(turn: Turn): void {
  persistLog(turn, null, []);
}

/**
 * Persists a truncation, new entries and a new log base, plus the term and vote if they have changed, in one
 * batch with one flush.
 */
export function persistLog(
  turn: Turn,
  truncateFrom: LogIndex | null,
  entries: readonly Entry[],
  base: LogBase | null = null,
): void {
  const { state } = turn;
  turn.effects.push({
    type: 'persist',
    hardState: state.hardStateDirty ? hardStateOf(state) : null,
    truncateFrom,
    entries,
    base,
  });
  state.hardStateDirty = false;
}

/** Writes the hard state although its term and vote are on disk already. Heartbeats go on during such a write. */
export function rewriteHardState({ effects, state }: Turn): void {
  const hardState = hardStateOf(state);
  effects.push({ type: 'persist', hardState, keepsTerm: true, truncateFrom: null, entries: [], base: null });
}

function hardStateOf({ currentTerm, votedFor, isReplica, storedLease }: RaftState): HardState {
  const promiseMs = isReplica ? storedLease.writtenMs : null;
  return promiseMs === null ? { currentTerm, votedFor } : { currentTerm, votedFor, promiseMs };
}

/**
 * Arms a timer to fire after `delayMs`. The heartbeat timer uses the `now` clock, and the others use the
 * running clock.
 */
export function armTimer(turn: Turn, timer: TimerName, delayMs: number): void {
  const { nowMs, runningMs } = turn.time;
  const clock = timer === 'heartbeat' ? 'now' : 'running';
  armTimerAt(turn, timer, (clock === 'now' ? nowMs : runningMs) + delayMs, delayMs, clock);
}

/**
 * Arms a timer for a deadline on the given clock, replacing any earlier deadline. `delayMs` records the delay
 * that was chosen.
 */
export function armTimerAt(
  turn: Turn,
  timer: TimerName,
  deadlineMs: number,
  delayMs: number,
  clock: SetTimerEffect['clock'],
): void {
  const timerState = turn.state.timers[timer];
  timerState.armed = true;
  timerState.generation += 1;
  timerState.deadlineMs = deadlineMs;
  timerState.clock = clock;
  timerState.delayMs = delayMs;
  turn.effects.push({
    type: 'setTimer',
    timer,
    generation: timerState.generation,
    deadlineMs,
    clock,
  });
}

export function clearTimer(turn: Turn, timer: TimerName): void {
  const timerState = turn.state.timers[timer];
  if (!timerState.armed) return;
  timerState.armed = false;
  timerState.generation += 1;
  turn.effects.push({ type: 'clearTimer', timer });
}

/**
 * Draws a randomized election timeout from [T, T+R], or a longer one if a quorum's replies take longer than T.
 * The value is fractional and is drawn anew each time the timer is armed, so that two nodes rarely time out
 * together, and do not keep doing so.
 */
export function drawElectionTimeout(state: RaftState): number {
  const replyMs = usesRoundTrips(state.options) ? 1.25 * (state.roundTripMs ?? 0) : 0;
  const minMs = Math.max(state.timeoutMs, quorumWriteTimeoutMs(state), replyMs);
  return drawBetween(state.random, minMs, state.options.electionJitterMs);
}

/** A round that is too short is wasted, and one that is too long costs little, so two failures reach the usual maximum. */
const roundGrowth = 8;

/** Returns the timeout for one pre-vote or vote round. */
export function drawVoteTimeout({ state }: Turn): number {
  // The many replies of a large group take longer. Waiting costs nothing if lost requests are repeated.
  const factor = state.options.rules.resendVoteRequests ? Math.sqrt(sizeFactor(state)) : 1;
  // Without a leader, no heartbeat raises an adaptive timeout. If peers reply, however late, the rounds grow instead.
  const growth = state.responsive.length === 0 ? 1 : roundGrowth ** state.failedRounds;
  const grownMs = Math.min(longestTimeout(state.options), state.timeoutMs * growth);
  const roundMs =
    state.options.voteTimeoutMs ?? factor * drawElectionTimeout(state) + (grownMs - state.timeoutMs);
  return Math.max(roundMs, quorumWriteTimeoutMs(state));
}

/**
 * Draws the backoff before the next election round, or a full election timeout if the rule `retryWait` is
 * off. If `raise` is true, the next backoff range doubles.
 */
export function drawRetryWait(turn: Turn, raise: boolean): number {
  const { state } = turn;
  if (!state.options.rules.retryWait) return drawElectionTimeout(state);
  const widthMs = backoffRangeMs(state);
  if (raise) state.failedRounds += 1;
  return drawBetween(state.random, 0, widthMs);
}

/** Restarts the election timer with a new randomized timeout. Does nothing on a node that is not a voter. */
export function armElectionTimer(turn: Turn): void {
  if (isVotingMember(turn.state))
    armTimer(turn, 'election', drawElectionTimeout(turn.state) + staggerMs(turn.state));
}

/**
 * Whether this node may campaign. A voter may, and so may a removed voter until it knows that its removal is
 * committed, because it may have the only up-to-date log (§4.2.2).
 *
 * A new store that is catching up replays old configurations that list its name as a voter. Those refer to
 * its predecessor, so the new store must not campaign with that part of the log.
 */
export function isVotingMember({ id, storeName, log, commitIndex }: RaftState): boolean {
  const { configuration: newest } = configurationInForce(log);
  // A member name is reassigned to another store only after its removal is committed.
  if (!matchesStore(newest, id, storeName)) return false;
  if (isVoter(newest, id)) return true;
  const decisive = log.configurations.findLast(
    ({ position, configuration }) => isVoter(configuration, id) || position.index <= commitIndex,
  );
  if (decisive === undefined || !matchesStore(decisive.configuration, id, storeName)) return false;
  return isVoter(decisive.configuration, id);
}
