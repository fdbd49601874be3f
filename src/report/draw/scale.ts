/** Draws charts with text characters for the terminal. */
import type { Chart, Line } from '../blocks.js';
import { wrap } from '../render/wrap.js';

/** The height of a line chart, in text rows. */
const height = 11;

/** Chooses the axis scale. It is logarithmic if a long tail would squeeze most values together. */
export function scaleOf(values: readonly number[]): {
  readonly type: 'linear' | 'log';
  readonly domain: readonly [from: number, to: number];
} {
  const sorted = values.toSorted((a, b) => a - b);
  const [min = 0, max = 1] = [sorted[0], sorted.at(-1)];
  const middle = sorted[Math.floor(sorted.length / 2)] ?? max;
  const positive = sorted.find((value) => value > 0) ?? 1;
  if (max - min > 12 * (middle - min) && min >= 0) return { type: 'log', domain: [positive, max] };
  const margin = Math.max((max > min ? max - min : max) * 0.04, 1e-3);
  return { type: 'linear', domain: [Math.max(0, min - margin), max + margin] };
}

/**
 * Returns the character that draws a curve: a letter if there are several measured series, otherwise a symbol
 * for the curve's origin.
 */
export function signOf(line: Line, lines: readonly Line[]): string {
  if (line.origin !== 'measured') return line.origin === 'computed' ? '·' : '+';
  const isAlone = lines.every(({ origin, series }) => origin !== 'measured' || series === line.series);
  return isAlone ? '●' : String.fromCharCode(65 + line.series);
}

/** Draws a line chart. Where curves overlap, the first one is on top. */
export function plotLines(chart: Extract<Chart, { readonly type: 'lines' }>, columns: number): string[] {
  const { lines, x, y } = chart;
  const width = Math.min(columns, 100) - 7;
  const { type, domain } = scaleOf(lines.flatMap(({ points }) => points.map(([at]) => at)));
  const [from, to] = domain;
  const xAt = (column: number): number => {
    const part = column / (width - 1);
    return type === 'log' ? from * (to / from) ** part : from + (to - from) * part;
  };
  const top = Math.max(...lines.flatMap(({ points }) => points.map(([, value]) => value)));
  const rows = Array.from({ length: height }, () => Array.from({ length: width }, () => ' '));
  for (const line of lines.toReversed()) {
    const sign = signOf(line, lines);
    let before: number | null = null;
    for (let column = 0; column < width; column += 1) {
      const value = line.points.findLast(([at]) => at <= xAt(column))?.[1] ?? 0;
      const row = height - 1 - Math.round((value / top) * (height - 1));
      // On a steep segment, fill the column down to the previous point so that the curve has no gap.
      const end = before === null ? row : Math.max(row, before - 1);
      for (let at = row; at <= end; at += 1) rows[at]?.splice(column, 1, sign);
      before = row;
    }
  }
  const label = (row: number): string =>
    row % 5 === 0 ? String(Math.round(top * (1 - row / (height - 1)))).padStart(5) : '     ';
  return [
    ...legendOf(
      [y, ...lines.flatMap((line) => (line.label === '' ? [] : `${signOf(line, lines)} ${line.label}`))],
      columns,
    ),
    ...rows.map((row, at) => `${label(at)} │${row.join('').trimEnd()}`),
    `      └${'─'.repeat(width)}`,
    `       ${ticks(
      [0, 0.25, 0.5, 0.75, 1].map((part) => xAt(part * (width - 1))),
      width,
    )}`,
    `       ${x}${type === 'log' ? ' (log scale)' : ''}`,
  ];
}

/** Joins legend items into rows that fit the terminal width. */
function legendOf(items: readonly string[], columns: number): string[] {
  const rows: string[] = [];
  for (const item of items) {
    const last = rows.at(-1);
    if (last === undefined || last.length + 3 + item.length > columns) rows.push(...wrap(item, columns));
    else rows[rows.length - 1] = `${last}   ${item}`;
  }
  return rows;
}

/** Draws each row as a line from min to max, thicker from p50 to p90. */
export function plotRanges(
  { rows, x }: Extract<Chart, { readonly type: 'ranges' }>,
  columns: number,
): string[] {
  const names = Math.min(Math.floor(0.6 * columns), Math.max(...rows.map(({ label }) => label.length)));
  const width = Math.min(columns, 100) - names - 2;
  const { type, domain } = scaleOf(rows.flatMap(({ summary: { min, p50, max } }) => [min, p50, max]));
  const along = (value: number): number => (type === 'log' ? Math.log(Math.max(value, domain[0])) : value);
  const columnOf = (value: number): number =>
    Math.round(((along(value) - along(domain[0])) / (along(domain[1]) - along(domain[0]))) * (width - 1));
  const drawn = rows.flatMap(({ label, summary: { min, p50, p90, max } }) => {
    const cells = Array.from({ length: width }, (_, at) => {
      if (at === columnOf(p50)) return '●';
      if (at > columnOf(p50) && at <= columnOf(p90)) return '━';
      if (at >= columnOf(min) && at <= columnOf(max)) return '─';
      return ' ';
    });
    const [first = '', ...others] = wrap(label, Math.max(1, names));
    return [`${first.padEnd(names)}  ${cells.join('').trimEnd()}`, ...others];
  });
  const middle = type === 'log' ? Math.sqrt(domain[0] * domain[1]) : (domain[0] + domain[1]) / 2;
  const indent = ' '.repeat(names + 2);
  const note = '● p50  ━ p50 to p90  ─ min to max';
  return [
    note,
    ...drawn,
    `${indent}${ticks([domain[0], middle, domain[1]], width)}`,
    `${indent}${x}${type === 'log' ? ' (log scale)' : ''}`,
  ];
}

/** Returns the row of evenly spaced tick labels below an axis. */
function ticks(values: readonly number[], width: number): string {
  let text = '';
  for (const [at, value] of values.entries()) {
    const digits = value >= 100 ? value.toFixed(0) : String(Number(value.toPrecision(2)));
    const place = Math.round((at / (values.length - 1)) * (width - digits.length));
    text = text.padEnd(Math.max(place, text === '' ? 0 : text.length + 1)) + digits;
  }
  return text;
}
