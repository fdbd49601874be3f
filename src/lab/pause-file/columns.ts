/** Chooses the columns of the starts and the lengths, by what the header and the first row state. */
import { parseName, type ColumnName } from './column-name.js';
import type { Layout } from './rows.js';
import { headerAdvice, quoted, UnreadablePauses } from './unreadable.js';
import { isDate, parseAmount } from './values.js';

type Column = ColumnName & { readonly index: number };

/** Where a row has its values. `unit` gives the unit of each length. */
type Columns = Record<'start' | 'length', Column> & { readonly unit?: Column | undefined };

const rowNumberName = /^(?:#?|n[or]?|id|index|row)$/u;

/** @throws {UnreadablePauses} */
export function chooseColumns({ names, positions, firstRow }: Layout): Columns {
  const columns = names.map((text, index) => ({ ...parseName(text), index }));
  const [first, second] = columns.filter(({ index }) => positions?.includes(index));
  if (first !== undefined && second !== undefined) return { start: first, length: second };
  const start = findStart();
  const length = findLength(columns.filter((column) => column !== start));
  const unit = columns.find(({ stem }) => ['unit', 'units', `${length.stem} unit`].includes(stem));
  return { start, length, unit };

  function findStart(): Column {
    const [named, ...rivals] = columns.filter(({ role }) => role === 'start');
    // Beside dates, a column such as `time_ms` may have the lengths, unless another column is named for them.
    const isClear = named?.stem !== 'time' || columns.some(({ role }) => role === 'length');
    if (named !== undefined && rivals.length === 0 && isClear) return named;
    const dated = columns.filter(({ index, role }) => isDate(firstRow[index] ?? '') && role !== 'end');
    if (dated.length > 1 || (dated.length === 0 && rivals.length > 0))
      refuse('several columns could be the start');
    return dated[0] ?? named ?? refuse('none is called start, time, timestamp, ts or uptime, or holds dates');
  }

  function findLength(others: readonly Column[]): Column {
    let found = others.filter(({ role }) => role === 'length');
    // The values or a column `unit` may give `pause` its unit.
    if (found.length === 0) found = others.filter((column) => column.stem === 'pause' && mayBeLength(column));
    if (found.length === 0) found = others.filter(mayBeLength);
    if (found.length > 1) refuse('several columns could be the length');
    const only = found[0] ?? refuse('no column holds lengths');
    if (only.role === 'end') refuse(`${quoted(only.text)} is the end of a pause, not its length`);
    if (only.text.includes('\uFFFD')) refuse(`${quoted(only.text)} is not UTF-8, so save the file as UTF-8`);
    return only;
  }

  function mayBeLength({ index, stem, unitMs }: Column): boolean {
    return unitMs !== undefined || (parseAmount(firstRow[index] ?? '') !== null && !rowNumberName.test(stem));
  }

  function refuse(cause: string): never {
    const listed = names.slice(0, 12).map(quoted).join(', ') + (names.length > 12 ? ', …' : '');
    throw new UnreadablePauses(`the columns are ${listed}, and ${cause}; ${headerAdvice}`);
  }
}
