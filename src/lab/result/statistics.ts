/**
 * Summary statistics and comparisons of samples, built on `simple-statistics`. This file implements what that
 * library lacks: nearest-rank percentiles, their bootstrap, quantiles of Student's t, and the two-sample
 * Kolmogorov–Smirnov test.
 */
import { mean, sampleStandardDeviation, sampleVariance } from 'simple-statistics';
import { createRandom, drawBetween, type RandomState } from '../../raft/random.js';

/** The lower and upper bound of an interval. */
type Interval = readonly [number, number];

/**
 * Summary statistics of a sample, in the unit of the sample. Percentiles are nearest-rank (the ⌈p·n⌉-th
 * smallest value), so each is a value that occurred.
 */
export interface Summary {
  /** The number of values. */
  readonly count: number;
  /** The smallest value. */
  readonly min: number;
  /** The median. */
  readonly p50: number;
  /** The 90th percentile. */
  readonly p90: number;
  /** The 99th percentile. With fewer than 300 values it says little more than `max`. */
  readonly p99: number;
  /** The largest value. */
  readonly max: number;
  /** The arithmetic mean. */
  readonly mean: number;
  /**
   * The 95% confidence interval of the mean (Student's t), as `[low, high]`. Null with fewer than three
   * values.
   */
  readonly meanCi95: Interval | null;
}

/** With fewer samples than this, the p99 says little more than the maximum. */
export const minSamplesForP99 = 300;

/**
 * Computes the summary statistics of a sample.
 * @throws {RangeError} If there are no samples.
 */
export function summarize(samples: readonly number[]): Summary {
  if (samples.length === 0) throw new RangeError('Expected at least one sample, got none');
  const sorted = inOrder(samples);
  const average = mean(sorted);
  return {
    count: sorted.length,
    min: nearestRank(sorted, 0),
    p50: nearestRank(sorted, 0.5),
    p90: nearestRank(sorted, 0.9),
    p99: nearestRank(sorted, 0.99),
    max: nearestRank(sorted, 1),
    mean: average,
    meanCi95: confidenceInterval(sorted, average),
  };
}

/** The nearest-rank median, as in {@link Summary}. */
export function median(samples: readonly number[]): number {
  if (samples.length === 0) throw new RangeError('Expected at least one sample, got none');
  return nearestRank(inOrder(samples), 0.5);
}

export function medianOrZero(samples: readonly number[]): number {
  return samples.length === 0 ? 0 : median(samples);
}

/**
 * The Kolmogorov–Smirnov distance of two samples: the largest gap between their empirical distribution
 * functions, from 0 to 1. The library has no such function.
 */
export function kolmogorovSmirnov(a: readonly number[], b: readonly number[]): number {
  const [first, second] = [inOrder(a), inOrder(b)];
  let [i, j, widest] = [0, 0, 0];
  while (i < first.length && j < second.length) {
    const value = Math.min(first[i] ?? 0, second[j] ?? 0);
    while (first[i] === value) i += 1;
    while (second[j] === value) j += 1;
    widest = Math.max(widest, Math.abs(i / first.length - j / second.length));
  }
  return widest;
}

/**
 * The p-value of a Kolmogorov–Smirnov distance, from the asymptotic distribution with Stephens' correction.
 * It is accurate from about ten samples per side, and conservative if there are ties.
 * @param distance The result of {@link kolmogorovSmirnov}.
 */
export function kolmogorovSmirnovP(distance: number, countA: number, countB: number): number {
  const root = Math.sqrt((countA * countB) / (countA + countB));
  const scaled = (root + 0.12 + 0.11 / root) * distance;
  // The alternating series does not converge near 0, where the p-value is 1.
  if (scaled < 0.2) return 1;
  let p = 0;
  for (let k = 1; k <= 20; k += 1) p += (k % 2 === 1 ? 2 : -2) * Math.exp(-2 * (k * scaled) ** 2);
  return Math.min(1, Math.max(0, p));
}

/** The statistic to compare: the mean, or a nearest-rank percentile given as a fraction from 0 to 1. */
export type Statistic = 'mean' | number;

/** The difference of one statistic between two samples, A and B. */
export interface Difference {
  /** The value for A, the baseline. */
  readonly a: number;
  /** The value for B. */
  readonly b: number;
  /** The difference `b − a`. */
  readonly difference: number;
  /**
   * The confidence interval of the difference, which is significant if the interval excludes 0. Null if a
   * side has fewer than three samples.
   */
  readonly interval: Interval | null;
}

/** With this many bootstrap resamples, an interval moves by less than a tenth of its width between seeds. */
const resamples = 4000;

/**
 * Compares two samples. Means use Welch's t interval, which does not assume equal variances. Percentiles use
 * a bootstrap with a fixed seed, so that equal samples give equal intervals.
 * @param level The confidence level.
 * @param drifts Whether the samples are time-ordered measurements of two runs on a real machine. The interval
 * is then widened by the drift that is expected between identical runs.
 * @throws {RangeError} If either side has no samples.
 */
