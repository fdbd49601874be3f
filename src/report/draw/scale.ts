/** Chooses the scale of an axis. */

/** The scale is logarithmic if a long tail would squeeze most values together. */
export function scaleOf(values: readonly number[]): {
  readonly type: 'linear' | 'log';
  readonly domain: readonly [from: number, to: number];
} {
  const sorted = values.toSorted((a, b) => a - b);
  const min = sorted[0] ?? 0;
  const max = sorted.at(-1) ?? 1;
  const middle = sorted[Math.floor(sorted.length / 2)] ?? max;
  const positive = sorted.find((value) => value > 0) ?? 1;
  if (max - min > 12 * (middle - min) && min >= 0) return { type: 'log', domain: [positive, max] };
  const margin = Math.max((max > min ? max - min : max) * 0.04, 1e-3);
  return { type: 'linear', domain: [Math.max(0, min - margin), max + margin] };
}
