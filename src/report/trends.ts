/** Builds the line charts of a sweep over a number. */
import { intensityScales } from '../contention/intensity.js';
import type { CellResult } from '../lab/result/result.js';
import type { Block } from './blocks.js';
import { jitterShareOf, optionWords, percent } from './words.js';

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

/** A number that the cases of a sweep differ in. */
interface Axis {
  /** The varied option that holds it. */
  readonly option: string;
  readonly words: string;
  /** The label of the axis, with its unit. */
  readonly label: string;
  /** Returns null if the case is not on this axis. */
  readonly positionOf: (measured: CellResult) => number | null;
}

/** These options change the sample, and not what is measured. */
const notAxes = new Set(['seed', 'elections', 'runs']);
/** A chart has this many colours. */
const maxLines = 8;

/**
 * Returns a chart with the swept number on the x axis, and a line for each combination of the other varied options. If
 * several numbers are swept, each gets such a chart. More lines than colours are spread over several charts.
 */
export function trendCharts(given: readonly CellResult[], { name, unit, note, pointOf }: Trend): Block[] {
  const cells = withJitterAsShare(withSystems(given));
  const options = Object.keys(cells[0]?.cell.varied ?? {});
  const axes = options
    .filter((option) => !notAxes.has(option))
    .flatMap((option) => (option === 'contention' ? loadAxes(cells) : numberAxis(option)))
    .map((axis) => ({ ...axis, values: new Set(cells.flatMap((each) => axis.positionOf(each) ?? [])) }))
    .filter(({ values }) => values.size > 1)
    .toSorted((a, b) => b.values.size - a.values.size);
  // Two values make a poor axis, so they get a chart only if there is no better one.
  return axes
    .filter(({ values }, at) => at === 0 || values.size > 2)
    .flatMap((axis) => {
      const variants = new Map<string, { x: number; y: number; high: number; text: string }[]>();
      for (const each of cells) {
        const [x, point] = [axis.positionOf(each), pointOf(each)];
        if (x === null || point === null) continue;
        const label = options
          .flatMap((other) => (other === axis.option ? [] : describeValue(each, other)))
          .join(', ');
        const text = `${each.cell.name}: ${point.text}`;
        variants.set(label, [...(variants.get(label) ?? []), { ...point, x, text }]);
      }
      const lines = [...variants]
        .map(([label, points]) => ({ label, points: points.toSorted((a, b) => a.x - b.x) }))
        .filter(({ points }) => points.some(({ y }) => Number.isFinite(y)));
      const charts = Math.ceil(lines.length / maxLines);
      return Array.from({ length: charts }, (_, at): Block => ({
        type: 'trend',
        title: `${name} by ${axis.words}${charts === 1 ? '' : ` (${at + 1} of ${charts})`}`,
        note,
        x: axis.label,
        y: unit,
        lines: lines.slice(at * maxLines, (at + 1) * maxLines),
      }));
    });
}

function numberAxis(option: string): Axis {
  const { words, unit } = optionWords(option);
  const label = unit === '' ? words : `${words}, ${unit}`;
  return { option, words, label, positionOf: (measured) => positionOf(measured, option) };
}

function loadAxes(cells: readonly CellResult[]): Axis[] {
  const scales = intensityScales(cells.map(({ cell }) => cell.contention ?? 'none'));
  return scales.map(({ pattern, unit, intensities }) => ({
    option: 'contention',
    words: scales.length === 1 ? 'load' : `load ${pattern}`,
    label: `${unit} (N in ${pattern})`,
    positionOf: ({ cell }) => intensities.get(cell.contention ?? 'none') ?? null,
  }));
}

/** `bench --system` does not record the system among the varied options, but each system needs its own line. */
function withSystems(cells: readonly CellResult[]): readonly CellResult[] {
  if (new Set(cells.map(({ cell }) => cell.system?.name)).size === 1) return cells;
  return cells.map((each) =>
    withVaried(each, { system: each.cell.system?.name ?? null, ...each.cell.varied }),
  );
}

/** A jitter that grows with the swept timeout is one setting, and must not split the lines. */
function withJitterAsShare(cells: readonly CellResult[]): readonly CellResult[] {
  if (cells[0]?.cell.varied?.['electionJitterMs'] === undefined) return cells;
  const shares = new Set(cells.map(({ cell }) => jitterShareOf(cell.cluster)));
  if (shares.size >= new Set(cells.map(({ cell }) => cell.cluster.electionJitterMs)).size) return cells;
  return cells.map((each) => {
    const { electionJitterMs: _, ...others } = each.cell.varied ?? {};
    const share = shares.size > 1 && { electionJitter: percent(jitterShareOf(each.cell.cluster)) };
    return withVaried(each, { ...others, ...share });
  });
}

function withVaried(measured: CellResult, varied: CellResult['cell']['varied']): CellResult {
  return { ...measured, cell: { ...measured.cell, varied } };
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
  if (option === 'system') return String(value);
  return `${words} ${typeof value === 'boolean' ? (value ? 'on' : 'off') : value}`;
}
