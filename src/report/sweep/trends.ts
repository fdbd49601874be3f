/** Builds the line charts of a sweep over a number. */
import { intensityScales } from '../../lab/load/intensity.js';
import type { CellResult } from '../../lab/result/format/result.js';
import type { SweptOption } from '../../lab/sweep/grid.js';
import type { Block, TrendPoint } from '../blocks.js';
import { describeOthers, independentOptions, sampleOptions, sweptOptions } from './swept-options.js';

/** What a chart shows of each case. */
interface Trend {
  /** The name of the figure, such as `Election latency`. */
  readonly name: string;
  readonly unit: string;
  /** The statistic of the upper panel, such as `p50`. */
  readonly centre: string;
  /** The statistic of the lower panel, such as `p99`. */
  readonly tail: string;
  /** What the figure is. */
  readonly note: string;
  /** Returns null if the case has no value. */
  readonly pointOf: (measured: CellResult) => Omit<TrendPoint, 'x'> | null;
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

/** More lines in one chart would be hard to tell apart. */
export const maxLines = 8;

/**
 * Returns a chart with the swept number on the x axis, and a line for each combination of the other varied options. If
 * several numbers are swept, each gets such a chart. Many lines are spread over several charts.
 */
export function trendCharts(
  cells: readonly CellResult[],
  cores: number,
  { name, unit, centre, tail, note, pointOf }: Trend,
): Block[] {
  return linesByAxis(cells, cores).flatMap(({ axis, variants }) => {
    const lines = variants
      .map(({ label, colour, cases }) => {
        const points = cases.flatMap((each) => {
          const x = axis.positionOf(each);
          const point = pointOf(each);
          return x === null || point === null
            ? []
            : { ...point, x, text: `${each.cell.name}: ${point.text}` };
        });
        return { label, colour, points: points.toSorted((a, b) => a.x - b.x) };
      })
      .filter(({ points }) => points.some(({ y }) => Number.isFinite(y)));
    const lacksInterval = lines.some(({ points }) => points.some(({ interval }) => interval === null));
    const charts = Math.ceil(lines.length / maxLines);
    return Array.from({ length: charts }, (_, at): Block => ({
      type: 'trend',
      title: `${name} by ${axis.words}${charts === 1 ? '' : ` (${at + 1} of ${charts})`}`,
      note: `${note} Error bars are 95 % confidence intervals of the ${centre}${lacksInterval ? ', and need six samples' : ''}.`,
      x: axis.label,
      y: `${centre}, ${unit}`,
      tail: `${tail}, ${unit}`,
      lines: lines.slice(at * maxLines, (at + 1) * maxLines),
    }));
  });
}

/** Gives each case the colour of its line in the first line chart. If that chart has one line, or none exists, each has its own. */
export function caseColours(cells: readonly CellResult[], cores: number): ReadonlyMap<CellResult, number> {
  const variants = linesByAxis(cells, cores)[0]?.variants ?? [];
  return new Map(
    cells.map((each, at) => [each, variants.find(({ cases }) => cases.includes(each))?.colour ?? at]),
  );
}

/** The cases of one line. A label has the same colour in all charts of a sweep, and no other label has that colour. */
interface Variant {
  readonly label: string;
  readonly colour: number | null;
  readonly cases: readonly CellResult[];
}

function linesByAxis(cells: readonly CellResult[], cores: number): { axis: Axis; variants: Variant[] }[] {
  const options = sweptOptions(cells);
  const axes = options
    .filter(({ name }) => !sampleOptions.has(name))
    .flatMap((option) => (option.name === 'contention' ? loadAxes(cells, cores) : numberAxis(option)))
    .map((axis) => ({ ...axis, values: new Set(cells.flatMap((each) => axis.positionOf(each) ?? [])) }))
    .filter(({ values }) => values.size > 1)
    .toSorted((a, b) => b.values.size - a.values.size)
    // Two values make a poor axis, so they get a chart only if there is no better one.
    .filter(({ values }, at) => at === 0 || values.size > 2)
    .map((axis) => {
      const others = independentOptions(options, cells, axis.option);
      return { axis, labels: cells.map((each) => describeOthers(each, others, axis.option)) };
    });
  const allLabels = [...new Set(axes.flatMap(({ labels }) => labels))];
  return axes.map(({ axis, labels }) => ({
    axis,
    variants: [...new Set(labels)].map((label) => ({
      label,
      colour: label === '' ? null : allLabels.indexOf(label),
      cases: cells.filter((_, at) => labels[at] === label),
    })),
  }));
}

function numberAxis({ name, words, label, valueIn }: SweptOption): Axis {
  const positionOf = (measured: CellResult): number | null => {
    const value = valueIn(measured);
    return typeof value === 'number' ? value : null;
  };
  return { option: name, words, label, positionOf };
}

function loadAxes(cells: readonly CellResult[], cores: number): Axis[] {
  const scales = intensityScales(
    cells.map(({ cell }) => cell.contention ?? 'none'),
    cores,
  );
  return scales.map(({ pattern, unit, intensities }) => ({
    option: 'contention',
    words: scales.length === 1 ? 'load' : `load ${pattern}`,
    label: `${unit} (N in ${pattern})`,
    positionOf: ({ cell }) => intensities.get(cell.contention ?? 'none') ?? null,
  }));
}
