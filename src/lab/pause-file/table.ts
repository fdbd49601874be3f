/**
 * Reads a table of pauses, in which each row has the start of a pause and its length. The reader goes by what the file
 * states, because a guessed column or unit would give a confident wrong timeout. It refuses whatever leaves a doubt.
 */
import { chooseColumns } from './columns.js';
import { findLayout } from './layout.js';
import type { FileTime, ListedPauses } from './listed-pauses.js';
import { forEachRow } from './rows.js';
import { headerAdvice, quoted, refuse } from './unreadable.js';
import { mentionsUnit, Numbers, parseAmount, parseTimestamp, unitMsOf, unitSymbolOf } from './values.js';

const maxRows = 1_000_000;
/** No Unix time in seconds is this large, but every one in milliseconds since 1974 is. */
const maxBareSeconds = 1e11;
const startAdvice = 'write seconds, or an ISO 8601 timestamp such as 2027-04-03T10:15:00Z';
const noLength = 'is not a time such as 80 or 1.5s; correct or delete the row';

/** Takes the whole text, with `\n` at the ends of its lines. @throws {UnreadablePauses} */
export function readTable(text: string): ListedPauses {
  const layout = findLayout(text);
  const { start, length, unit, otherUnit } = chooseColumns(layout);
  const found =
    layout.positions === null ? `the columns ${quoted(layout.names.join(', '))}` : 'the two columns';
  const ownIndexes = new Set([start.index, length.index, unit?.index]);
  const numbers = new Numbers();
  const startsMs: number[] = [];
  const lengthsMs: number[] = [];
  const lengthUnitsMs = new Set<number>();
  let clock: FileTime['clock'] | undefined;
  let hasBareNumbers = false;
  // Prose and the units in another column set no unit, but put the default units in doubt.
  let note = layout.unitNote ?? otherUnit?.text;

  forEachRow(layout, (fields, comment) => {
    if (startsMs.length === maxRows)
      refuse('the file has over a million rows; leave out the shortest pauses');
    if (comment !== '' && mentionsUnit(comment)) note ??= comment;
    note ??= fields.find((field, at) => !ownIndexes.has(at) && unitMsOf(field) && mentionsUnit(field));
    addStart(fields[start.index] ?? '');
    addLength(fields[length.index] ?? '', unit === undefined ? '' : (fields[unit.index] ?? ''));
  });
  if (note !== undefined && hasBareNumbers)
    refuse(`${quoted(note.trim())} may give a unit to bare numbers in ${found}; ${headerAdvice}`);
  numbers.resolveMarks(layout.delimiter === ';' ? ',' : '.');
  const lengthUnit = lengthUnitsMs.size > 1 ? null : unitSymbolOf([...lengthUnitsMs][0] ?? 1);
  const source = { format: 'table', lengthColumn: length.text || null, lengthUnit } as const;
  return { startsMs, lengthsMs, source, fileTimeOf: (ms) => ({ ms, clock: clock ?? 'elapsed' }) };

  function addStart(field: string): void {
    const timestamp = parseTimestamp(field);
    const form = timestamp?.clock ?? 'elapsed';
    clock ??= form;
    if (timestamp === null) addElapsed(field);
    else startsMs.push(timestamp.ms);
    // Two forms would have no common origin.
    if (form !== clock) refuse(`the start ${quoted(field)} has another form than the first start`);
  }

  function addElapsed(field: string): void {
    const amount =
      parseAmount(field) ?? refuse(`the start ${quoted(field)} is ambiguous or invalid; ${startAdvice}`);
    const unitMs = amount.unitMs ?? start.unitMs;
    if (unitMs === undefined && amount.value > maxBareSeconds)
      refuse(
        `the start ${quoted(field)} in ${found} is too large for seconds; write a header such as start_ms,duration_ms`,
      );
    hasBareNumbers ||= unitMs === undefined;
    numbers.push(startsMs, amount, unitMs ?? 1000);
  }

  function addLength(field: string, word: string): void {
    const amount = parseAmount(field) ?? refuse(`the length ${quoted(field)} ${noLength}`);
    if (amount.value < 0) refuse(`the length ${quoted(field)} is negative`);
    const rowUnitMs = word === '' ? amount.unitMs : (unitMsOf(word) ?? NaN);
    if (word !== '' && rowUnitMs !== (amount.unitMs ?? rowUnitMs))
      refuse(`the length ${quoted(field)} cannot have the unit ${quoted(word)}`);
    const unitMs = rowUnitMs ?? length.unitMs;
    if (unitMs === undefined && length.stem !== 'duration' && layout.positions === null)
      refuse(`the length ${quoted(field)} has no unit in ${found}; ${headerAdvice}`);
    hasBareNumbers ||= unitMs === undefined;
    lengthUnitsMs.add(unitMs ?? 1);
    numbers.push(lengthsMs, amount, unitMs ?? 1);
  }
}
