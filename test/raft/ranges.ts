/** Compares delays that are summed from clock readings or drawn at random. */

/** Equal within the floating-point error of summing clock readings. */
export function isNear(a: number, b: number): boolean {
  return Math.abs(a - b) < 1e-9;
}

/** The minimum and maximum delay over many seeds, which approximate the range of the random draw. */
export function extremesOf(drawOf: (seed: number) => number): [least: number, most: number] {
  const draws = Array.from({ length: 300 }, (_, seed) => drawOf(seed));
  return [Math.min(...draws), Math.max(...draws)];
}

export function isWithin(least: number, most: number, value: number): boolean {
  return value >= least && value < most;
}
