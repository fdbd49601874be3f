/**
 * Computes recommended timeouts from a machine's message, write and stall times and an acceptable rate of
 * false elections. It uses the formulas of `ideal.ts` and the margin of a stress test, and has no side effects.
 *
 * T is the election timeout, R its jitter, h the heartbeat interval and r the retry jitter.
 */
import { minHeartbeatMs } from '../../../base/limits.js';
import { designs } from '../../../base/options/designs.js';
import { refuseOption } from '../../../base/options/option-table.js';
import {
  idealElection,
  idealQuantile,
  splitWindowMs,
  suspicionProbability,
  type IdealInput,
} from './ideal.js';
import { leewayMs } from '../../../raft/extensions/slots.js';
import { timeoutFor } from '../cases/timeout-margin.js';
import { fitStallTail, type StallSample, type StallTail } from '../statistics/stalls.js';

/** The latencies of a machine on which the advice is based, in ms. */
interface MachineCosts {
  /** The time from sending a message until the receiver has handled it (d), in ms. */
  readonly delayMs: number;
  /** The duration of one durable write of a term and vote, in ms. */
  readonly writeMs: number;
  /** The observed stalls of the threads that send heartbeats. Null if stalls were not measured. */
  readonly stalls: StallSample | null;
}

/** The requirements that the recommended timeouts must meet. */
interface Requirements {
  /** The number of voters, at least 3. */
  readonly nodes: number;
  /**
   * The rule profile: `standard` has pre-vote, follower leases and ranked successors, and `vanilla` follows the Raft
   * paper.
   */
  readonly profile: 'standard' | 'vanilla';
  /** The maximum number of false elections per hour, given the measured stalls. */
  readonly falseElectionsPerHour: number;
  /**
   * The longest stall of a thread through which the timeout must keep its margin, in ms. With 0, only
   * `falseElectionsPerHour` applies.
   */
  readonly toleratedStallMs: number;
  /** The same for a stall of the disk. Absent or 0 if the load has none. */
  readonly toleratedWriteMs?: number | undefined;
  /** The number of consecutive lost heartbeats that must not trigger an election. */
  readonly lostHeartbeats: number;
}

/** Recommended timeouts, and the election latency that they should give. Times are in ms. */
export interface Advice {
  /** The recommended minimum election timeout. */
  readonly electionTimeoutMs: number;
  /** The recommended random range that is added to the election timeout. */
  readonly electionJitterMs: number;
  /** The recommended heartbeat interval. */
  readonly heartbeatMs: number;
  /** The recommended maximum backoff after a failed election round. */
  readonly retryJitterMs: number;
  /** The recommended delay between the campaigns of consecutive ranked successors. */
  readonly successorSlotMs: number;
  /** The analytical prediction for a leader crash, with all other nodes up and equal logs. */
  readonly expected: {
    /** The mean election latency. */
    readonly meanMs: number;
    /** The p99 election latency. */
    readonly p99Ms: number;
    /** The probability that a round ends in a split vote. */
    readonly splitVoteProbability: number;
    /** The expected false elections per hour. Null if stalls were not measured. */
    readonly falseElectionsPerHour: number | null;
  };
  /** The inputs from which the advice was computed. */
  readonly basis: {
    /** The measured or supplied latencies. */
    readonly costs: MachineCosts;
    /** The requirements that the timeouts meet. */
    readonly wishes: Requirements;
    /**
     * The lower bound of the election timeout that follows from the tolerated stall, the round trip and the
     * minimum heartbeat interval, regardless of the stall rate.
     */
    readonly leastTimeoutMs: number;
  };
}

/**
 * Returns the shortest round timeouts that meet the requirements.
 * @throws {ElectorateError} `invalidOption` if the machine stalls so much that no election timeout up to one
 * minute meets them.
 */
