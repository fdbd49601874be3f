/** A file of pauses: what a simulation needs to replay it, and its description. No side effects. */
import { hourMs } from '../../base/options/units.js';
import { counted, inMs } from '../../base/text/format.js';
import type { PauseFile } from '../model/cell.js';

/** A file with its pauses, which are in order. They lie in shared memory, so a worker thread gets them without a copy. */
export interface ReadPauseFile extends PauseFile {
  /** When each pause begins. The mean rest comes first, so the last pause ends with the file, as with a period. */
  readonly startsMs: Float64Array;
  readonly lengthsMs: Float64Array;
}

/** The flags with which a JVM logs all its stops. `filesize=0` turns off rotation, and keeps the log of the previous run. */
export const recordingFlags = {
  unified: '-Xlog:gc,safepoint:gc.log::filesize=0',
  older: '-Xloggc:gc-%t.log -XX:+PrintGCApplicationStoppedTime',
} as const;

/** Returns the part of a file that a result keeps. */
export function withoutPauses(file: PauseFile): PauseFile {
  const { startsMs: _startsMs, lengthsMs: _lengthsMs, ...kept } = file as ReadPauseFile;
  return kept;
}

/** Repeats what was read, so that a wrong column or unit shows. A stored result may have only the figures. */
export function describePauseFile(file: PauseFile): string {
  const { name, count, durationMs, longestMs, longestSingleMs } = file;
  const { unit, unitMs } = durationUnitOf(durationMs);
  const roundedDuration = Number((durationMs / unitMs).toPrecision(3));
  const duration = `${roundedDuration} ${unit}`;
  const pauses = `${counted(count, 'pause')} in ${duration} from ${name}${describeSource(file)}`;
  const start = longestStartOf(file);
  const longest = `the longest lasted ${inMs(longestMs)}${start === null ? '' : `, at ${start.text}`}`;
  if (longestSingleMs === undefined) return `${pauses}; ${longest}`;
  return `${pauses}; ${longest}, and the longest single stop ${inMs(longestSingleMs)}`;
}

/** Returns the unit in which reports give the duration of a file. */
export function durationUnitOf(durationMs: number): { readonly unit: string; readonly unitMs: number } {
  if (durationMs < 120_000) return { unit: 's', unitMs: 1000 };
  if (durationMs < 2 * hourMs) return { unit: 'min', unitMs: 60_000 };
  return { unit: 'h', unitMs: hourMs };
}

function describeSource({ format, lengthColumn, lengthUnit, damagedLines = 0 }: PauseFile): string {
  if (format === undefined) return '';
  if (damagedLines > 0) return ` (JVM log, ${counted(damagedLines, 'damaged line')} of stops skipped)`;
  if (format === 'jvm') return ' (JVM log)';
  const column = lengthColumn ? `"${lengthColumn}"` : 'lengths';
  return ` (${column} in ${lengthUnit ?? 'several units'})`;
}

/** Returns when the longest pause began on the file's clock. `seconds` is null for a timestamp. A stored result may have neither. */
export function longestStartOf(file: PauseFile): { text: string; seconds: number | null } | null {
  const { longestStartMs, clock } = file;
  if (longestStartMs === undefined) return null;
  const date = new Date(longestStartMs);
  const seconds = longestStartMs / 1000;
  if (clock === 'elapsed' || Number.isNaN(date.getTime())) return { text: `${seconds} s`, seconds };
  const timestamp = date.toISOString().replace(/T(.*)\.\d+Z$/u, ' $1');
  return { text: clock === 'utc' ? `${timestamp} UTC` : timestamp, seconds: null };
}
