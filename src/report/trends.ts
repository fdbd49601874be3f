/** Builds the line charts of a sweep over a number. */
import type { CellResult } from '../lab/result/result.js';
import type { Block } from './blocks.js';
import { optionWords } from './words.js';

/** What a chart shows of each case. */
interface Trend {
  /** The name of the figure, such as `Election latency`. */
  readonly name: string;
  readonly unit: string;
  /** What the line and its band stand for. */
  readonly note: string;
  /** Returns the height of the line, the top of its band and their description, or null if the case has no value. */
  readonly pointOf: (
    measured: CellResult,
  ) => { readonly y: number; readonly high: number; readonly text: string } | null;
}

/** These options change the sample, and not what is measured. */
const notAxes = new Set(['seed', 'elections', 'runs']);
/** A chart has this many colours. */
const maxLines = 8;

/**
 * Returns a chart with the swept number on the x axis, and a line for each combination of the other varied options. If
 * several numbers are swept, each gets such a chart. More lines than colours are spread over several charts.
 */
export function trendCharts(cells: readonly CellResult[], { name, unit, note, pointOf }: Trend): Block[] {
  const options = Object.keys(cells[0]?.cell.varied ?? {});
  const axes = options
    .filter((option) => !notAxes.has(option))
    .map((option) => ({ option, values: new Set(cells.flatMap((each) => positionOf(each, option) ?? [])) }))
    .filter(({ values }) => values.size > 1)
    .toSorted((a, b) => b.values.size - a.values.size);
  // Two values make a poor axis, so they get a chart only if there is no better one.
  return axes
    .filter(({ values }, at) => at === 0 || values.size > 2)
    .flatMap(({ option }) => {
      const variants = new Map<string, { x: number; y: number; high: number; text: string }[]>();
      for (const each of cells) {
        const [x, point] = [positionOf(each, option), pointOf(each)];
        if (x === null || point === null) continue;
        const label = options
          .flatMap((other) => (other === option ? [] : describeValue(each, other)))
          .join(', ');
        const text = `${each.cell.name || describeValue(each, option)}: ${point.text}`;
        variants.set(label, [...(variants.get(label) ?? []), { ...point, x, text }]);
      }
      const lines = [...variants]
        .map(([label, points]) => ({ label, points: points.toSorted((a, b) => a.x - b.x) }))
        .filter(({ points }) => points.some(({ y }) => Number.isFinite(y)));
      const { words, unit: xUnit } = optionWords(option);
      const charts = Math.ceil(lines.length / maxLines);
      return Array.from({ length: charts }, (_, at): Block => ({
        type: 'trend',
        title: `${name} by ${words}${charts === 1 ? '' : ` (${at + 1} of ${charts})`}`,
        note,
        x: xUnit === '' ? words : `${words}, ${xUnit}`,
        y: unit,
        lines: lines.slice(at * maxLines, (at + 1) * maxLines),
      }));
    });
}

/** Returns the value of a varied option in the unit of its axis, or null if it is not a number. */
function positionOf({ cell }: CellResult, option: string): number | null {
  const { unit, factor } = optionWords(option);
  // A case that sets no delay or loss has none.
  const value = cell.varied?.[option] ?? (/Delay$|Loss$/u.test(option) && unit !== '' ? 0 : null);
  return typeof value === 'number' ? Number((factor * value).toPrecision(12)) : null;
}

function describeValue(measured: CellResult, option: string): string {
  const { words, unit } = optionWords(option);
  const position = positionOf(measured, option);
  if (position !== null) return `${words} ${position} ${unit}`.trimEnd();
  const value = measured.cell.varied?.[option] ?? 'none';
  return `${words} ${typeof value === 'boolean' ? (value ? 'on' : 'off') : value}`;
}
