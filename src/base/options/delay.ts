/** Random distributions for the delay of a message or a disk write. */
import { checkNames, checkValue, refuseOption } from './option-table.js';
import { drawBetween, createRandom, type RandomState } from '../../raft/random.js';

/** A distribution of delays. All times are in milliseconds. */
export type Delay =
  /** Always `ms`. */
  | { readonly type: 'fixed'; readonly ms: number }
  /** Uniformly distributed between `minMs` and `maxMs`. */
  | { readonly type: 'uniform'; readonly minMs: number; readonly maxMs: number }
  /** Log-normal: `medianMs` times `exp(sigma · Z)`, where Z is standard normal. */
  | { readonly type: 'lognormal'; readonly medianMs: number; readonly sigma: number }
  /**
   * Pareto with exponent 2, starting at `minMs` and capped at `maxMs`. One delay in sixteen exceeds four
   * times `minMs`.
   */
  | { readonly type: 'longTailed'; readonly minMs: number; readonly maxMs: number }
  /** A random element of `ms`, such as a list of measured times. The list must not be empty. */
  | { readonly type: 'sampled'; readonly ms: readonly number[] };

export function fixedDelay(ms: number): Delay {
  return { type: 'fixed', ms };
}

/**
 * Validates a delay that a script has passed. A number is a fixed delay in ms.
 *
 * @throws {ElectorateError} `invalidOption`
 */
export function resolveDelay(option: string, delay: Delay | number): Delay {
  if (typeof delay === 'number') return fixedDelay(checkValue(option, { type: 'number', min: 0 }, delay));
  const time = (name: string, ms: number): number =>
    checkValue(`${option}.${name}`, { type: 'number', min: 0 }, ms);
  switch (delay?.type) {
    case 'fixed':
      checkNames(option, delay, ['type', 'ms']);
      return { type: 'fixed', ms: time('ms', delay.ms) };
    case 'uniform':
    case 'longTailed': {
      checkNames(option, delay, ['type', 'minMs', 'maxMs']);
      const minMs = time('minMs', delay.minMs);
      const maxMs = time('maxMs', delay.maxMs);
      if (maxMs < minMs) {
        refuseOption(`${option}.maxMs`, maxMs, `to be at least the shortest delay (${minMs})`);
      }
      return { type: delay.type, minMs, maxMs };
    }
    case 'lognormal': {
      checkNames(option, delay, ['type', 'medianMs', 'sigma']);
      const sigma = checkValue(`${option}.sigma`, { type: 'number', min: 0, max: 10 }, delay.sigma);
      return { type: 'lognormal', medianMs: time('medianMs', delay.medianMs), sigma };
    }
    case 'sampled':
      checkNames(option, delay, ['type', 'ms']);
      if (!Array.isArray(delay.ms) || delay.ms.length === 0) {
        refuseOption(`${option}.ms`, delay.ms, 'to be a list of samples');
      }
      return { type: 'sampled', ms: delay.ms.map((sample, at) => time(`ms[${at}]`, sample)) };
    default:
      return refuseOption(
        option,
        delay satisfies never,
        "to be a number of milliseconds, or an object such as { type: 'fixed', ms: 50 }, of type 'fixed', 'uniform', 'lognormal', 'longTailed' or 'sampled'",
      );
  }
}

/** Returns the median of a delay, in ms. */
export function medianDelayMs(delay: Delay): number {
  switch (delay.type) {
    case 'fixed':
      return delay.ms;
    case 'uniform':
      return (delay.minMs + delay.maxMs) / 2;
    case 'lognormal':
      return delay.medianMs;
    case 'longTailed':
      return Math.min(delay.maxMs, delay.minMs * Math.SQRT2);
    case 'sampled':
      return delay.ms.toSorted((a, b) => a - b)[Math.floor(delay.ms.length / 2)] ?? 0;
  }
}

/** Returns the longest delay to expect, in ms. At most about one draw in 30,000 exceeds it. */
export function longestDelayMs(delay: Delay): number {
  switch (delay.type) {
    case 'fixed':
      return delay.ms;
    case 'uniform':
      return delay.maxMs;
    case 'lognormal':
      return delay.medianMs * exp(4 * delay.sigma);
    case 'longTailed':
      return Math.min(delay.maxMs, delay.minMs * Math.sqrt(30_000));
    case 'sampled':
      return delay.ms.reduce((longestMs, ms) => Math.max(longestMs, ms), 0);
  }
}

/** Returns a delay that is `ms` longer. A random one becomes a thousand of its draws. */
export function lengthenedDelay(delay: Delay, ms: number): Delay {
  if (delay.type === 'fixed') return fixedDelay(delay.ms + ms);
  const random = createRandom(0);
  return { type: 'sampled', ms: Array.from({ length: 1000 }, () => drawDelayMs(delay, random) + ms) };
}

/** Draws a delay in whole nanoseconds. A fixed delay does not advance `random`. */
export function drawDelayNs(delay: Delay, random: RandomState): number {
  return Math.round(drawDelayMs(delay, random) * 1e6);
}

function drawDelayMs(delay: Delay, random: RandomState): number {
  switch (delay.type) {
    case 'fixed':
      return delay.ms;
    case 'uniform':
      return drawBetween(random, delay.minMs, delay.maxMs - delay.minMs);
    case 'lognormal':
      return delay.medianMs * exp(delay.sigma * drawNormal(random));
    case 'longTailed':
      return Math.min(delay.maxMs, delay.minMs / Math.sqrt(1 - drawBetween(random, 0, 1)));
    case 'sampled':
      return delay.ms[Math.floor(drawBetween(random, 0, delay.ms.length))] ?? 0;
  }
}

/** Draws the time between two events of a Poisson process (exponentially distributed), in ms. */
export function drawGapMs(meanMs: number, random: RandomState): number {
  return -meanMs * ln(1 - drawBetween(random, 0, 1));
}

/** Draws from the standard normal distribution by the polar method (Marsaglia and Bray 1964). */
function drawNormal(random: RandomState): number {
  for (;;) {
    const x = drawBetween(random, -1, 2);
    const y = drawBetween(random, -1, 2);
    const square = x * x + y * y;
    if (square > 0 && square < 1) return x * Math.sqrt((-2 * ln(square)) / square);
  }
}

// `Math.exp` and `Math.log` may differ in the last bit between engines, so one seed could produce different
// histories. IEEE 754 fixes the results of sums, products, quotients and square roots, and the two functions
// below use only those.

/** e^x for |x| ≤ 700, to a relative error below 1e-12. */
export function exp(x: number): number {
  const halvings = 10;
  const small = x / 2 ** halvings;
  let term = 1;
  let sum = 1;
  for (let k = 1; k <= 12; k += 1) {
    term *= small / k;
    sum += term;
  }
  for (let k = 0; k < halvings; k += 1) sum *= sum;
  return sum;
}

/** The natural logarithm of a positive, normal number, to an absolute error of about 1e-15 times its size. */
export function ln(x: number): number {
  let exponent = 0;
  let mantissa = x;
  for (; mantissa > Math.SQRT2; mantissa /= 2) exponent += 1;
  for (; mantissa < Math.SQRT1_2; mantissa *= 2) exponent -= 1;
  const ratio = (mantissa - 1) / (mantissa + 1);
  const square = ratio * ratio;
  let power = ratio;
  let sum = 0;
  for (let k = 1; k <= 41; k += 2) {
    sum += power / k;
    power *= square;
  }
  return 2 * sum + exponent * Math.LN2;
}
