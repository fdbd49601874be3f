/**
 * Confidence intervals for the difference between two samples. Each method holds its level when both samples come
 * from one distribution, also if that is skewed or the samples differ in size.
 */
import { gammaln, mean, sampleVariance, sum } from '../../../base/libraries/simple-statistics.cjs';
import { inOrder, nearestRank, rankOf, studentQuantile, type Interval } from './statistics.js';

/** The difference of one statistic between two samples, A and B. */
export interface Difference {
  /** The value for A, the baseline. */
  readonly a: number;
  /** The value for B. */
  readonly b: number;
  /** The difference `b − a`. */
  readonly difference: number;
  /**
   * The confidence interval of the difference, which is significant if the interval excludes 0. Null if there are too
   * few samples: a mean needs three on each side.
   */
  readonly interval: Interval | null;
}

/** The spread of fewer samples gives no interval. */
export const minSamples = 3;

/** One short stall of the machine doubles a latency of a few milliseconds. */
export const latencyNoiseMs = 20;

/**
 * Compares two samples.
 * @param statistic The mean, or a nearest-rank percentile as a fraction from 0 to 1.
 * @param level The confidence level, such as 0.99.
 * @param drifts Whether the samples are latencies in ms, in the order of two runs on a real machine. The interval
 * is then widened by the drift that is expected between identical runs.
 * @throws {RangeError} If either side has no samples.
 */
export function differenceOf(
  a: readonly number[],
  b: readonly number[],
  statistic: 'mean' | number,
  level: number,
  drifts = false,
): Difference {
  if (a.length === 0 || b.length === 0) {
    throw new RangeError(`Expected at least one sample on each side, got ${a.length} and ${b.length}`);
  }
  const result = statistic === 'mean' ? ofMeans(a, b, level) : ofPercentiles(a, b, statistic, level);
  if (!drifts || result.interval === null) return result;
  // A machine's speed drifts over minutes as it does over seconds, so two runs can differ as much as two
  // parts of one run.
  const isMedian = statistic === 0.5;
  // One slow election moves the mean of its part, but says nothing about the drift of the p50.
  const centreOf = (part: number[]): number => (isMedian ? nearestRank(inOrder(part), 0.5) : mean(part));
  const partsA = partsOf(a).map(centreOf);
  const partsB = partsOf(b).map(centreOf);
  const t = studentQuantile(level, partsA.length + partsB.length - 2);
  const drift = t * Math.sqrt(sampleVariance(partsA) + sampleVariance(partsB));
  // A p50 of a few milliseconds consists of CPU and disk time, which really can drift by more than `maxMedianDrift`.
  const maxDrift = isMedian ? Math.max(maxMedianDrift * result.a, latencyNoiseMs) : Infinity;
  return widened(result, Math.min(drift, maxDrift));
}

/** The allowance for the drift of a p50 is at most this share of the baseline's, because stalls can fill a whole part. */
const maxMedianDrift = 1 / 3;

/**
 * Compares the rates of an event, such as false elections per minute. The interval is at least that of a Poisson
 * process, because a few equal counts do not show that the count is fixed. It needs only one sample on each side.
 * @param a The rates of the baseline's samples.
 * @param exposures The total length of each side's samples, in the unit that the rates refer to.
 */
export function differenceOfRates(
  a: readonly number[],
  b: readonly number[],
  [exposureA, exposureB]: readonly [number, number],
  level: number,
): Difference {
  const result = ofMeans(a, b, level);
  const commonRate = (result.a * exposureA + result.b * exposureB) / (exposureA + exposureB);
  const variance = Math.max(
    commonRate / exposureA + commonRate / exposureB,
    result.a / exposureA + result.b / exposureB,
  );
  return widened(result, studentQuantile(level, Infinity) * Math.sqrt(variance));
}

/** Compares two rates of an event that neither side had. Each can be as high as the Poisson bound of a count of 0. */
export function differenceOfZeroRates(exposureA: number, exposureB: number, level: number): Difference {
  const count = -Math.log((1 - level) / 2);
  return { a: 0, b: 0, difference: 0, interval: [-count / exposureA, count / exposureB] };
}

/** The comparison of one round: a measurement of A and the measurement of B that followed it. */
export interface Round extends Difference {
  /** How much the round counts on a steady machine, in proportion to its samples. */
  readonly weight: number;
  /** The degrees of freedom of its interval. */
  readonly degrees: number;
}