export function differenceOf(
  a: readonly number[],
  b: readonly number[],
  statistic: Statistic,
  level: 0.95 | 0.99,
  drifts = false,
): Difference {
  if (a.length === 0 || b.length === 0) {
    throw new RangeError(`Expected at least one sample on each side, got ${a.length} and ${b.length}`);
  }
  const [first, second] = statistic === 'mean' ? [a, b] : [inOrder(a), inOrder(b)];
  const valueOf = (sorted: readonly number[]): number =>
    statistic === 'mean' ? mean(sorted) : nearestRank(sorted, statistic);
  const [valueA, valueB] = [valueOf(first), valueOf(second)];
  const difference = valueB - valueA;
  const result = { a: valueA, b: valueB, difference };
  if (a.length < 3 || b.length < 3) return { ...result, interval: null };
  const [from, to] =
    statistic === 'mean'
      ? welchInterval(first, second, level)
      : resampledInterval(first, second, statistic, level);
  if (!drifts) return { ...result, interval: [from, to] };
  // A machine's speed drifts over minutes as it does over seconds, so two runs can differ as much as two
  // parts of one run.
  const driftMs = welchHalf(partMeans(a), partMeans(b), level, [1, 1]);
  const interval = [Math.min(from, difference - driftMs), Math.max(to, difference + driftMs)] as const;
  return { ...result, interval };
}

function welchInterval(a: readonly number[], b: readonly number[], level: 0.95 | 0.99): Interval {
  const difference = mean(b) - mean(a);
  const half = welchHalf(a, b, level, [a.length, b.length]);
  return [difference - half, difference + half];
}

/**
 * The half-width of Welch's interval for the difference of two means, taken over `countA` and `countB` draws.
 * The variances are estimated from `a` and `b`.
 */
function welchHalf(
  a: readonly number[],
  b: readonly number[],
  level: 0.95 | 0.99,
  [countA, countB]: readonly [number, number],
): number {
  const [ofA, ofB] = [sampleVariance(a) / countA, sampleVariance(b) / countB];
  const spread = ofA + ofB;
  if (spread === 0) return 0;
  const degrees = spread ** 2 / (ofA ** 2 / (a.length - 1) + ofB ** 2 / (b.length - 1));
  return studentQuantile(normalQuantiles[level], degrees) * Math.sqrt(spread);
}

/**
 * A run is split into this many parts to estimate drift. Fewer parts give a poor estimate, and more parts
 * mostly show sampling noise.
 */
const partsOfRun = 5;

function partMeans(samples: readonly number[]): number[] {
  const count = Math.min(partsOfRun, samples.length);
  const borders = Array.from({ length: count + 1 }, (_, at) => Math.round((at * samples.length) / count));
  return borders.slice(1).map((until, at) => mean(samples.slice(borders[at], until)));
}

function resampledInterval(
  a: readonly number[],
  b: readonly number[],
  share: number,
  level: number,
): Interval {
  const random = createRandom(1);
  // Draws the percentile of a resample without building it: the k-th smallest of n uniform draws is
  // Beta-distributed, which is a ratio of Gamma variates.
  const draw = (sorted: readonly number[]): number => {
    const rank = rankOf(share, sorted.length);
    const [below, above] = [drawGamma(random, rank), drawGamma(random, sorted.length + 1 - rank)];
    return sorted[Math.max(1, Math.ceil(sorted.length * (below / (below + above)))) - 1] ?? Number.NaN;
  };
  const differences = inOrder(Array.from({ length: resamples }, () => draw(b) - draw(a)));
  return [nearestRank(differences, (1 - level) / 2), nearestRank(differences, (1 + level) / 2)];
}

/** Draws a Gamma variate from a normal one (Wilson–Hilferty approximation). The library can draw neither. */
function drawGamma(random: RandomState, shape: number): number {
  const [u, v] = [drawBetween(random, 0, 1), drawBetween(random, 0, 1)];
  const normal = Math.sqrt(-2 * Math.log(1 - u)) * Math.cos(2 * Math.PI * v);
  return shape * Math.max(0, 1 - 1 / (9 * shape) + normal / (3 * Math.sqrt(shape))) ** 3;
}

/** Sorts through a typed array, which needs no comparator and is five times as fast. */
function inOrder(samples: readonly number[]): readonly number[] {
  // In a simulation, most quantities are the same in every election and need no sorting.
  if (samples.every((sample) => sample === samples[0])) return samples;
  const sorted = new Float64Array(samples).toSorted();
  return samples.map((_, at) => sorted[at] ?? Number.NaN);
}

/** The nearest-rank percentile. The library's quantile would average two samples when p·n is an integer. */
function nearestRank(sorted: readonly number[], share: number): number {
  return sorted[rankOf(share, sorted.length) - 1] ?? Number.NaN;
}

/**
 * The rank of a percentile, starting at 1. The epsilon keeps a rounding error in p·n from selecting the next
 * rank.
 */
function rankOf(share: number, count: number): number {
  return Math.max(1, Math.ceil(share * count - 1e-9));
}

function confidenceInterval(samples: readonly number[], average: number): Interval | null {
  if (samples.length < 3) return null;
  const t = studentQuantile(normalQuantiles[0.95], samples.length - 1);
  const half = (t * sampleStandardDeviation([...samples])) / Math.sqrt(samples.length);
  return [average - half, average + half];
}

/** Quantiles of the standard normal distribution for two-sided intervals of these levels. */
const normalQuantiles = { 0.95: 1.959_964, 0.99: 2.575_829 } as const;

/**
 * Converts the normal quantile `z` to a quantile of Student's t with the Cornish–Fisher series. At 97.5% it
 * is 3% too low for two degrees of freedom, and converges quickly above that.
 */
function studentQuantile(z: number, degrees: number): number {
  const z3 = z ** 3;
  const z5 = z ** 5;
  const z7 = z ** 7;
  return (
    z +
    (z3 + z) / (4 * degrees) +
    (5 * z5 + 16 * z3 + 3 * z) / (96 * degrees ** 2) +
    (3 * z7 + 19 * z5 + 17 * z3 - 15 * z) / (384 * degrees ** 3)
  );
}
