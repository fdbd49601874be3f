/**
 * Estimates how often a thread stalls for a given length, extrapolating beyond the longest observed stall. No
 * side effects.
 */

/** The thread stalls that were observed during a measurement. */
export interface StallSample {
  /** The duration of each stall, in ms. */
  readonly lengthsMs: readonly number[];
  /** The detection threshold in ms. Shorter stalls are not recorded. */
  readonly leastMs: number;
  /** The observation time in ms, summed over all monitored threads. */
  readonly watchedMs: number;
}

/** A fitted stall distribution: stalls longer than x occur `ratePerMs(x)` times per ms. */
export interface StallTail {
  readonly ratePerMs: (longerThanMs: number) => number;
  /** Beyond `fromMs`, where the observations end, the rate is extrapolated as x^−exponent. */
  readonly exponent: number;
  readonly fromMs: number;
}

/** The tail is fitted to this many of the longest stalls. */
const tailSamples = 10;
/** With fewer stalls there is no fit, and a conservative default exponent is used. */
const minSamples = 3;
const defaultExponent = 2;
/** Caps the exponent, so that a few stalls of equal length do not imply that longer ones never occur. */
const maxExponent = 4;

/**
 * Uses the observed rates up to the longest few stalls, and a Pareto tail with Hill's estimator beyond them.
 * With too few stalls it applies the rule of three: with 95% confidence, an unobserved event occurs at most
 * three times per observation time.
 */
export function fitStallTail({ lengthsMs, leastMs, watchedMs }: StallSample): StallTail {
  const longest = lengthsMs.toSorted((a, b) => b - a);
  if (longest.length < minSamples) {
    const fromMs = Math.max(leastMs, longest[0] ?? 0);
    const ratePerMs = (longerThanMs: number): number =>
      (3 / watchedMs) * Math.max(1, longerThanMs / fromMs) ** -defaultExponent;
    return { ratePerMs, exponent: defaultExponent, fromMs };
  }
  const top = tailOf(longest);
  const fromMs = Math.max(leastMs, top.at(-1) ?? leastMs);
  // Hill (1975): the exponent is the inverse of the mean log ratio of the longest stalls to the shortest of
  // them.
  const logs = top.reduce((sum, length) => sum + Math.log(length / fromMs), 0);
  const exponent = logs === 0 ? maxExponent : Math.min(maxExponent, (top.length - 1) / logs);
  const ratePerMs = (longerThanMs: number): number => {
    if (longerThanMs >= fromMs) return (top.length / watchedMs) * (longerThanMs / fromMs) ** -exponent;
    return longest.filter((length) => length >= longerThanMs).length / watchedMs;
  };
  return { ratePerMs, exponent, fromMs };
}

/**
 * Returns the stalls to which the tail is fitted. A periodic load causes a few stalls of nearly equal length, far
 * above all others. A fit across that step would predict stalls of minutes, so only the few count.
 */
function tailOf(longest: readonly number[]): readonly number[] {
  const top = longest.slice(0, tailSamples);
  const alike = top.filter((length) => length >= (top[0] ?? 0) / 1.5);
  const isStep = (top[alike.length] ?? Number.POSITIVE_INFINITY) <= (alike.at(-1) ?? 0) / 2;
  return alike.length >= minSamples && isStep ? alike : top;
}
