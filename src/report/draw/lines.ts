/** Draws line charts with several curves on the same axes. */
import * as Plot from '../../base/libraries/plot.cjs';
import type { Chart, Line } from '../blocks.js';
import { scaleOf } from './scale.js';
import { digits } from '../words.js';
import { dashes, seriesColour } from './palette.js';
import type { Plan } from './plan.js';

export function drawLines({ lines, x, y }: Extract<Chart, { readonly type: 'lines' }>): Plan {
  // Label each curve with a letter, at staggered heights, so that curves can be told apart without colour. A
  // single curve needs no letter.
  const signs = lines.flatMap((line, at) => {
    const sign = signOf(line, lines);
    const place = line.points[Math.floor(line.points.length * (0.25 + (0.5 * at) / lines.length))];
    return sign !== null && place !== undefined
      ? [{ sign, x: place[0], y: place[1], colour: colourOf(line) }]
      : [];
  });
  return {
    legend: lines
      .filter(({ label }) => label !== '')
      .map((line) => {
        const sign = signOf(line, lines);
        const letter =
          sign !== null
            ? `<text x="14" y="10" text-anchor="middle" style="font-size:12px;font-weight:700;fill:${colourOf(line)};stroke:var(--paper);stroke-width:5;paint-order:stroke">${sign}</text>`
            : '';
        return {
          label: line.label,
          swatch: `<path d="M0 6H28" style="stroke:${colourOf(line)};stroke-width:2.2;stroke-dasharray:${dashes[line.origin]}"/>${letter}`,
        };
      }),
    points: lines.flatMap(({ label, points, elections, origin }) =>
      origin === 'computed'
        ? []
        : points.map(([at, value], i) => ({
            x: at,
            y: value,
            text: `${label === '' ? '' : `${label}: `}${digits(value)} ${y} at ${digits(at)} ${x}`,
            election: elections?.[i],
          })),
    ),
    options: {
      x: { ...scaleOf(lines.flatMap(({ points }) => points.map(([at]) => at))), label: x },
      y: { label: y, zero: true },
      marks: [
        Plot.ruleY([0], { stroke: 'var(--muted)' }),
        // A wide band keeps a curve visible if a later one is drawn over it.
        ...coveredLines(lines).map((line) =>
          Plot.line(line.points, {
            x: '0',
            y: '1',
            curve: 'step-after',
            clip: true,
            stroke: colourOf(line),
            strokeWidth: 8,
            strokeOpacity: 0.45,
          }),
        ),
        ...lines.map(({ points, origin, isSparse, ...line }) =>
          Plot.line(points, {
            x: '0',
            y: '1',
            curve: origin === 'computed' || isSparse ? 'linear' : 'step-after',
            clip: true,
            stroke: colourOf(line),
            strokeWidth: origin === 'published' ? 3 : 2.2,
            strokeDasharray: dashes[origin],
          }),
        ),
        Plot.text(signs, {
          x: 'x',
          y: 'y',
          text: 'sign',
          fill: 'colour',
          stroke: 'var(--paper)',
          strokeWidth: 5,
          fontSize: 13,
          fontWeight: 700,
        }),
      ],
    },
  };
}

/** Two curves coincide if nine tenths of their points are closer than this share of the largest x and y. */
const coincidingShare = 0.004;

/** Returns the measured curves that coincide with a later one, as those of similar rules do with one seed. */
function coveredLines(lines: readonly Line[]): Line[] {
  const measured = lines.filter(({ origin }) => origin === 'measured');
  const all = measured.flatMap(({ points }) => points);
  const [nearX = 0, nearY = 0] = ([0, 1] as const).map(
    (axis) => coincidingShare * Math.max(...all.map((point) => point[axis])),
  );
  const coincide = (a: Line, b: Line): boolean =>
    a.points.filter(([x, y]) =>
      b.points.some(([bx, by]) => Math.abs(bx - x) < nearX && Math.abs(by - y) < nearY),
    ).length >
    0.9 * a.points.length;
  return measured.filter((line, at) => measured.slice(at + 1).some((later) => coincide(line, later)));
}

/** Returns the letter of a measured curve, or null if no other series was measured. */
function signOf(line: Line, lines: readonly Line[]): string | null {
  const isAlone = lines.every(({ origin, series }) => origin !== 'measured' || series === line.series);
  return line.origin !== 'measured' || isAlone ? null : String.fromCharCode(65 + line.series);
}

function colourOf({ series, colour = series }: Pick<Line, 'series' | 'colour'>): string {
  return seriesColour(colour);
}