export function advise(costs: MachineCosts, wishes: Requirements): Advice {
  const tail = costs.stalls === null ? null : fitStallTail(costs.stalls);
  const { delayMs, writeMs } = costs;
  const { lostHeartbeats, falseElectionsPerHour } = wishes;
  const leastTimeoutMs = Math.max(
    // The Raft paper wants the election timeout an order of magnitude above the broadcast time (§5.6).
    10 * (2 * delayMs + writeMs),
    timeoutForStalls(costs, wishes),
    minHeartbeatMs * (lostHeartbeats + 2),
  );
  const electionTimeoutMs = shortestTimeout(leastTimeoutMs, falseElectionsPerHour, (timeoutMs) =>
    tail === null ? 0 : falseElectionRate(detectionOf(inputFor(costs, wishes, timeoutMs)), tail),
  );
  const input = inputFor(costs, wishes, electionTimeoutMs);
  return {
    electionTimeoutMs,
    electionJitterMs: input.electionJitterMs,
    heartbeatMs: input.heartbeatMs,
    retryJitterMs: bestRetryMs(input),
    successorSlotMs: successorSlotMs(input),
    expected: {
      ...expect(detectionOf(input)),
      falseElectionsPerHour: tail === null ? null : falseElectionRate(detectionOf(input), tail),
    },
    basis: { costs, wishes, leastTimeoutMs },
  };
}

/** Returns the timeout that `stress` names for the tolerated stalls, or 0 if there are none. */
function timeoutForStalls({ delayMs }: MachineCosts, wishes: Requirements): number {
  const { toleratedStallMs: pauseMs, toleratedWriteMs: writeMs = 0, lostHeartbeats, profile } = wishes;
  if (pauseMs + writeMs === 0) return 0;
  const { rules } = designs[profile];
  const timeoutMs = timeoutFor({ pauseMs, writeMs, roundTripMs: Math.floor(2 * delayMs) }, (ms) => ({
    rules,
    electionTimeoutMs: ms,
    heartbeatMs: ms / (lostHeartbeats + 2),
  }));
  return (
    timeoutMs ??
    refuseOption('loopLagMs', pauseMs, 'to be short enough for an election timeout to outlast it')
  );
}

/** Derives all other inputs of the analytical model from a candidate election timeout. */
function inputFor(costs: MachineCosts, wishes: Requirements, electionTimeoutMs: number): IdealInput {
  const { nodes, profile, lostHeartbeats } = wishes;
  const { delayMs, writeMs } = costs;
  const withoutJitter: IdealInput = {
    voters: nodes,
    alive: nodes - 1,
    electable: nodes - 1,
    electionTimeoutMs,
    electionJitterMs: 0,
    // After `lostHeartbeats` consecutive losses the gap is T − h, which is too short for a timeout.
    heartbeatMs: Math.max(minHeartbeatMs, roundDown(electionTimeoutMs / (lostHeartbeats + 2))),
    delayMs,
    // In the standard profile the candidate requests votes while it writes, so its write adds no time.
    candidateWriteMs: profile === 'standard' ? 0 : writeMs,
    voterWriteMs: writeMs,
    logWriteMs: writeMs,
    preVote: profile === 'standard',
    retryJitterMs: null,
  };
  const retryJitterMs = profile === 'standard' ? bestRetryMs(withoutJitter) : null;
  const input = { ...withoutJitter, retryJitterMs };
  const jitterMs = Math.max(idealElection(input).bestJitterMs, minJitterWindows * splitWindowMs(input));
  return { ...input, electionJitterMs: Math.max(resolutionMs, roundUp(jitterMs)) };
}

/**
 * The minimum jitter, in split-vote windows. The split-vote formula holds only from here on, and the mean
 * latency is flat in this range.
 */
const minJitterWindows = 10;
const maxTimeoutMs = 60_000;
/** The finest step between two recommended times. */
const resolutionMs = 0.1;

/**
 * Returns the best retry jitter r. Retries collide like first campaigns, so the formula for the best R
 * applies. The cost of a lost round depends on r itself, so the equation is solved by fixed-point iteration.
 * Without the rule `retryWait`, r has no effect.
 */
function bestRetryMs(input: IdealInput): number {
  let retryJitterMs = 1;
  for (let turn = 0; turn < 20; turn += 1) {
    retryJitterMs = idealElection({ ...input, retryJitterMs }).bestJitterMs;
  }
  return Math.max(resolutionMs, roundUp(retryJitterMs));
}

