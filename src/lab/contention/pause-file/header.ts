/** Chooses the columns of a table of pauses, and their units, by the names in its header. */
import { columnNameOf, type ColumnName, type Role } from './column-name.js';
import { isValue } from './fields.js';
import { quoted, UnreadablePauses } from './unreadable.js';
import { parseTimestamp, unitMsOf } from './values.js';

/** One of the two columns that a table of pauses needs. */
export interface Column {
  readonly index: number;
  /** The unit that the header names, in ms. */
  readonly unitMs?: number | undefined;
  /** The refusal of a number that has no unit of its own. Timestamps and values such as `80ms` need no header. */
  readonly unitError?: UnreadablePauses | undefined;
}

/** The columns with the start and the length of each pause. */
export interface Columns {
  readonly start: Column;
  readonly length: Column;
  /** The position of a column that gives the unit of each length. */
  readonly unitIndex?: number | undefined;
}

interface Candidate extends ColumnName {
  readonly index: number;
  /** The field of this column in the first row. */
  readonly sample: string;
}

/** The unit of a number in each column, unless the file names another. */
export const defaultUnitsMs: Readonly<Record<Role, number>> = { start: 1000, length: 1 };

const exampleNames = { start: 'start_s', length: 'duration_ms' };
const pausePattern = /\b(?:paused?|stall|stalled|stw|freeze)\b/u;
const unitWordPattern = /^(?:units?|uom|einheit|unité)$/u;

/** Whether these fields name both when a pause began and how long it lasted. */
export function namesBothColumns(fields: readonly string[]): boolean {
  if (fields.length < 2) return false;
  const roles = new Set(fields.map((field) => columnNameOf(field).role));
  return roles.has('start') && roles.has('length');
}

/**
 * Returns the columns of a header that names both or has only two. Two unknown names stand for start and length.
 * @param offset Where the header begins in the file.
 * @throws {UnreadablePauses}
 */
export function columnsOf(header: readonly string[], firstRow: readonly string[], offset: number): Columns {
  const named = namedColumnsOf(header, firstRow);
  const unitColumns = named.length > 2 ? named.filter(givesUnits) : [];
  const candidates = named.filter((candidate) => !unitColumns.includes(candidate));
  const namedStart = bestFor('start', candidates, offset);
  const namedLength = bestFor('length', candidates, offset);
  const others = candidates.filter((candidate) => candidate !== namedStart && candidate !== namedLength);
  const startCandidate = namedStart ?? others.shift();
  const lengthCandidate = namedLength ?? others.shift();
  const start = columnOf('start', startCandidate, offset);
  const length = columnOf('length', lengthCandidate, offset);

  const startUnits = unitColumns.find((column) => givesUnitsOf(column, namedStart));
  const otherUnitColumns = unitColumns.filter((column) => column !== startUnits);
  let lengthUnits = unitColumns.find((column) => givesUnitsOf(column, namedLength));
  lengthUnits ??= otherUnitColumns.find((column) => column.words.length === 1);
  if (length.unitMs === undefined) lengthUnits ??= otherUnitColumns.find(isAboutTime);
  const unitIndex = lengthUnits?.index;

  const startUnitMs = start.unitMs ?? defaultUnitsMs.start;
  if (startUnits === undefined || unitMsOf(startUnits.sample) === startUnitMs)
    return { start, length, unitIndex };
  const cause = `${quoted(startUnits.text)} cannot give the unit of the starts; name it in a header such as start_ms`;
  const unitError = new UnreadablePauses(cause, offset);
  return { start: { ...start, unitError }, length, unitIndex };
}

function namedColumnsOf(header: readonly string[], firstRow: readonly string[]): Candidate[] {
  const columns: Candidate[] = [];
  for (const [index, text] of header.entries()) {
    if (text === '') continue;
    const sample = firstRow[index] ?? '';
    columns.push({ ...columnNameOf(text), index, sample });
  }
  return columns;
}