/**
 * Combines the rounds of an alternating measurement. The samples within the rounds give a precise interval, but cannot
 * see drift between rounds. The spread of the rounds covers any drift, but two or three rounds estimate it so poorly
 * that it alone would hide what each of them shows. `compare-instrument.long.test.ts` has the power and the false alarms.
 * @param rounds At least one, each with its own interval at `level`.
 * @param isCount Whether the figure counts events. Equal counts in all rounds are then no sign of precision.
 */
export function differenceOfRounds(rounds: readonly Round[], level: number, isCount: boolean): Difference {
  const judged = rounds.filter(({ interval }) => interval !== null);
  const [first] = judged;
  if (first === undefined || 2 * weightOf(judged) < weightOf(rounds)) {
    const { result, margin } = spreadOf(equallyWeighted(rounds), level);
    return rounds.length < minSamples ? result : widened(result, margin);
  }
  if (judged.length === 1) return { ...between(first.a, first.b), interval: first.interval };
  const { result, standardError, margin, pairedMargin } = spreadOf(judged, level);
  const below = pooledMargin(judged, 0);
  const above = pooledMargin(judged, 1);
  const degrees = Math.max(...judged.map((round) => round.degrees));
  const critical = studentQuantile(level, degrees);
  const errorWithin = (below + above) / 2 / critical;
  if (standardError > studentQuantile(driftLevel, degrees) * errorWithin)
    return ofDriftingRounds(rounds, level);
  // Drift that is too small to detect still widens the interval.
  const forDrift = Math.min(margin, spreadShare * critical * standardError * Math.sqrt(judged.length));
  const marginOf = (pooled: number): number =>
    Math.min(Math.max(pooled, forDrift), isCount ? Infinity : pairedMargin);
  return { ...result, interval: [result.difference - marginOf(below), result.difference + marginOf(above)] };
}

/**
 * The machine has drifted if the standard error between rounds exceeds the margin within them at this level. Two rounds
 * on a steady machine do so about once in a thousand times, and more rounds less often.
 */
const driftLevel = 0.99;

/**
 * Without drift, the spread of the rounds asks for at most this share of the margin that one round with that spread would
 * have. Student's t asks for more with fewer than six rounds, which would make them less sensitive than a single one.
 */
const spreadShare = 0.6;

function ofDriftingRounds(rounds: readonly Round[], level: number): Difference {
  const { result, margin } = spreadOf(equallyWeighted(rounds), level);
  // Two such rounds can show a very large difference, but never that there is none.
  return rounds.length < minSamples && margin >= Math.abs(result.difference)
    ? result
    : widened(result, margin);
}

/**
 * Treats each round as one sample of each side. The margin is the smaller of two t intervals that share the risk: the
 * paired one cancels drift that both sides of a round have, and the unpaired one has twice the degrees of freedom.
 */
function spreadOf(
  rounds: readonly Round[],
  level: number,
): { result: Difference; standardError: number; margin: number; pairedMargin: number } {
  const total = weightOf(rounds);
  const degrees = Math.max(1, rounds.length - 1);
  const meanOf = (pick: (round: Round) => number): number =>
    sum(rounds.map((round) => round.weight * pick(round))) / total;
  const varianceOf = (pick: (round: Round) => number): number => {
    const centre = meanOf(pick);
    return meanOf((round) => (pick(round) - centre) ** 2) / degrees;
  };
  const standardError = Math.sqrt(varianceOf(({ a }) => a) + varianceOf(({ b }) => b));
  const shared = (1 + level) / 2;
  const pairedMargin =
    rounds.length < minSamples
      ? Infinity
      : studentQuantile(shared, degrees) * Math.sqrt(varianceOf(({ a, b }) => b - a));
  return {
    result: between(
      meanOf(({ a }) => a),
      meanOf(({ b }) => b),
    ),
    standardError,
    margin: Math.min(pairedMargin, studentQuantile(shared, 2 * degrees) * standardError),
    pairedMargin,
  };
}

/** The margin of the rounds' mean at the lower or upper end. Independent margins add up as standard errors do. */
function pooledMargin(rounds: readonly Round[], end: 0 | 1): number {
  const squares = rounds.map(
    ({ weight, difference, interval }) => (weight * ((interval?.[end] ?? difference) - difference)) ** 2,
  );
  return Math.sqrt(sum(squares)) / weightOf(rounds);
}

function weightOf(rounds: readonly Round[]): number {
  return sum(rounds.map(({ weight }) => weight));
}

/** Drift affects a long round as much as a short one. */
function equallyWeighted(rounds: readonly Round[]): Round[] {
  return rounds.map((round) => ({ ...round, weight: 1 }));
}

/** Sums of equal values differ by rounding errors, which must not pass for a difference. */
const roundingError = 1e-9;

