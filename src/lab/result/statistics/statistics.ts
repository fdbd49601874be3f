/**
 * Summary statistics of samples, built on `simple-statistics`. This file implements what that library lacks:
 * nearest-rank percentiles, quantiles of Student's t, confidence bounds of counts, and the two-sample
 * Kolmogorov–Smirnov test.
 */
import { gammaln, mean, sampleStandardDeviation } from '../../../base/libraries/simple-statistics.cjs';

/** The lower and upper bound of an interval. */
export type Interval = readonly [number, number];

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

/**
 * The 95 % confidence interval of the median, or null with fewer than six samples. It holds for any distribution,
 * because the number of samples below the true median is binomial.
 */
export function medianInterval(samples: readonly number[]): Interval | null {
  const sorted = inOrder(samples);
  const count = sorted.length;
  let rank = 0;
  let logChance = -count * Math.LN2;
  for (let tail = Math.exp(logChance); tail <= 0.025; tail += Math.exp(logChance)) {
    rank += 1;
    logChance += Math.log((count - rank + 1) / rank);
  }
  return rank === 0 ? null : [sorted[rank - 1] as number, sorted[count - rank] as number];
}

export function medianOrZero(samples: readonly number[]): number {
  return samples.length === 0 ? 0 : median(samples);
}

/**
 * The Kolmogorov–Smirnov distance of two samples: the largest gap between their empirical distribution
 * functions, from 0 to 1. The library has no such function.
 */
export function kolmogorovSmirnov(a: readonly number[], b: readonly number[]): number {
  const first = inOrder(a);
  const second = inOrder(b);
  let i = 0;
  let j = 0;
  let widest = 0;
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

/** Sorts through a typed array, which needs no comparator and is five times as fast. */
export function inOrder(samples: readonly number[]): readonly number[] {
  // In a simulation, most quantities are the same in every election and need no sorting.
  if (samples.every((sample) => sample === samples[0])) return samples;
  const sorted = new Float64Array(samples).toSorted();
  return samples.map((_, at) => sorted[at] ?? Number.NaN);
}

/** The nearest-rank percentile. The library's quantile would average two samples when p·n is an integer. */
export function nearestRank(sorted: readonly number[], share: number): number {
  return sorted[rankOf(share, sorted.length) - 1] ?? Number.NaN;
}

/**
 * The rank of a percentile, starting at 1. The epsilon keeps a rounding error in p·n from selecting the next
 * rank.
 */
export function rankOf(share: number, count: number): number {
  return Math.max(1, Math.ceil(share * count - 1e-9));
}

function confidenceInterval(samples: readonly number[], average: number): Interval | null {
  if (samples.length < 3) return null;
  const t = studentQuantile(0.95, samples.length - 1);
  const half = (t * sampleStandardDeviation([...samples])) / Math.sqrt(samples.length);
  return [average - half, average + half];
}

/** The upper 95 % confidence bound of the mean of a Poisson process that produced `count` events. It is 3 for none. */
export function countBound(count: number): number {
  return poissonMeanAt(count, 0.05);
}

/** The exact 95 % confidence interval (Garwood) of that mean. The interval of a count of 0 is one-sided. */
export function countInterval(count: number): Interval {
  return count === 0 ? [0, countBound(0)] : [poissonMeanAt(count - 1, 0.975), poissonMeanAt(count, 0.025)];
}

/** Returns the mean at which at most `count` events have this probability. */
function poissonMeanAt(count: number, probability: number): number {
  // A long run has many events. The mean is within 4 standard deviations, so terms beyond 12 add nothing to the sum.
  const below = (deviations: number): number =>
    Math.max(0, Math.floor(count - deviations * Math.sqrt(count)));
  return parameterAt(
    probability,
    [below(12), count],
    [below(4), 2 * count + 5],
    (events, expected) => events * Math.log(expected) - expected - gammaln(events + 1),
  );
}

/** The upper 95 % confidence bound (Clopper–Pearson) of a probability, from `count` hits in `trials` trials. */
export function shareBound(count: number, trials: number): number {
  return parameterAt(
    0.05,
    [0, count],
    [0, 1],
    (hits, share) =>
      gammaln(trials + 1) -
      gammaln(hits + 1) -
      gammaln(trials - hits + 1) +
      hits * Math.log(share) +
      (trials - hits) * Math.log1p(-share),
  );
}

/** Bisects `range` for the parameter at which the probability of `fewest` to `most` events falls to the given one. */
function parameterAt(
  probability: number,
  [fewest, most]: Interval,
  range: Interval,
  logChance: (events: number, parameter: number) => number,
): number {
  let [low, high] = range;
  for (let step = 0; step < 40; step += 1) {
    const middle = (low + high) / 2;
    let chance = 0;
    for (let events = fewest; events <= most; events += 1) chance += Math.exp(logChance(events, middle));
    if (chance > probability) low = middle;
    else high = middle;
  }
  return high;
}

/** With more degrees of freedom, Student's t differs from the normal distribution by less than 0.3 %. */
const maxDegrees = 1000;
const integrationSteps = 4096;
const knownQuantiles = new Map<string, number>();

/**
 * Returns the t for which Student's distribution has the share `level` between −t and t. With t = √ν · tan θ, the
 * density of θ is proportional to cos θ to the power of ν − 1, which is integrated from the tail inwards.
 * @param degrees The degrees of freedom ν, at least 1. Infinity stands for the normal distribution.
 */
export function studentQuantile(level: number, degrees: number): number {
  const capped = Math.min(degrees, maxDegrees);
  const key = `${level} ${capped}`;
  const known = knownQuantiles.get(key);
  if (known !== undefined) return known;
  const step = Math.PI / 2 / integrationSteps;
  const densities = Array.from(
    { length: integrationSteps },
    (_, at) => Math.cos((at + 0.5) * step) ** (capped - 1),
  );
  let tail = (1 - level) * densities.reduce((sum, density) => sum + density, 0);
  let at = integrationSteps - 1;
  for (; at > 0 && tail >= (densities[at] ?? 0); at -= 1) tail -= densities[at] ?? 0;
  const quantile = Math.sqrt(capped) * Math.tan((at + 1 - tail / (densities[at] ?? 1)) * step);
  knownQuantiles.set(key, quantile);
  return quantile;
}
