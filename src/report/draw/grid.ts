/** Draws a heat map. Each row has its name above it, so that long names fit on a phone. */
import * as Plot from '../../base/libraries/plot.cjs';
import type { Chart } from '../blocks.js';
import type { Plan } from './plan.js';
import { extraLabelHeight, wrapLabel } from './labels.js';

/** Heights in pixels: the axis above the rows, the name of a row, and its tiles. */
const headHeight = 40;
const minNameHeight = 24;
const tileHeight = 30;

const fills = {
  good: ['var(--good)', 0.18, 'no false election'],
  bad: ['var(--alert)', 0.6, 'some; a stronger colour means more'],
  failed: ['var(--alert)', 0.6, 'failed in another way'],
  unknown: ['var(--muted)', 0.12, 'not tested'],
} as const;

export function drawGrid(
  { x, columns, rows }: Extract<Chart, { readonly type: 'grid' }>,
  width: number,
): Plan {
  const nameHeight = minNameHeight + extraLabelHeight(rows, width);
  const rowHeight = nameHeight + tileHeight;
  const height = headHeight + rows.length * rowHeight;
  const most = Math.max(...rows.flatMap(({ tiles }) => tiles.map(({ value }) => value ?? 0)));
  const tiles = rows.flatMap((row, at) =>
    row.tiles.map((tile, column) => {
      const { value } = tile;
      const kind = kindOf(tile);
      // Rates differ by orders of magnitude, so the scale is logarithmic. The text stays readable on all of it.
      const strength = kind === 'bad' ? 0.35 + (0.65 * Math.log1p(value ?? 0)) / Math.log1p(most) : 1;
      const y = headHeight + at * rowHeight + nameHeight + tileHeight / 2;
      return { ...tile, kind, x: column + 0.5, y, fill: fills[kind][0], opacity: strength * fills[kind][1] };
    }),
  );
  const heads = columns.map((text, column) => ({ text, x: column + 0.5 }));
  const names = rows.map(({ label }, at) => ({
    label: wrapLabel(label, width),
    y: headHeight + at * rowHeight + nameHeight - 5,
  }));
  // A character is about 0.55 em wide.
  const longest = Math.max(...columns.map(({ length }) => length), ...tiles.map(({ text }) => text.length));
  const fontSize = Math.min(13, (width / columns.length - 4) / (0.55 * longest));
  const left = { frameAnchor: 'left', textAnchor: 'start' } as const;
  return {
    legend: Object.entries(fills)
      .filter(([kind]) => tiles.some((tile) => tile.kind === kind))
      .map(([, [fill, opacity, label]]) => ({
        label,
        swatch: `<rect width="28" height="12" style="fill:${fill};fill-opacity:${opacity}"/>`,
      })),
    points: tiles.map((tile) => ({ x: tile.x, y: tile.y, text: tile.about, election: tile.election })),
    options: {
      height,
      marginTop: 0,
      marginRight: 0,
      marginBottom: 0,
      marginLeft: 0,
      x: { axis: null, domain: [0, columns.length] },
      y: { axis: null, domain: [height, 0] },
      opacity: { type: 'identity' },
      marks: [
        Plot.text([x], { frameAnchor: 'top', dy: 4, fill: 'var(--muted)' }),
        Plot.text(heads, { x: 'x', y: headHeight - 8, text: 'text', fontWeight: 600, fontSize }),
        Plot.text(names, {
          ...left,
          y: 'y',
          text: 'label',
          fontWeight: 600,
          lineAnchor: 'bottom',
        }),
        Plot.rect(tiles, {
          x1: (tile: { x: number }) => tile.x - 0.5,
          x2: (tile: { x: number }) => tile.x + 0.5,
          y1: (tile: { y: number }) => tile.y - tileHeight / 2,
          y2: (tile: { y: number }) => tile.y + tileHeight / 2,
          inset: 1,
          fill: 'fill',
          fillOpacity: 'opacity',
        }),
        Plot.text(tiles, { x: 'x', y: 'y', text: 'text', fill: 'var(--ink)', fontSize }),
      ],
    },
  };
}

function kindOf({ value, isFailed }: { value: number | null; isFailed?: boolean }): keyof typeof fills {
  if (value === null) return isFailed === true ? 'failed' : 'unknown';
  return value === 0 ? 'good' : 'bad';
}
