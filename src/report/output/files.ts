/**
 * Writes the output files of the commands and of `writeReport`. Each path is validated before it is written.
 * Files are replaced atomically where possible, and any other destination gets one document.
 */
import { accessSync, closeSync, constants, lstatSync, openSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { makeFolder, putFile } from '../../base/files/files.js';
import { checkValue, refuseOption } from '../../base/options/option-table.js';
import { signature } from '../render/signature.js';
import { unwritable } from '../../lab/result/files/shape.js';
import { attempt, destinationOf, identityOf, statOf } from './destination.js';
import { checkReplaceable, partialPathOf } from './earlier-output.js';
import { isWritableDescriptor, writeStream } from './stream-output.js';

/** Absolute output paths by option, or null for an output that is not written. `-` stands for stdout. */
export type Paths<Option extends string> = Readonly<Record<Option, string | null>>;

/** How a document is written. */
export interface WriteOptions {
  /** Ends the wait for the reader of a named pipe. */
  readonly signal?: AbortSignal | undefined;
  /** Whether only its owner may read a new file. Otherwise the umask decides. */
  readonly isPrivate?: boolean | undefined;
}

/**
 * Makes the output paths absolute.
 *
 * @param given The paths by option. An option other than `json`, `csv` and `svg` names an HTML page.
 * @throws {ElectorateError} `invalidOption` if a value is no path, or a path is given twice.
 */
export function resolvePaths<Option extends string>(
  given: Readonly<Record<Option, string | undefined>>,
): Paths<Option> {
  const paths = Object.entries<string | undefined>(given).map(([option, path]) => {
    if (path === undefined) return [option, null] as const;
    const resolved = outputPath(checkValue(option, { type: 'path' }, path));
    // A final separator asks for a folder, whatever its name.
    return [option, option === 'svg' && /\.svg[/\\]$/iu.test(path) ? resolved + sep : resolved] as const;
  });
  const taken = new Map<string, string>();
  for (const [option, path] of paths) {
    if (path === null) continue;
    const identity = identityOf(path);
    const other = identity === null ? undefined : taken.get(identity);
    if (other !== undefined) refuseOption(option, path, `to differ from \`${other}\``);
    if (identity !== null) taken.set(identity, option);
  }
  return Object.fromEntries(paths) as Paths<Option>;
}

/** Makes the value of an output flag absolute, unless it is `-`. */
export function outputPath(given: string): string {
  return given === '-' ? given : resolve(given);
}

/** Whether `--svg` names one file for all charts instead of a folder. */
export function isPictureFile(path: string): boolean {
  return /\.svg$/iu.test(path) && statOf(path)?.isDirectory() !== true;
}

/**
 * Checks that a path is writable and, unless `force` is set, that writing would overwrite only this command's
 * earlier output. Changes nothing on disk. The charts in a folder are checked later, when their names are known.
 *
 * @param kind See {@link checkReplaceable}.
 * @throws {ElectorateError} `invalidOption` if either check fails.
 */
export function checkOutput(option: string, path: string, force: boolean, kind = ''): void {
  checkWritable(option, path);
  if (!force) checkReplaceable(option, path, kind);
}

/**
 * Writes a document. A file is written synchronously, so that a signal cannot leave it half written.
 *
 * @param pieces Returns the text. It is called again if a file turns out not to be replaceable.
 * @throws {ElectorateError} `resultUnwritable` if the write fails. A replaceable file is then unchanged.
 */
export async function writeDocument(
  file: string,
  pieces: () => Iterable<string>,
  { signal, isPrivate = false }: WriteOptions = {},
): Promise<void> {
  try {
    const destination = destinationOf(file);
    if (destination.type === 'file') writeFile(destination.path, pieces, isPrivate ? 0o600 : 0o666);
    else await writeStream(destination, pieces(), signal);
  } catch (error) {
    throw unwritable(file, error);
  }
}

/**
 * The errors that prevent replacing a file but not writing to it: its folder is read-only or sticky, it is mounted
 * into a container, or its name leaves no room for the suffix of a temporary file.
 */
const notReplaceable = new Set(['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'ENAMETOOLONG']);

function writeFile(path: string, pieces: () => Iterable<string>, newMode: number): void {
  const stats = statOf(path);
  try {
    // A new file would not be seen through the other hard links.
    if ((stats?.nlink ?? 1) <= 1) return putFile(path, pieces(), { mode: stats?.mode ?? newMode });
  } catch (error) {
    if (!notReplaceable.has(String((error as NodeJS.ErrnoException).code))) throw error;
  }
  const file = openSync(path, 'w', newMode);
  try {
    for (const piece of pieces()) writeFileSync(file, piece);
  } finally {
    closeSync(file);
  }
}

/**
 * Writes a JSON result, to {@link partialPathOf} if it is partial.
 *
 * @returns The path that was written.
 * @throws {ElectorateError} `resultUnwritable` if the write fails.
 */
export async function writeResult(
  file: string,
  result: { readonly complete: boolean },
  signal?: AbortSignal,
): Promise<string> {
  const target = result.complete ? file : partialPathOf(file);
  await writeDocument(target, () => [`${JSON.stringify(result)}\n`], { signal });
  return target;
}

/**
 * Writes an HTML or SVG document and appends the signature.
 *
 * @throws {ElectorateError} `resultUnwritable` if the write fails.
 */
export async function writePage(file: string, page: string, options?: WriteOptions): Promise<void> {
  await writeDocument(file, () => [`${page.trimEnd()}\n${signature}\n`], options);
}

/**
 * Writes each chart to `NAME.svg` in the folder.
 *
 * @throws {ElectorateError} `resultUnwritable` if a write fails.
 */
export async function writePictures(folder: string, pictures: ReadonlyMap<string, string>): Promise<void> {
  try {
    const destination = destinationOf(folder);
    if (destination.type === 'file') makeFolder(destination.path);
  } catch {
    // Writing the first chart will fail too, and reports the error.
  }
  for (const [name, picture] of pictures) await writePage(join(folder, `${name}.svg`), picture);
}

function checkWritable(option: string, path: string): void {
  const destination = destinationOf(path);
  const isFolder = option === 'svg' && !isPictureFile(path);
  if (destination.type === 'descriptor' && !isFolder) {
    if (!isWritableDescriptor(destination.fd))
      refuseOption(option, path, 'to be a descriptor that is open for writing');
  } else if (destination.type === 'descriptor' || !canWrite(destination.path, isFolder)) {
    const parent = dirname(destination.type === 'descriptor' ? path : destination.path);
    const why = isMissing(parent) ? ` (the folder ${parent} does not exist)` : '';
    refuseOption(option, path, `to be ${isFolder ? 'a' : 'a file in a'} writable folder${why}`);
  }
}

/** A path that may not be inspected does not count as missing. */
function isMissing(path: string): boolean {
  return attempt(() => statSync(path, { throwIfNoEntry: false }) === undefined) === true;
}

function canWrite(path: string, isFolder: boolean): boolean {
  const stats = attempt(() => lstatSync(path));
  if (stats === undefined) return statOf(dirname(path))?.isDirectory() === true && isWritable(dirname(path));
  // A link that is left after following links is part of a loop.
  if (stats.isSymbolicLink() || stats.isSocket() || stats.isDirectory() !== isFolder) return false;
  return isWritable(path) || (stats.isFile() && isWritable(dirname(path)));
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