/**
 * Returns a slot long enough that the next successor campaigns only after the previous one has certainly
 * failed, and not while it is being elected.
 */
function successorSlotMs({ delayMs, candidateWriteMs, voterWriteMs }: IdealInput): number {
  return Math.max(resolutionMs, roundUp(campaignsPerSlot * (4 * delayMs + candidateWriteMs + voterWriteMs)));
}

/**
 * The safety factor of a slot. In about 1% of elections, messages and writes take two or three times as long
 * as usual.
 */
const campaignsPerSlot = 3;

/**
 * Adjusts the model for ranked successors: the first successor campaigns early in its slot, so there is no
 * jitter.
 */
function detectionOf(input: IdealInput): IdealInput {
  if (!input.preVote) return input;
  return {
    ...input,
    electionTimeoutMs: input.electionTimeoutMs + leewayMs(successorSlotMs(input)),
    electionJitterMs: 0,
    inTurn: true,
  };
}

function expect(input: IdealInput): Omit<Advice['expected'], 'falseElectionsPerHour'> {
  const ideal = idealElection(input);
  return {
    meanMs: ideal.meanWithSplitVotesMs ?? ideal.meanMs,
    p99Ms: idealQuantile(input, 0.99) ?? ideal.maxMs,
    splitVoteProbability: ideal.splitVoteProbability ?? 1,
  };
}

/**
 * Finds the shortest election timeout that meets the rate, by bisection. The false election rate falls as the
 * timeout grows.
 */
function shortestTimeout(minMs: number, maxPerHour: number, perHour: (timeoutMs: number) => number): number {
  let lowMs = roundUp(minMs);
  let highMs = maxTimeoutMs;
  if (perHour(lowMs) <= maxPerHour) return lowMs;
  if (perHour(highMs) > maxPerHour) {
    const rule = `to be at least ${perHour(highMs).toFixed(1)}, the rate that this machine's stalls cause even with an election timeout of ${highMs} ms`;
    refuseOption('falseElectionsPerHour', maxPerHour, rule);
  }
  while (highMs - lowMs > resolutionMs) {
    const middleMs = (lowMs + highMs) / 2;
    if (perHour(middleMs) <= maxPerHour) highMs = middleMs;
    else lowMs = middleMs;
  }
  // Rounding h and R can push the rate back above the limit.
  let timeoutMs = roundUp(highMs);
  while (perHour(timeoutMs) > maxPerHour) timeoutMs = roundUp(timeoutMs + resolutionMs);
  return timeoutMs;
}

const hourMs = 3_600_000;

/**
 * Returns the false elections per hour: the sum, over stall lengths, of their rate times the probability of a
 * timeout. Stalls up to T − h cause none.
 */
function falseElectionRate(input: IdealInput, tail: StallTail): number {
  const fromMs = input.electionTimeoutMs - input.heartbeatMs;
  const certainMs = input.electionTimeoutMs + input.electionJitterMs + resolutionMs;
  const bins = 200;
  const binMs = (certainMs - fromMs) / bins;
  let perMs = tail.ratePerMs(certainMs);
  for (let bin = 0; bin < bins; bin += 1) {
    const lengthMs = fromMs + bin * binMs;
    const ratePerMs = tail.ratePerMs(lengthMs) - tail.ratePerMs(lengthMs + binMs);
    perMs += ratePerMs * suspicionProbability(input, lengthMs + binMs / 2);
  }
  return perMs * hourMs;
}

/** Rounds a time up to two significant digits. The measurements behind the advice are no more exact than that. */
export function roundUp(ms: number): number {
  const step = stepOf(ms);
  return Number((Math.ceil(ms / step - 1e-9) * step).toPrecision(2));
}

function roundDown(ms: number): number {
  return -roundUp(-ms);
}

function stepOf(ms: number): number {
  return Math.max(resolutionMs, 10 ** (Math.floor(Math.log10(Math.abs(ms))) - 1));
}
