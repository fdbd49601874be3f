/** Draws a rate against the median and the tail of a latency, in two panels that share the axis of the rate. */
import * as Plot from '../../base/libraries/plot.cjs';
import type { Chart } from '../blocks.js';
import { seriesColour } from './palette.js';
import type { Plan } from './plan.js';
import { placeLabels } from './point-labels.js';
import { formatTick, logTicks } from './ticks.js';
import { legendOf, shapeOf } from './trend.js';

type Trade = Extract<Chart, { readonly type: 'trade' }>;

/** The edges of a panel, in pixels. */
type Frame = readonly [left: number, right: number, top: number, bottom: number];

/** A simulation without delays can elect in no time, which a logarithmic axis cannot show. */
const minLatencyMs = 0.001;

/** The panels stand side by side, or on a phone one below the other. */
export function drawTrade(chart: Trade, width: number): Plan {
  const left = 52;
  const right = width - 12;
  const middle = width / 2 + 20;
  const isNarrow = width < 500;
  const first: Frame = isNarrow ? [left, right, 30, 250] : [left, middle - 14, 30, 350];
  const second: Frame = isNarrow ? [left, right, 335, 555] : [middle + 14, right, 30, 350];
  const size = { width, height: second[3] + 42 };
  return {
    legend: legendOf(chart.lines),
    ...panelOf(chart, 'x', first, size, true),
    otherPanels: [panelOf(chart, 'tail', second, size, isNarrow)],
  };
}

function panelOf(
  chart: Trade,
  figure: 'x' | 'tail',
  [left, right, top, bottom]: Frame,
  { width, height }: { readonly width: number; readonly height: number },
  hasRateLabels: boolean,
): Pick<Plan, 'options' | 'points'> {
  const { floor, ...y } = rateAxisOf(chart.lines.flatMap(({ points }) => points));
  const hasZero = floor > y.domain[0];
  const lines = chart.lines.map(({ colour, points }) => ({
    colour,
    points: points
      .filter((point) => point[figure] < Infinity)
      .map((point) => ({
        ...point,
        colour,
        x: Math.max(minLatencyMs, point[figure]),
        y: point.y || floor,
        low: Math.max(point.interval?.[0] ?? 0, floor),
        high: point.interval?.[1],
      })),
  }));
  const all = lines.flatMap(({ points }) => points);
  const x = latencyAxisOf(all.map((point) => point.x));
  const labels = placeLabels(
    lines.map(({ points }) =>
      points.map((point) => ({
        ...point,
        left: left + (right - left) * shareOf(x, point.x),
        top: bottom - (bottom - top) * shareOf(y, point.y),
      })),
    ),
  );
  const marks = [
    // With `tickFormat`, Plot would leave some ticks of a logarithmic axis blank.
    Plot.axisY(hasRateLabels ? y.ticks : [], {
      tickSize: 0,
      text: (tick: number) => formatTick(tick === floor && hasZero ? 0 : tick),
    }),
    Plot.frame({ stroke: 'var(--grid)' }),
    ...lines.flatMap(({ colour, points }) => {
      const style = { x: 'x', stroke: seriesColour(colour) };
      return [
        Plot.ruleX(points, { ...style, y1: 'low', y2: 'high', strokeWidth: 1.2, strokeOpacity: 0.35 }),
        // The slope towards a rate of 0 means nothing, so only the dashes reach it.
        Plot.line(points, { ...style, y: 'y', strokeWidth: 1.2, strokeDasharray: '3 4' }),
        Plot.line(points, {
          ...style,
          y: points.map((point) => (point.y === floor ? NaN : point.y)),
          strokeWidth: 2,
        }),
      ];
    }),
    ...lines.map(({ colour, points }) =>
      Plot.dot(points, {
        x: 'x',
        y: 'y',
        r: 4.2,
        symbol: shapeOf(colour)[0],
        fill: seriesColour(colour),
        stroke: 'var(--paper)',
        strokeWidth: 0.8,
      }),
    ),
    ...labels.map(({ point, dx, dy }) =>
      Plot.text([point], {
        x: 'x',
        y: 'y',
        text: 'label',
        dx,
        dy,
        fontSize: 10.5,
        fill: seriesColour(point.colour),
        stroke: 'var(--paper)',
      }),
    ),
    Plot.text(hasRateLabels ? [`${chart.y} (log scale)`] : [], {
      frameAnchor: 'top-left',
      dx: -left,
      dy: -22,
    }),
  ];
  return {
    points: all,
    options: {
      height,
      marginLeft: left,
      marginRight: width - right,
      marginTop: top,
      marginBottom: height - bottom,
      x: { ...x, label: chart[figure], labelAnchor: 'center', labelOffset: 38, tickFormat: formatTick },
      y: { ...y, label: null },
      marks,
    },
  };
}

interface Axis {
  readonly type: 'log';
  readonly domain: readonly [number, number];
  readonly ticks: number[];
}

/** A logarithmic axis has no 0, so a rate of 0 is drawn at `floor`, clearly below all others. */
function rateAxisOf(points: Trade['lines'][number]['points']): Axis & { readonly floor: number } {
  // The interval of a count of 1 or 2 reaches almost to 0, and would take most of the axis.
  const rates = points
    .flatMap(({ y, interval }) => (interval ?? [y]).map((bound) => Math.max(bound, y / 3)))
    .filter((rate) => rate > 0);
  // Under a file of pauses, a rate of 0 has no bound that could give the axis a scale.
  if (rates.length === 0) rates.push(1, 10);
  const min = Math.min(...rates) / 1.25;
  const max = Math.max(...rates) * 1.25;
  const gap = (max / min) ** 0.05;
  const floor = min / gap ** 2;
  const ticks = logTicks([min, max], 9);
  return points.some(({ y }) => y === 0)
    ? { type: 'log', floor, domain: [floor / gap ** 1.5, max], ticks: [floor, ...ticks] }
    : { type: 'log', floor: min, domain: [min, max], ticks };
}

/** The scale is logarithmic, because the fast cases would otherwise crowd together. */
function latencyAxisOf(values: readonly number[]): Axis {
  if (values.length === 0) return { type: 'log', domain: [1, 10], ticks: [] };
  const min = Math.min(...values);
  const max = Math.max(...values);
  // The margin holds the labels, and keeps a small lead small.
  const margin = Math.max(1.3, (max / min) ** 0.16);
  const domain = [min / margin, max * margin] as const;
  return { type: 'log', domain, ticks: logTicks(domain, 5) };
}

function shareOf({ domain: [from, to] }: Axis, value: number): number {
  return Math.log(value / from) / Math.log(to / from);
}
