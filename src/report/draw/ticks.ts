/** Chooses axis ticks whose labels do not overlap. */

/** Returns the values in order, without those that follow the previous one too closely. */
export function spacedTicks(sorted: readonly number[], type: 'linear' | 'log', maxTicks: number): number[] {
  const along = (value = 0): number => (type === 'log' ? Math.log(value) : value);
  const minStep = (along(sorted.at(-1)) - along(sorted[0])) / maxTicks;
  const ticks: number[] = [];
  for (const value of sorted)
    if (ticks.length === 0 || along(value) - along(ticks.at(-1)) >= minStep) ticks.push(value);
  return ticks;
}

/** The ticks of one decade, from the fewest to the most. */
const decades = [[1], [1, 3], [1, 2, 5], [1, 1.5, 2, 3, 5, 7], [1, 1.2, 1.5, 2, 2.5, 3, 4, 5, 6, 8]];

/** Returns round ticks for a logarithmic axis. Plot's own crowd at the end of each decade. */
export function logTicks([from, to]: readonly [number, number], maxTicks: number): number[] {
  const first = Math.floor(Math.log10(from));
  const powers = Array.from({ length: Math.ceil(Math.log10(to)) - first + 1 }, (_, at) => 10 ** (first + at));
  const choices = decades.map((steps) =>
    powers
      .flatMap((power) => steps.map((step) => Number((step * power).toPrecision(2))))
      .filter((tick) => tick >= from && tick <= to),
  );
  return (
    choices.findLast(({ length }) => length <= maxTicks) ?? spacedTicks(choices[0] ?? [], 'log', maxTicks)
  );
}

/** Formats a tick in full, such as `1,500`. */
export function formatTick(value: number): string {
  return value.toLocaleString('en', { maximumSignificantDigits: 6 });
}
