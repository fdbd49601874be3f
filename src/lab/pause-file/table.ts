/**
 * Reads a table of pauses, in which each row has the start of a pause and its length. The reader goes by what the file
 * states, because a guessed column or unit would give a confident wrong timeout. It refuses whatever leaves a doubt.
 */
import { chooseColumns } from './columns.js';
import { PauseList, type FileTime, type ListedPauses } from './listed-pauses.js';
import { forEachRow, type Layout } from './rows.js';
import { headerAdvice, quoted, refuse } from './unreadable.js';
import { isAmbiguous, parseAmount, parseTimestamp, unitMsOf, unitSymbolOf, type Amount } from './values.js';

const noStart =
  'is ambiguous or invalid; write a time such as 12.5s, or ISO 8601 such as 2027-04-03T10:15:00Z';
/** Even a Unix time stays below this, unless its unit is wrong by a factor of 1,000. */
const maxStartMs = 1e14;
const noLength = 'is not a time such as 80ms or 1.5s; correct or delete the row';

/** @throws {UnreadablePauses} */
export function readTable(layout: Layout): ListedPauses {
  const { start, length, unit } = chooseColumns(layout);
  const marks = decimalMarksOf(layout, [start.index, length.index]);
  const pauses = new PauseList();
  const lengthUnitsMs = new Set<number>();
  let clock: FileTime['clock'] | undefined;
  forEachRow(layout, (fields) => {
    const word = unit === undefined ? '' : (fields[unit.index] ?? '');
    pauses.add(startMsOf(fields[start.index] ?? ''), lengthMsOf(fields[length.index] ?? '', word));
  });
  const lengthUnit = lengthUnitsMs.size > 1 ? null : unitSymbolOf([...lengthUnitsMs][0] ?? 1);
  const source = { format: 'table', lengthColumn: length.text || null, lengthUnit } as const;
  return { pauses, source, fileTimeOf: (ms) => ({ ms, clock: clock ?? 'elapsed' }) };

  function startMsOf(field: string): number {
    const timestamp = parseTimestamp(field);
    const form = timestamp?.clock ?? 'elapsed';
    const ms = timestamp?.ms ?? elapsedMsOf(field);
    clock ??= form;
    // Two forms would have no common origin.
    return form === clock ? ms : refuse(`the start ${quoted(field)} has another form than the first start`);
  }

  function elapsedMsOf(field: string): number {
    const amount = parseAmount(field) ?? refuse(`the start ${quoted(field)} ${noStart}`);
    const ms = valueOf(amount) * (amount.unitMs ?? start.unitMs ?? refuseBare('start', field, start.text));
    return ms < maxStartMs ? ms : refuse(`the start ${quoted(field)} is too large for its unit`);
  }

  function lengthMsOf(field: string, word: string): number {
    const amount = parseAmount(field) ?? refuse(`the length ${quoted(field)} ${noLength}`);
    if (amount.value < 0) refuse(`the length ${quoted(field)} is negative`);
    const rowUnitMs = word === '' ? amount.unitMs : (unitMsOf(word) ?? NaN);
    if (word !== '' && rowUnitMs !== (amount.unitMs ?? rowUnitMs))
      refuse(`the length ${quoted(field)} cannot have the unit ${quoted(word)}`);
    const unitMs = rowUnitMs ?? length.unitMs ?? refuseBare('length', field, length.text);
    lengthUnitsMs.add(unitMs);
    return valueOf(amount) * unitMs;
  }

  /** Goes by the decimal mark of the other numbers. If they show none, only the usual one is accepted. */
  function valueOf(amount: Amount): number {
    const { digits, value, mark } = amount;
    if (mark === undefined || !isAmbiguous(amount)) return value;
    if (marks.size === 1) return marks.has(mark) ? value : 1000 * value;
    const usualMark = layout.delimiter === ';' ? ',' : '.';
    if (marks.size === 0 && mark === usualMark) return value;
    return refuse(
      `${quoted(digits)} is ambiguous; write ${digits.replace(mark, '')} or ${digits.replace(mark, usualMark)}0`,
    );
  }
}

function decimalMarksOf(layout: Layout, indexes: readonly number[]): Set<string> {
  const marks = new Set<string>();
  forEachRow(layout, (fields) => {
    for (const amount of indexes.map((index) => parseAmount(fields[index] ?? '')))
      if (amount?.mark !== undefined && !isAmbiguous(amount)) marks.add(amount.mark);
  });
  return marks;
}

function refuseBare(role: string, field: string, column: string): never {
  const where = column === '' ? '' : `, and the name ${quoted(column)} ends in none`;
  return refuse(`the ${role} ${quoted(field)} has no unit${where}; ${headerAdvice}`);
}