function givesUnits({ text, words, sample }: Candidate): boolean {
  if (/^units?$/iu.test(text)) return true;
  return unitWordPattern.test(words.at(-1) ?? '') && unitMsOf(sample) !== undefined;
}

/** Whether a column such as `duration_unit` is named after another. */
function givesUnitsOf(unitColumn: Candidate, column: Candidate | undefined): boolean {
  return unitSubjectOf(unitColumn) === column?.words.join(' ');
}

function isAboutTime(unitColumn: Candidate): boolean {
  return columnNameOf(unitSubjectOf(unitColumn)).isPlain;
}

/** Returns the `duration` of `duration_unit`. */
function unitSubjectOf(unitColumn: Candidate): string {
  return unitColumn.words.slice(0, -1).join(' ');
}

function bestFor(role: Role, candidates: readonly Candidate[], offset: number): Candidate | undefined {
  const suitable = candidates.filter((candidate) => candidate.role === role);
  const [best] = suitable.toSorted((a, b) => a.rank - b.rank);
  if (best === undefined || best.fault === 'notTime') return best;
  const rival = candidates.find((other) => other !== best && isAsPlausible(other, best));
  if (rival === undefined) return best;
  const exactName = role === 'start' ? 'start' : 'duration';
  const fix = best.isExact ? 'rename one' : `name the right one "${exactName}"`;
  throw new UnreadablePauses(
    `both ${quoted(best.text)} and ${quoted(rival.text)} could be the ${role} of a pause; ${fix}`,
    offset,
  );
}

/** A better rank does not settle the choice if the best name may be about something else than a pause. */
function isAsPlausible(other: Candidate, best: Candidate): boolean {
  if (other.role === best.role && other.rank === best.rank) return true;
  if (best.isExact || other.fault === 'notTime') return false;
  if (other.sample !== '' && !isValue(other.sample)) return false;
  return best.role === 'start' ? rivalsStart(other, best) : rivalsLength(other, best);
}

/** Nothing shows that `Widgets at start` is a time, so it does not beat `time`. */
function rivalsStart(other: Candidate, best: Candidate): boolean {
  if (best.isPlain || best.unitMs !== undefined || parseTimestamp(best.sample) !== null) return false;
  if (best.words.some((word) => /time|^ts$/u.test(word))) return false;
  return other.role === 'start' && (other.isPlain || parseTimestamp(other.sample) !== null);
}

function rivalsLength(other: Candidate, best: Candidate): boolean {
  const bestPhrase = best.words.join(' ');
  const otherPhrase = other.words.join(' ');
  const otherNamesPause = pausePattern.test(otherPhrase);
  if (other.role === undefined) return !best.isPlain && otherNamesPause && other.unitMs !== undefined;
  // The time that has elapsed is usually that of the whole recording.
  if (other.role !== 'length' || otherPhrase === 'elapsed') return false;
  // A bare `length` often counts bytes.
  if (/^len(?:gth)?$/u.test(bestPhrase)) return best.unitMs === undefined;
  if (!best.isPlain) return other.isPlain || otherNamesPause || !pausePattern.test(bestPhrase);
  // A collection may run concurrently, so `gc_duration` does not beat `pause`.
  return best.words.includes('gc') && !pausePattern.test(bestPhrase) && other.isPlain && otherNamesPause;
}

function columnOf(role: Role, candidate: Candidate | undefined, offset: number): Column {
  if (candidate === undefined || candidate.role === 'end')
    throw new UnreadablePauses(
      'the header names the end of a pause, but the columns must be its start and its length',
      offset,
    );
  const { index, unitMs, fault, text } = candidate;
  // Starts may have an origin, as in `Time (epoch)`, may be in hours, and may identify their rows.
  const suitsStart = fault === 'unknownBrackets' || fault === 'strayLetter' || text.toLowerCase() === 'id';
  if (fault === undefined || (role === 'start' && suitsStart)) return { index, unitMs };
  const cause = `${quoted(text)} has no known unit of time; give the column of ${role}s a name with its unit, such as ${exampleNames[role]}`;
  return { index, unitError: new UnreadablePauses(cause, offset) };
}
