/** Draws figures against a swept parameter: a panel for each figure, and in it a line for each variant. */
import * as Plot from '../../base/libraries/plot.cjs';
import type { Chart, Panel } from '../blocks.js';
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
  ['star', 'M14 0l1.4 4.1h4.3l-3.5 2.6l1.3 4.2l-3.5-2.6l-3.5 2.6l1.3-4.2l-3.5-2.6h4.3z'],
] as const;

/** Lines are shifted sideways by this many pixels each, so that their error bars do not hide each other. */
const dodge = 3;

type Trend = Extract<Chart, { readonly type: 'trend' }>;

export function drawTrend({ lines, x, y, tail }: Trend, width: number): Plan {
  const tails = lines.map((line) => ({
    ...line,
    points: line.points.map((point) => ({ ...point, y: point.tail, interval: null })),
  }));
  return stack(
    [
      { y, lines },
      { y: tail, lines: tails },
    ],
    width < 500 ? [210, 370] : [260, 440],
    { ...xAxisOf(lines, width), label: x },
  );
}

export function drawPanels(
  { panels, x, isReversed }: Extract<Chart, { readonly type: 'panels' }>,
  width: number,
): Plan {
  const axis = xAxisOf(
    panels.flatMap(({ lines }) => lines),
    width,
  );
  const bottoms = panels.map((_, at) => 150 * (at + 1) + (at === panels.length - 1 ? 16 : 0));
  return stack(panels, bottoms, { ...axis, label: x, reverse: isReversed });
}

/** @param bottoms Where each panel ends, in pixels from the top. Only the last one labels the x axis. */
function stack(panels: readonly Panel[], bottoms: readonly number[], axis: Plot.ScaleOptions): Plan {
  const height = bottoms.at(-1) ?? 0;
  const [first, ...otherPanels] = panels.map((panel, at): Pick<Plan, 'options' | 'points'> => {
    const top = bottoms[at - 1] ?? 0;
    const bottom = bottoms[at] ?? 0;
    const { points, options } = panelOf(panel, bottom - top > 200 ? 5 : 3);
    return {
      points,
      options: {
        ...options,
        height,
        x: axis,
        ...(top > 0 && { marginTop: top + 30 }),
        ...(bottom < height && { marginBottom: height - bottom + 24, x: { ...axis, label: null } }),
      },
    };
  });
  return {
    legend: legendOf(panels[0]?.lines ?? []),
    ...(first as Pick<Plan, 'options' | 'points'>),
    otherPanels,
  };
}

/** Returns an entry with the colour and the shape of each line that has a label. */
export function legendOf(lines: Panel['lines']): Plan['legend'] {
  return lines
    .filter(({ label }) => label !== '')
    .map(({ label, colour }) => ({
      label,
      swatch: `<path d="M0 6H28" style="stroke:${seriesColour(colour)};stroke-width:2.2"/><path d="${shapeOf(colour)[1]}" style="fill:${seriesColour(colour)}"/>`,
    }));
}

function xAxisOf(lines: Panel['lines'], width: number): Plot.ScaleOptions {
  const xs = [...new Set(lines.flatMap(({ points }) => points.map(({ x }) => x)))].toSorted((a, b) => a - b);
  const type = scaleTypeOf(xs);
  const tickWidth = 14 + 8 * Math.max(...xs.map((value) => formatTick(value).length));
  return {
    type,
    domain: [xs[0], xs.at(-1)],
    inset: 16,
    ticks: spacedTicks(xs, type, (width - 90) / tickWidth),
    tickFormat: formatTick,
  };
}

function panelOf({ lines, y: label, limit }: Panel, ticks: number): Pick<Plan, 'options' | 'points'> {
  const all = lines.flatMap(({ points }) => points);
  const limits = limit === undefined ? [] : [limit];
  const ys = [...limits, ...all.flatMap(({ y, interval }) => [y, ...(interval ?? [])])].filter(
    Number.isFinite,
  );
  const type = scaleTypeOf(ys);
  const bottom = type === 'log' ? Math.min(...ys) / 1.2 : 0;
  const top = 1.08 * Math.max(0, ...ys) || 1;
  const marks = lines.flatMap(({ points, colour: series }, at) => {
    const colour = seriesColour(series);
    const dx = dodge * (at - (lines.length - 1) / 2);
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
        ticks:
          ys.length === 0
            ? []
            : type === 'log'
              ? logTicks([bottom, top], ticks + 2)
              : ys.every(Number.isInteger)
                ? Math.min(ticks, Math.floor(top))
                : ticks,
        tickFormat: top < 10_000 ? '~f' : '~s',
      },
      marks: [
        ...limits.map((value) => Plot.ruleY([value], { strokeDasharray: '4 3' })),
        ...marks,
        Plot.text([heading], { frameAnchor: 'top-left', dx: -36, dy: -22, fontWeight: 600 }),
      ],
    },
  };
}

export function shapeOf(series: number | null): (typeof shapes)[number] {
  return shapes[(series ?? 0) % shapes.length] ?? shapes[0];
}

function scaleTypeOf(values: readonly number[]): 'linear' | 'log' {
  const min = Math.min(...values);
  return min > 0 && Math.max(...values) > maxLinearSpread * min ? 'log' : 'linear';
}
