/** Derives a campaigning node's waits from the measured round trips and the size of the group. */
import type { Phase } from '../events.js';
import { configurationInForce, lastPositionOf } from '../log.js';
import type { RaftState } from '../state.js';
import { drawBetween } from '../random.js';
import { quorumWriteTimeoutMs, writeMsOf } from './disks.js';

/** The largest group for which the configured waits are meant. */
const smallGroup = 9;
/** The largest group whose simultaneous campaigns the tie-break alone sorts out on two cores. */
const largeGroup = 27;

/** Returns how many times as many messages as in a small group one round takes, and at least 1. */
export function sizeFactor({ log }: RaftState): number {
  return Math.max(1, configurationInForce(log).configuration.voters.length / smallGroup);
}

/**
 * Draws how much longer than a randomized timeout this node waits in a very large group. The whole group starts its
 * timers together after a start or a vote, and the messages of simultaneous campaigns grow with the square of its size.
 */
export function staggerMs(state: RaftState): number {
  const excess = (configurationInForce(state.log).configuration.voters.length / largeGroup) ** 2 - 1;
  if (excess <= 0 || !state.options.rules.rankedSuccessors) return 0;
  return drawBetween(state.random, 0, excess * state.timeoutMs);
}

/**
 * Returns the time after which the replies of a quorum are overdue. An eighth of the round trip allows for jitter, and half a slot
 * for the work of the nodes. A vote reply also waits for a write.
 */
export function expectedReplyMs(state: RaftState, phase: Phase): number {
  const writeMs = phase === 'vote' ? 2 * writeMsOf(state, state.id) : 0;
  const roundTripMs = state.roundTripMs ?? state.options.heartbeatMs;
  return 1.125 * roundTripMs + writeMs + (sizeFactor(state) * state.options.successorSlotMs) / 2;
}

/**
 * Returns the range of the next retry backoff. Rivals need about one round trip between them, so slow replies widen
 * the range, and in a large group also its limit.
 */
export function backoffRangeMs(state: RaftState): number {
  const { failedRounds, options, roundTripMs, timeoutMs } = state;
  const growth = 2 ** Math.min(failedRounds, maxDoublings);
  const measuredMs = sizeFactor(state) * Math.min(timeoutMs, (roundTripMs ?? 0) * growth);
  return Math.max(Math.min(maxBackoffMs(state), options.retryJitterMs * growth), measuredMs);
}

/**
 * A voter replies to no pre-vote during a write, and then to all at once. Rivals that both retry within that write become
 * candidates together and split the vote, which starts the voter's next write. A backoff must be able to outlast it.
 */
function maxBackoffMs(state: RaftState): number {
  // A split vote leaves a term without an entry. A node that is only cut off may hold stale reports of slow writes.
  if (lastPositionOf(state.log).term === state.currentTerm) return state.timeoutMs;
  return Math.max(state.timeoutMs, quorumWriteTimeoutMs(state));
}

/** The backoff has long reached its limit by then, and without a bound 0·2^k would become NaN. */
const maxDoublings = 40;
