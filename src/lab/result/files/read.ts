/** Reads result files, and validates them against their schema. */
import { stat } from 'node:fs/promises';
import { messageOf } from '../../../base/errors.js';
import { checkOption } from '../../../base/options/option-table.js';
import { absolutePath } from '../../../base/options/paths.js';
import { isRecord } from '../../../base/guards.js';
import { result } from './result-schema.js';
import { readLines } from './long-result.js';
import type { Result } from '../format/result.js';
import { parseJson, readAs, readText, string, unreadable } from './shape.js';

/** A larger file may not fit in a string, and is read line by line. */
const maxTextBytes = 2 ** 28;

/**
 * Reads and validates a result file, as written by `--json` or by `JSON.stringify(result)`.
 *
 * @param file The path of the file, or `-` for stdin.
 * @throws {ElectorateError} `resultUnreadable` if the file cannot be read or is not a valid result. The
 * message names the file and the invalid field.
 * @example
 * ```js
 * import { readResult } from 'electorate/lab';
 *
 * const { cells } = await readResult('result.json');
 * console.log(cells[0].summary.electedMs.p50);
 * ```
 */
export async function readResult(file: string): Promise<Result> {
  const isPath = typeof file === 'string' || (file as unknown) instanceof URL;
  checkOption('file', file, isPath, 'to be a path');
  const path = absolutePath(file);
  const { size } = await stat(path).catch(() => ({ size: 0 }));
  return size < maxTextBytes
    ? parseResult(await readText(file, path), file === '-' ? 'stdin' : file)
    : validateResult(await readLines(path).catch((error: unknown) => refuseLong(file, error)), file);
}

function refuseLong(file: string, cause: unknown): never {
  if (!(cause instanceof SyntaxError))
    throw unreadable(file, `Cannot read ${file}: ${messageOf(cause)}`, cause);
  const why = `${file} is too large to parse, and is not in the line-by-line layout that electorate writes, or is truncated. Use the file as electorate wrote it`;
  throw unreadable(file, why, cause);
}

/**
 * Parses and validates a result. An election may omit all fields that have a default, and needs only its
 * `phases`.
 * @param source The name of the input in error messages.
 * @throws {ElectorateError} `resultUnreadable`
 */
export function parseResult(text: string, source: string): Result {
  return validateResult(parseJson(text, source), source);
}

function validateResult(value: unknown, source: string): Result {
  if (!isRecord(value) || typeof value['schema'] !== 'string') {
    throw unreadable(source, `${source} is not an electorate result`);
  }
  const schema = string(value['schema']);
  if (schema !== 'electorate/1') throw unreadable(source, `${source} ${otherKind(schema)}`);
  // A stored verdict is never trusted: it follows from the cases.
  const { verdict: _, ...measurements } = value;
  return readAs(result, measurements, source);
}

function otherKind(schema: string): string {
  if (schema.startsWith('electorate-histories')) return 'contains simulated histories, not benchmark results';
  return schema.startsWith('electorate')
    ? `was written by another version of electorate (${schema}): run the measurement again`
    : `is not an electorate result: its schema is ${schema}`;
}
