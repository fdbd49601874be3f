/** Draws a figure against a swept parameter: one line for each variant, with error bars, and the tail in a panel below. */
import * as Plot from '../../base/libraries/plot.cjs';
import type { Chart } from '../blocks.js';
import { seriesColour } from './palette.js';
import type { Plan } from './plan.js';
import { formatTick, logTicks, spacedTicks } from './ticks.js';

/** An axis is logarithmic if its largest value is more than this many times its smallest. */
const maxLinearSpread = 25;

/** The shapes tell the lines apart without colour. Each has its name in Plot, and its path for the legend. */
const shapes = [
  ['circle', 'M10 6a4 4 0 1 0 8 0a4 4 0 1 0-8 0'],
  ['square', 'M10 2h8v8h-8z'],
  ['triangle', 'M14 1l5 9h-10z'],
  ['diamond', 'M14 0l4 6l-4 6l-4-6z'],
  ['cross', 'M12.5 1.5h3v3h3v3h-3v3h-3v-3h-3v-3h3z'],
] as const;

/** Lines are shifted sideways by this many pixels each, so that their error bars do not hide each other. */
const dodge = 3;

type Trend = Extract<Chart, { readonly type: 'trend' }>;

export function drawTrend({ lines, x, y, tail }: Trend, width: number): Plan {
  const [upperHeight, height] = width < 500 ? [210, 370] : [260, 440];
  const tails = lines.map((line) => ({
    ...line,
    points: line.points.map((point) => ({ ...point, y: point.tail, interval: null })),
  }));
  const [upper, lower] = [panelOf(lines, y, 5), panelOf(tails, tail, 3)];
  const axis = xAxisOf(lines, width);
  return {
    legend: lines
      .filter(({ label }) => label !== '')
      .map(({ label, colour }) => ({
        label,
        swatch: `<path d="M0 6H28" style="stroke:${seriesColour(colour)};stroke-width:2.2"/><path d="${shapeOf(colour)[1]}" style="fill:${seriesColour(colour)}"/>`,
      })),
    points: upper.points,
    options: {
      ...upper.options,
      height,
      marginBottom: height - upperHeight + 24,
      x: { ...axis, label: null },
    },
    secondPanel: {
      points: lower.points,
      options: { ...lower.options, height, marginTop: upperHeight + 30, x: { ...axis, label: x } },
    },
  };
}

function xAxisOf(lines: Trend['lines'], width: number): Plot.ScaleOptions {
  const xs = [...new Set(lines.flatMap(({ points }) => points.map(({ x }) => x)))].toSorted((a, b) => a - b);
  const type = scaleTypeOf(xs);
  const tickWidth = 14 + 8 * Math.max(...xs.map((value) => formatTick(value).length));
  return { type, inset: 16, ticks: spacedTicks(xs, type, (width - 90) / tickWidth), tickFormat: formatTick };
}

function panelOf(lines: Trend['lines'], label: string, ticks: number): Pick<Plan, 'options' | 'points'> {
  const all = lines.flatMap(({ points }) => points);
  const ys = all.flatMap(({ y, interval }) => [y, ...(interval ?? [])]).filter(Number.isFinite);
  const type = scaleTypeOf(ys);
  const [bottom, top] = [type === 'log' ? Math.min(...ys) / 1.2 : 0, 1.08 * Math.max(0, ...ys) || 1];
  const marks = lines.flatMap(({ points, colour: series }, at) => {
    const [colour, dx] = [seriesColour(series), dodge * (at - (lines.length - 1) / 2)];
    const bars = points.flatMap(({ x, interval }) =>
      interval === null ? [] : [{ x, y1: interval[0], y2: Math.min(interval[1], top) }],
    );
    const endless = points.filter(({ y, interval }) => (interval?.[1] ?? y) === Infinity);
    return [
      Plot.ruleX(bars, { x: 'x', y1: 'y1', y2: 'y2', dx, stroke: colour, strokeWidth: 1.6 }),
      // Plot leaves a gap at an infinite value.
      Plot.line(points, { x: 'x', y: 'y', dx, stroke: colour, strokeWidth: 2 }),
      Plot.dot(points, { x: 'x', y: 'y', dx, fill: colour, symbol: shapeOf(series)[0], r: 3.2 }),
      Plot.text(endless, { x: 'x', y: () => top, text: () => '∞', dx, dy: -3, fill: colour, fontSize: 16 }),
    ];
  });
  const heading = type === 'log' ? `${label} (log scale)` : label;
  return {
    points: all.map(({ x, y, text }) => ({ x, y: Math.min(y, top), text })),
    options: {
      y: {
        type,
        label: null,
        domain: [bottom, top],
        ticks: ys.length === 0 ? [] : type === 'log' ? logTicks([bottom, top], ticks + 2) : ticks,
        tickFormat: top < 10_000 ? '~f' : '~s',
      },
      marks: [...marks, Plot.text([heading], { frameAnchor: 'top-left', dx: -36, dy: -22, fontWeight: 600 })],
    },
  };
}

function shapeOf(series: number | null): (typeof shapes)[number] {
  return shapes[(series ?? 0) % shapes.length] ?? shapes[0];
}

function scaleTypeOf(values: readonly number[]): 'linear' | 'log' {
  const min = Math.min(...values);
  return min > 0 && Math.max(...values) > maxLinearSpread * min ? 'log' : 'linear';
}
