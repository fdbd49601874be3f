/** Draws charts with one labelled row per item: stacked bars and ranges. */
import * as Plot from '../../base/libraries/plot.cjs';
import type { Chart } from '../blocks.js';
import { scaleOf } from './scale.js';
import { digits, phaseName } from '../words.js';
import { styleOf } from './palette.js';
import type { Plan } from './plan.js';
import { extraLabelHeight, wrapLabel } from './labels.js';

/** The minimum width, in pixels, at which a bar segment shows its letter. */
const letterWidth = 14;

/** The room for the total at the end of a bar, in pixels. */
const totalWidth = 44;

/** The share of the width that the whole bars get if a second panel enlarges their ends. */
const wholeShare = 0.48;

type Bars = Extract<Chart, { readonly type: 'bars' }>;

export function drawBars(chart: Bars, width: number): Plan {
  const { bars, enlarged, x } = chart;
  const whole = stackedBars(chart, width);
  const labels = rowLabels(
    bars.map(({ label }, row) => ({ label, y: row + 0.7 })),
    width,
  );
  const options = { ...whole.options, marks: [whole.options.marks, labels] };
  if (enlarged === undefined) return { ...whole, options };
  const ends = stackedBars(
    { ...chart, bars: bars.map((bar) => ({ ...bar, sizes: bar.sizes.with(0, 0) })) },
    width,
  );
  const axis = { ticks: width < 500 ? 2 : 3, labelAnchor: 'center' } as const;
  const split = Math.round(wholeShare * width);
  return {
    ...whole,
    options: {
      ...options,
      marginRight: width - split + totalWidth,
      x: { ...options.x, ...axis, label: `total, ${x}` },
    },
    otherPanels: [
      {
        points: ends.points,
        options: {
          ...ends.options,
          marginLeft: split,
          x: { ...ends.options.x, ...axis, label: `${enlarged}, ${x}` },
        },
      },
    ],
  };
}

function stackedBars({ parts, bars, x }: Bars, width: number): Plan {
  const rows = bars.map((bar, row) => ({
    ...bar,
    y: row + 0.7,
    total: bar.sizes.reduce((sum, size) => sum + size, 0),
  }));
  const most = Math.max(...rows.map(({ total }) => total), 1e-3);
  const segments = rows.flatMap(({ sizes, label, election, fault = election?.fault ?? null, y }) => {
    let to = 0;
    return parts.map((part, at) => {
      const from = to;
      const size = sizes[at] ?? 0;
      const { fill, letter } = styleOf(part);
      to += size;
      const shown = (size / most) * (width - 52) < letterWidth ? '' : letter;
      const words = part === 'detect' ? phaseName(part, fault) : styleOf(part).words;
      const text = `${label}: ${words}, ${digits(size)} ${x}`;
      const box = { from, to, x: (from + to) / 2, y, y1: y - 0.2, y2: y + 0.2 };
      return { ...box, part, words, size, fill, letter: shown, text, election };
    });
  });
  const drawn = segments.filter(({ size }) => size > 0);
  return {
    legend: parts.flatMap((part) => {
      const names = new Set(drawn.filter((segment) => segment.part === part).map(({ words }) => words));
      return names.size === 0 ? [] : { label: [...names].join(' or '), swatch: styleOf(part).swatch };
    }),
    points: drawn,
    options: {
      ...rowOptions(bars, width),
      marginRight: totalWidth,
      x: {
        domain: [0, most],
        label: x,
        ...(rows.every(({ total }) => Number.isInteger(total)) ? { ticks: Math.min(6, most) } : {}),
      },
      marks: [
        Plot.rect(drawn, {
          x1: 'from',
          x2: 'to',
          y1: 'y1',
          y2: 'y2',
          fill: 'fill',
          stroke: 'var(--ink)',
          strokeWidth: 0.6,
        }),
        Plot.text(drawn, { x: 'x', y: 'y', text: 'letter', fill: 'var(--paper)', fontWeight: 700 }),
        Plot.text(rows, {
          x: 'total',
          y: 'y',
          text: ({ total }: { readonly total: number }) => digits(total),
          textAnchor: 'start',
          dx: 6,
        }),
      ],
    },
  };
}

