/** Draws a figure against a swept parameter: one line for each variant, with a band above it for the tail. */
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

export function drawTrend({ lines, x, y }: Extract<Chart, { readonly type: 'trend' }>, width: number): Plan {
  const all = lines.flatMap(({ points }) => points);
  const xs = [...new Set(all.map((point) => point.x))].toSorted((a, b) => a - b);
  const ys = all.flatMap((point) => [point.y, point.high]).filter(Number.isFinite);
  const [xType, yType] = [scaleTypeOf(xs), scaleTypeOf(ys)];
  const [bottom, top] = [yType === 'log' ? Math.min(...ys) / 1.2 : 0, 1.08 * Math.max(...ys)];
  const styled = lines.map((line, at) => {
    const [symbol, path] = shapes[at % shapes.length] ?? shapes[0];
    return { ...line, symbol, path, colour: seriesColour(at) };
  });
  return {
    legend: styled
      .filter(({ label }) => label !== '')
      .map(({ label, path, colour }) => ({
        label,
        swatch: `<path d="M0 6H28" style="stroke:${colour};stroke-width:2.2"/><path d="${path}" style="fill:${colour}"/>`,
      })),
    points: all.map((point) => ({ x: point.x, y: Math.min(point.y, top), text: point.text })),
    options: {
      x: {
        type: xType,
        label: x,
        inset: 12,
        ticks: spacedTicks(xs, xType, width < 500 ? 7 : 14),
        tickFormat: formatTick,
      },
      y: {
        type: yType,
        label: yType === 'log' ? `${y} (log scale)` : y,
        domain: [bottom, top],
        ...(yType === 'log' ? { ticks: logTicks([bottom, top], 8) } : {}),
        tickFormat: top < 10_000 ? '~f' : '~s',
      },
      marks: [
        ...styled.map(({ points, colour }) =>
          Plot.areaY(points, {
            x: 'x',
            y1: (point) => Math.min(point.y, top),
            y2: (point) => Math.min(point.high, top),
            fill: colour,
            fillOpacity: 0.14,
          }),
        ),
        // Plot leaves a gap at an infinite value.
        ...styled.flatMap(({ points, colour, symbol }) => [
          Plot.line(points, { x: 'x', y: 'y', stroke: colour, strokeWidth: 2.2 }),
          Plot.dot(points, { x: 'x', y: 'y', fill: colour, symbol, r: 4 }),
        ]),
        Plot.text(
          all.filter(({ high }) => high === Infinity),
          { x: 'x', y: () => top, text: () => '∞', dy: 8, fontSize: 16 },
        ),
      ],
    },
  };
}

function scaleTypeOf(values: readonly number[]): 'linear' | 'log' {
  const min = Math.min(...values);
  return min > 0 && Math.max(...values) > maxLinearSpread * min ? 'log' : 'linear';
}
