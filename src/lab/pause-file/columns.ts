/** Chooses the columns of the starts and the lengths, by what the header and the values state. */
import { namesEnd, namesLength, namesStart, parseName, type ColumnName } from './column-name.js';
import { forEachRow, type Layout } from './rows.js';
import { headerAdvice, quoted, UnreadablePauses } from './unreadable.js';
import { isDate, parseAmount } from './values.js';

type Column = ColumnName & { readonly index: number };
/** What a column holds, by its first value. `amounts` are numbers with a unit. */
type Content = 'dates' | 'numbers' | 'amounts' | 'rowNumbers' | 'text';

/** Where a row has its values. `unit` gives the unit of each length, and `otherUnit` that of something else. */
export type Columns = Record<'start' | 'length', Column> &
  Partial<Record<'unit' | 'otherUnit', Column | undefined>>;

/** @throws {UnreadablePauses} */
export function chooseColumns(layout: Layout): Columns {
  const columns = layout.names.map((text, index) => ({ ...parseName(text), index }));
  const [first, second] = columns.filter(({ index }) => layout.positions?.includes(index));
  if (first !== undefined && second !== undefined) return { start: first, length: second };
  // Most headers name both columns, which saves a pass over the rows.
  let contents: readonly Content[] | undefined;
  const contentOf = ({ index }: Column) => (contents ??= survey(layout, columns))[index];
  const holdsNumbers = (column: Column) => ['numbers', 'amounts'].includes(contentOf(column) ?? '');
  const start = findStart();
  const length = findLength(columns.filter((column) => column !== start));
  const units = columns.filter(({ stem }) => /\bunits?$/u.test(stem));
  const unit = units.find(({ stem }) => ['unit', 'units', `${length.stem} unit`].includes(stem));
  const hasUnit = length.stem === 'duration' || length.unitMs !== undefined || unit !== undefined;
  let lack = 'states no unit of time at its end';
  if (length.text.includes('\uFFFD')) lack = 'is not UTF-8, so save the file as UTF-8';
  if (!hasUnit && contentOf(length) !== 'amounts') refuse(`${quoted(length.text)} ${lack}`);
  return { start, length, unit, otherUnit: units.find((column) => column !== unit) };

  function findStart(): Column {
    const [named, ...rivals] = columns.filter(namesStart);
    // Beside dates, a column such as `time_ms` may have the lengths, unless another column is named for them.
    const isClear = named?.stem !== 'time' || columns.some(namesLength);
    if (named !== undefined && rivals.length === 0 && isClear) return named;
    const dated = columns.filter((column) => contentOf(column) === 'dates' && !namesEnd(column));
    if (dated.length > 1 || (dated.length === 0 && rivals.length > 0))
      refuse('several columns could be the start');
    return (
      dated[0] ?? named ?? refuse('no column is called start, time, timestamp, ts or uptime, or holds dates')
    );
  }

  function findLength(others: readonly Column[]): Column {
    let found = others.filter(namesLength);
    // The values or a column `unit` may give `pause` its unit.
    if (found.length === 0)
      found = others.filter((column) => column.stem === 'pause' && holdsNumbers(column));
    if (found.length === 0) found = others.filter(holdsNumbers);
    if (found.length > 1) refuse('several columns could be the length');
    const only = found[0] ?? refuse('no column holds lengths');
    if (namesEnd(only)) refuse(`${quoted(only.text)} is the end of a pause, not its length`);
    return only;
  }

  function refuse(cause: string): never {
    const listed = layout.names.slice(0, 12).map(quoted);
    if (listed.length < layout.names.length) listed.push('…');
    throw new UnreadablePauses(`the columns are ${listed.join(', ')}, and ${cause}; ${headerAdvice}`);
  }
}

/** Row numbers count up from 0 or 1. Under a name such as `id` they may have any order, as after sorting. */
function survey(layout: Layout, columns: readonly Column[]): Content[] {
  const contents = columns.map((): Content => 'text');
  const counters = new Set(columns.filter(({ unitMs }) => unitMs === undefined));
  let firstRow: readonly string[] | undefined;
  let rowCount = 0;
  forEachRow(layout, (fields) => {
    firstRow ??= fields;
    for (const column of counters) {
      const text = fields[column.index] ?? '';
      const isNext = Number(text) === rowCount + Number(firstRow[column.index] !== '0');
      const isId = /^(?:#?|id|index|row)$/u.test(column.stem);
      if (!/^\d+$/u.test(text) || !(isNext || isId)) counters.delete(column);
    }
    for (const [index, text] of fields.entries()) {
      if (contents[index] !== 'text') continue;
      const amount = parseAmount(text);
      if (amount !== null) contents[index] = amount.unitMs === undefined ? 'numbers' : 'amounts';
      else if (isDate(text)) contents[index] = 'dates';
    }
    rowCount += 1;
  });
  for (const { index } of counters) contents[index] = 'rowNumbers';
  return contents;
}
