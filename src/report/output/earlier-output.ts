/** Recognizes what an output path already holds, so that neither a user's file nor a finished result is lost. */
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { join, parse } from 'node:path';
import { isSystemFile } from '../../base/files/system-files.js';
import { decodeText } from '../../base/files/text-file.js';
import { refuseOption } from '../../base/options/option-table.js';
import { checkTextLength } from '../../lab/result/files/shape.js';
import { isResultCsv } from '../render/csv.js';
import { signature } from '../render/signature.js';
import { attempt, isFile, statOf } from './destination.js';

/**
 * Refuses a file that has content, unless it is an earlier output of the same option.
 *
 * @param kind The field that an existing JSON file must have, as in `"experiment":"bench"`.
 * @throws {ElectorateError} `invalidOption`
 */
export function checkReplaceable(option: string, file: string, kind = ''): void {
  if (!isFile(file) || readAt(file, 0) === '' || isOwnOutput(option, file, kind)) return;
  refuseOption(
    option,
    file,
    'to be a new file or an earlier output of the same kind (use `force` to overwrite it)',
  );
}

function isOwnOutput(option: string, file: string, kind: string): boolean {
  if (option === 'json') return headerOf(file).includes(kind);
  return option === 'csv' ? isResultCsv(readAt(file, 0)) : readAt(file, -100).trimEnd().endsWith(signature);
}

/** Returns where a partial JSON result goes. It never overwrites another run's result, complete or not. */
export function partialPathOf(file: string): string {
  return isFile(file) && headerOf(file).includes('"schema":"electorate') ? unfinishedPathOf(file) : file;
}

/** Whether a file holds a complete result, which another run may have put there at any time. */
export function holdsCompleteResult(file: string): boolean {
  return isFile(file) && headerOf(file).includes('"complete":true');
}

/**
 * Returns the path of any other output of a run that ended early, which leaves earlier output as it is.
 * @param charts The names of the charts, if the path is their folder.
 */
export function besideEarlierOutput(path: string, charts: readonly string[] = []): string {
  const stats = isFile(path) ? statOf(path) : undefined;
  const isChart = (file: string): boolean =>
    charts.includes(parse(file).name) || attempt(() => isOwnOutput('svg', file, '')) === true;
  const isTaken = stats?.isDirectory() === true ? picturesIn(path).some(isChart) : (stats?.size ?? 0) > 0;
  return isTaken ? unfinishedPathOf(path) : path;
}

/** Returns the first free name of `NAME.unfinished.EXTENSION`, `NAME.unfinished-2.EXTENSION` and so on. */
function unfinishedPathOf(path: string): string {
  const { dir, name, ext } = parse(path);
  for (let count = 1; ; count += 1) {
    const free = join(dir, `${name}.unfinished${count === 1 ? '' : `-${count}`}${ext}`);
    if (!existsSync(free)) return free;
  }
}

function picturesIn(folder: string): string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith('.svg') && !isSystemFile(name));
  return names.map((name) => join(folder, name));
}

/** Returns compact JSON text with the fields that identify a result: `schema`, `experiment` and `complete`. */
function headerOf(file: string): string {
  const text = readAt(file, 0);
  const start = text.startsWith('{') ? text : '';
  // As electorate writes a result, these fields come first, so the file need not be parsed.
  if (text === '' || /^\{"schema":.*"experiment":".*"complete":\w{4}/u.test(start)) return start;
  const fields = attempt(() => {
    checkTextLength(statOf(file)?.size ?? 0);
    return JSON.stringify(JSON.parse(decodeText(readFileSync(file))), ['schema', 'experiment', 'complete']);
  });
  return start + (fields ?? '');
}

/**
 * Reads up to 500 bytes of a regular file. Returns an empty string for any other path, which has no content
 * to protect.
 *
 * @param from The byte offset. A negative offset counts from the end.
 */
function readAt(file: string, from: number): string {
  const stats = statOf(file);
  if (stats?.isFile() !== true || stats.size === 0) return '';
  const opened = openSync(file, 'r');
  try {
    const bytes = Buffer.alloc(500);
    const read = readSync(opened, bytes, 0, bytes.length, from < 0 ? Math.max(0, stats.size + from) : from);
    return bytes.toString('latin1', 0, read);
  } finally {
    closeSync(opened);
  }
}
