/**
 * A peak detector that tracks the worst recent value, rising immediately and decaying slowly. This file
 * contains no protocol logic.
 */

/**
 * An immutable peak value and the time on the `now` clock at which it was seen. A `gapMs` of 0 means no peak.
 */
export interface Peak {
  readonly gapMs: number;
  readonly atMs: number;
}

/** A peak keeps its value for `holdMs` and then halves every `halfLifeMs`. */
interface Decay {
  readonly holdMs: number;
  readonly halfLifeMs: number;
}

export const noPeak: Peak = Object.freeze({ gapMs: 0, atMs: 0 });

/**
 * Returns the value of a peak after decay. It interpolates linearly between halvings, because fractional
 * powers differ between JavaScript engines.
 */
export function heightOf({ gapMs, atMs }: Peak, nowMs: number, { holdMs, halfLifeMs }: Decay): number {
  const halvings = (nowMs - atMs - holdMs) / halfLifeMs;
  if (gapMs === 0 || halvings <= 0) return gapMs;
  const whole = Math.floor(halvings);
  return (gapMs / 2 ** whole) * (1 - (halvings - whole) / 2);
}

/** Returns the peak with the higher decayed value. On a tie, returns the later one, which lasts longer. */
export function higherOf(a: Peak, b: Peak, nowMs: number, decay: Decay): Peak {
  const left = heightOf(a, nowMs, decay);
  const right = heightOf(b, nowMs, decay);
  if (left === right) return a.atMs >= b.atMs ? a : b;
  return left > right ? a : b;
}
