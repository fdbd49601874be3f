/** Derives a campaigning node's waits from the measured round trips and the size of the group. */
import type { Phase } from '../events.js';
import { configurationInForce } from '../log.js';
import type { RaftState } from '../state.js';
import { quorumWriteTimeoutMs } from './disks.js';

/** The largest group for which the configured waits are meant. */
const smallGroup = 9;

/** Returns how many times as many messages as in a small group one round takes, and at least 1. */
export function sizeFactor({ log }: RaftState): number {
  return Math.max(1, configurationInForce(log).configuration.voters.length / smallGroup);
}

/**
 * Returns how much longer than a randomized timeout this node waits in a large group. The whole group starts its
 * timers together after a start or a vote, and simultaneous campaigns would delay each other's replies. The first
 * voters are farthest apart, because one of them nearly always wins.
 */
export function staggerMs(state: RaftState): number {
  const excess = sizeFactor(state) - 1;
  if (excess === 0 || !state.options.rules.rankedSuccessors) return 0;
  return 2 * excess * state.timeoutMs * Math.sqrt(placeAmongVoters(state));
}

/** Returns this voter's position in the configuration, from 0 to below 1. */
export function placeAmongVoters({ id, log }: RaftState): number {
  const { configuration } = configurationInForce(log);
  const voters = [...configuration.voters, ...(configuration.oldVoters ?? [])];
  return Math.max(0, voters.indexOf(id)) / voters.length;
}

/** Returns the time after which the replies of a quorum are overdue. A vote reply waits for a write. */
export function expectedReplyMs(state: RaftState, phase: Phase): number {
  const { contact, lastReplyMs, lastWriteMs, longLinks, options } = state;
  // A leader reports long links, so its silence means short ones. A node without a leader has only its own rounds.
  const roundTripMs = longLinks?.quorumMs ?? (contact === null ? (lastReplyMs ?? options.heartbeatMs) : 0);
  const writeMs = phase === 'vote' ? Math.max(2 * lastWriteMs, quorumWriteTimeoutMs(state)) : 0;
  return 1.125 * roundTripMs + writeMs + (sizeFactor(state) * options.successorSlotMs) / 2;
}

/**
 * Returns the range of the next retry backoff. Rivals need about one round trip between them, so slow replies widen
 * the range, and in a large group also its limit.
 */
export function backoffRangeMs(state: RaftState): number {
  const { failedRounds, lastReplyMs, options, timeoutMs } = state;
  const growth = 2 ** Math.min(failedRounds, maxDoublings);
  const measuredMs = sizeFactor(state) * Math.min(timeoutMs, (lastReplyMs ?? 0) * growth);
  return Math.max(Math.min(timeoutMs, options.retryJitterMs * growth), measuredMs);
}

/** The backoff has long reached its limit by then, and without a bound 0·2^k would become NaN. */
const maxDoublings = 40;