function between(a: number, b: number): Difference {
  const isEqual = a === b || Math.abs(b - a) < roundingError * Math.abs(a);
  return { a, b, difference: isEqual ? 0 : b - a, interval: null };
}

/** Extends the interval to at least `half` on each side of the difference. */
function widened(result: Difference, half: number): Difference {
  const { difference, interval } = result;
  const [from, to] = interval ?? [difference, difference];
  return { ...result, interval: [Math.min(from, difference - half), Math.max(to, difference + half)] };
}

/**
 * Student's t interval, with the larger of Welch's standard error and the pooled one. Welch's alone is too small if a
 * short run happens to miss a rare slow election that a long run contains.
 */
function ofMeans(a: readonly number[], b: readonly number[], level: number): Difference {
  const result = between(mean(a), mean(b));
  if (a.length < minSamples || b.length < minSamples) return result;
  const ofA = sampleVariance(a);
  const ofB = sampleVariance(b);
  const degrees = a.length + b.length - 2;
  const pooled = ((a.length - 1) * ofA + (b.length - 1) * ofB) / degrees;
  const variance = Math.max(ofA / a.length + ofB / b.length, pooled / a.length + pooled / b.length);
  return widened(result, studentQuantile(level, degrees) * Math.sqrt(variance));
}

/**
 * A run is split into this many parts to estimate drift. Fewer parts give a poor estimate, and more parts
 * mostly show sampling noise.
 */
const partsOfRun = 5;

function partsOf(samples: readonly number[]): number[][] {
  const count = Math.min(partsOfRun, samples.length);
  const borders = Array.from({ length: count + 1 }, (_, at) => Math.round((at * samples.length) / count));
  return borders.slice(1).map((until, at) => samples.slice(borders[at], until));
}

/**
 * An interval from order statistics, which is exact for any distribution. A bootstrap is not: it takes the few values
 * above a p99 for the whole tail.
 */
function ofPercentiles(a: readonly number[], b: readonly number[], share: number, level: number): Difference {
  const first = inOrder(a);
  const second = inOrder(b);
  const result = between(nearestRank(first, share), nearestRank(second, share));
  const risk = (1 - level) / 2;
  const from = leastShift(first, second, share, risk);
  const to = leastShift(second, first, share, risk);
  const isKnown = from !== null && to !== null && Math.min(a.length, b.length) >= minSamples;
  return isKnown ? { ...result, interval: [from, 0 - to] } : result;
}

/**
 * Returns a lower bound for how far `b` lies above `a` at a percentile, or null if the samples are too few. It moves
 * down in `b` and up in `a` until, with equal distributions, the value of `b` would exceed that of `a` with a
 * probability of at most `risk`.
 */
function leastShift(a: readonly number[], b: readonly number[], share: number, risk: number): number | null {
  const ranksAt = (margin: number): readonly [number, number] => [
    rankOf(Math.min(1, share + margin), a.length),
    rankOf(share - margin, b.length),
  ];
  const isSafe = (margin: number): boolean => chanceAbove(ranksAt(margin), a.length, b.length) <= risk;
  if (!isSafe(1)) return null;
  let unsafe = 0;
  let safe = 1;
  while ((safe - unsafe) * (a.length + b.length) > 0.1) {
    const middle = (unsafe + safe) / 2;
    if (isSafe(middle)) safe = middle;
    else unsafe = middle;
  }
  const [rankA, rankB] = ranksAt(safe);
  return (b[rankB - 1] ?? Number.NaN) - (a[rankA - 1] ?? Number.NaN);
}

/**
 * The probability that the value of B at `rankB` exceeds that of A at `rankA`, if all orders of the values are equally
 * likely. That happens if at least `rankA` of the lowest `rankA + rankB − 1` values are from A, a hypergeometric tail.
 */
export function chanceAbove(
  [rankA, rankB]: readonly [number, number],
  countA: number,
  countB: number,
): number {
  const drawn = rankA + rankB - 1;
  // The terms vanish within ten standard deviations.
  const length = Math.min(Math.min(countA, drawn) - rankA + 1, Math.ceil(10 + 5 * Math.sqrt(drawn)));
  const all = logChoose(countA + countB, drawn);
  return sum(
    Array.from({ length }, (_, more) =>
      Math.exp(logChoose(countA, rankA + more) + logChoose(countB, drawn - rankA - more) - all),
    ),
  );
}

function logChoose(n: number, k: number): number {
  return gammaln(n + 1) - gammaln(k + 1) - gammaln(n - k + 1);
}