export function drawRanges(
  { rows, x, tail }: Extract<Chart, { readonly type: 'ranges' }>,
  width: number,
): Plan {
  const drawn = rows.map(({ label, summary, expected }, row) => {
    const expectedWords = expected === undefined ? '' : `, expected mean ${digits(expected)}`;
    const { min, p50, max } = summary;
    const tailWords = tail === null ? '' : `, ${tail} ${digits(summary[tail])}`;
    const text = `${label}: p50 ${digits(p50)}${tailWords}, max ${digits(max)}${expectedWords} ${x}`;
    return {
      label,
      min,
      p50,
      barEnd: tail === null ? undefined : summary[tail],
      max,
      expected,
      text,
      x: p50,
      y: row + 0.7,
      y1: row + 0.55,
      y2: row + 0.85,
    };
  });
  const hasExpected = rows.some(({ expected }) => expected !== undefined);
  const line = { y: 'y', stroke: 'var(--muted)' };
  const upright = { y1: 'y1', y2: 'y2' };
  return {
    legend: [
      {
        label: 'min to max',
        swatch: swatchOf('M2 6H26M2 2V10M26 2V10', 'stroke:var(--muted);stroke-width:1.6'),
      },
      tail === null
        ? { label: 'p50', swatch: '<circle cx="14" cy="6" r="5" style="fill:var(--muted)"/>' }
        : {
            label: `p50 to ${tail}`,
            swatch: swatchOf('M6 2V10M6 6H26', 'stroke:var(--muted);stroke-width:5'),
          },
      ...(hasExpected
        ? [{ label: 'expected mean', swatch: swatchOf('M14-1V13', 'stroke:var(--ink);stroke-width:3') }]
        : []),
    ],
    points: drawn,
    options: {
      ...rowOptions(rows, width),
      x: {
        ...scaleOf(drawn.flatMap(({ min, p50, max, expected = p50 }) => [min, p50, max, expected])),
        label: x,
      },
      marks: [
        Plot.ruleY(drawn, { x1: 'min', x2: 'max', strokeWidth: 1.6, ...line }),
        ...['min', 'max'].map((end) =>
          Plot.ruleX(drawn, { x: end, ...upright, stroke: 'var(--muted)', strokeWidth: 1.6 }),
        ),
        Plot.ruleX(drawn, { x: 'expected', ...upright, stroke: 'var(--ink)', strokeWidth: 3 }),
        Plot.ruleY(drawn, { x1: 'p50', x2: 'barEnd', strokeWidth: 5, ...line }),
        Plot.dot(drawn, { x: 'p50', y: 'y', r: 5, fill: 'var(--muted)', stroke: 'var(--paper)' }),
        rowLabels(drawn, width),
      ],
    },
  };
}

function swatchOf(path: string, style: string): string {
  return `<path d="${path}" style="fill:none;${style}"/>`;
}

function rowOptions(rows: readonly { readonly label: string }[], width: number): Plot.PlotOptions {
  // A label has the upper half of its row.
  const rowHeight = 40 + 2 * extraLabelHeight(rows, width);
  return { height: 66 + rowHeight * rows.length, marginLeft: 8, y: { domain: [rows.length, 0], axis: null } };
}

/** Draws each label above its row. */
function rowLabels(
  rows: readonly { readonly label: string; readonly y: number }[],
  width: number,
): Plot.Text {
  return Plot.text(rows, {
    frameAnchor: 'left',
    y: ({ y }: { readonly y: number }) => y - 0.2,
    dy: -5,
    lineAnchor: 'bottom',
    text: ({ label }: { readonly label: string }) => wrapLabel(label, width),
    fill: 'var(--ink)',
    textAnchor: 'start',
    stroke: 'var(--paper)',
    strokeWidth: 4,
  });
}
