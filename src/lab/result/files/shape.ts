/**
 * Validators for untrusted JSON files. A shape checks each known field and drops unknown ones. Values are
 * modified in place instead of copied, because a result can have millions of fields.
 */
import { constants } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { ElectorateError, messageOf } from '../../../base/errors.js';
import { oldSpaceBytes } from '../../../base/process/heap.js';
import { decodeText } from '../../../base/files/text-file.js';
import { heapRemedy } from '../../../base/text/exit-reasons.js';
import { plainText } from '../../../base/text/plain-text.js';
import { isRecord } from '../../../base/guards.js';

/**
 * Validates a value and returns it as a `T`.
 * @throws {ShapeError} If the value does not match.
 */
export type Shape<T> = (value: unknown) => T;

/** Thrown by a shape. Its message completes "Expected FIELD to be …". */
export class ShapeError extends Error {
  /** The path to the invalid field, such as `.cells[0].name`. */
  at = '';
}

/** Validates one field or array item, and prepends its name or index to the path of any error. */
function readPart<T>(shape: Shape<T>, value: unknown, name: string | number): T {
  try {
    return shape(value);
  } catch (error) {
    if (error instanceof ShapeError)
      error.at = `${typeof name === 'number' ? `[${name}]` : `.${name}`}${error.at}`;
    throw error;
  }
}

/**
 * Validates a whole value.
 * @param source The name of the input in error messages.
 * @throws {ElectorateError} `resultUnreadable`, with the path of the invalid field.
 */
export function readAs<T>(shape: Shape<T>, value: unknown, source: string): T {
  try {
    return shape(value);
  } catch (error) {
    if (!(error instanceof ShapeError)) throw error;
    throw unreadable(source, `Expected \`${error.at.slice(1)}\` in ${source} to be ${error.message}`);
  }
}

/**
 * Reads a text file, or stdin for `-`.
 * @param path Where `file` is, if the working directory may have changed since it was named.
 * @throws {ElectorateError} `resultUnreadable`, also if the input is endless or too large for memory.
 */
export async function readText(file: string, path: string = file): Promise<string> {
  try {
    const input = file === '-' ? process.stdin : createReadStream(path, { highWaterMark: 2 ** 20 });
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of input as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      checkTextLength((bytes += chunk.length));
    }
    return decodeText(Buffer.concat(chunks));
  } catch (error) {
    throw unreadable(file, `Cannot read ${file === '-' ? 'stdin' : file}: ${messageOf(error)}`, error);
  }
}

/**
 * Checks that a text fits in a string, and on the heap beside the values that it holds.
 * @throws {RangeError}
 */
export function checkTextLength(length: number): void {
  const maxLength = Math.min(constants.MAX_STRING_LENGTH, oldSpaceBytes() / 2);
  if (length <= maxLength) return;
  const remedy =
    maxLength < constants.MAX_STRING_LENGTH
      ? heapRemedy
      : 'Check that it is the right input. A larger result must be a file, in the layout that electorate wrote';
  throw new RangeError(
    `it is too large, with over ${Math.round(maxLength / 2 ** 20)} MiB of text. ${remedy}`,
  );
}

/**
 * Parses JSON. The error omits the message of `JSON.parse`, because that quotes the untrusted text.
 * @throws {ElectorateError} `resultUnreadable`
 */
export function parseJson(text: string, source: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const what = text.trim() === '' ? 'is empty' : 'is not valid JSON or is truncated';
    throw unreadable(source, `${source} ${what}`, error);
  }
}

export function unreadable(file: string, message: string, cause?: unknown): ElectorateError {
  return new ElectorateError('resultUnreadable', message, { details: { file }, cause });
}

/** A number within the safe integer range, so that sums of such numbers cannot overflow. */
export const number: Shape<number> = (value) => {
  if (typeof value !== 'number') throw new ShapeError('a number');
  if (Math.abs(value) > Number.MAX_SAFE_INTEGER) throw new ShapeError('a number of at most 2^53');
  return value;
};

/** A string that is safe to print: control characters are replaced by their Unicode control pictures. */
export const multiline: Shape<string> = (value) => {
  if (typeof value !== 'string') throw new ShapeError('a string');
  return plainText(value);
};

/**
 * A single-line string that is safe to print. A name with a line break could otherwise forge a line of
 * output.
 */
export const string: Shape<string> = (value) =>
  typeof value === 'string' && /^\w*$/u.test(value) ? value : multiline(value).replaceAll('\n', '␊');

export const boolean: Shape<boolean> = (value) => {
  if (typeof value !== 'boolean') throw new ShapeError('true or false');
  return value;
};

/**
 * Accepts one of the given strings.
 * @param names An array, or an object whose keys the compiler checks against every member of the union.
 */
export function oneOf<T extends string>(names: readonly T[] | Readonly<Record<T, unknown>>): Shape<T> {
  const known: ReadonlySet<unknown> = new Set(Array.isArray(names) ? names : Object.keys(names));
  return (value) => {
    if (!known.has(value)) throw new ShapeError(`one of ${[...known].join(', ')}`);
    return value as T;
  };
}

export function orNull<T>(shape: Shape<T>): Shape<T | null> {
  return (value) => (value === null ? null : shape(value));
}

/** Accepts a missing field. */
export function maybe<T>(shape: Shape<T>): Shape<T | undefined> {
  return (value) => (value === undefined ? undefined : shape(value));
}

/** Accepts a missing field and substitutes a default. */
export function withDefault<T>(fallback: T, shape: Shape<T>): Shape<T> {
  return (value) => (value === undefined ? fallback : shape(value));
}

export function listOf<T>(shape: Shape<T>): Shape<readonly T[]> {
  return (value) => {
    if (!Array.isArray(value)) throw new ShapeError('an array');
    const read = value.map((item, index) => readPart(shape, item, index));
    return read.every((item, index) => item === value[index]) ? value : read;
  };
}

/** Validates the field at a path, unless a part of that path is missing or null. It changes nothing. */
export function nested([name, ...rest]: readonly string[], shape: Shape<unknown>): Shape<unknown> {
  if (name === undefined) return shape;
  const inner = nested(rest, shape);
  return (value) => {
    if (value === undefined || value === null) return value;
    if (!isRecord(value)) throw new ShapeError('an object');
    readPart(inner, value[name], name);
    return value;
  };
}

/** A shared empty object, which saves memory because most elections have several empty fields. */
const nothing = Object.freeze({});

export function object<T extends object>(parts: { readonly [K in keyof T]-?: Shape<T[K]> }): Shape<T> {
  const shapes = Object.entries(parts) as [string, Shape<unknown>][];
  const names = new Set(Object.keys(parts));
  /** Set once an empty object has passed validation, so that later ones skip the checks. */
  let mayBeEmpty = false;
  return (value) => {
    if (!isRecord(value)) throw new ShapeError('an object');
    const read = value as Record<string, unknown>;
    // Fast path: electorate writes fields in the order of the shape, and `for…in` reads them without a
    // look-up by name.
    let count = 0;
    let checked = 0;
    for (const name in read) {
      count += 1;
      const next = shapes[checked];
      if (next?.[0] !== name) break;
      checkPart(read, name, next[1], read[name]);
      checked += 1;
    }
    if (count === 0 && mayBeEmpty) return nothing as T;
    if (count === checked && checked === shapes.length) return read as T;
    for (const [name, shape] of shapes.slice(checked)) checkPart(read, name, shape, read[name]);
    if (count > 0 && count === checked) return read as T;
    const own = Object.keys(read);
    mayBeEmpty ||= own.length === 0;
    if (own.every((name) => names.has(name))) return read as T;
    return Object.fromEntries(Object.entries(read).filter(([name]) => names.has(name))) as T;
  };
}

function checkPart(whole: Record<string, unknown>, name: string, shape: Shape<unknown>, part: unknown): void {
  const read = readPart(shape, part, name);
  if (read !== part) whole[name] = read;
}

/**
 * Validates the given fields, and keeps all others as sanitised plain data, because a report may show them.
 */
export function partly<T extends object>(parts: { readonly [K in keyof T]?: Shape<T[K]> }): Shape<T> {
  const checked = object(parts as Record<string, Shape<unknown>>);
  return (value) => {
    const read = checked(value);
    const others = Object.entries(value as T).filter(([name]) => !Object.hasOwn(parts, name));
    return { ...plainParts(others, maxLevels), ...read } as T;
  };
}

/** Limits nesting, because printing or serialising a value recurses once per level. */
const maxLevels = 16;

/**
 * Sanitises unvalidated fields. Names from `Object.prototype` are dropped, because an object with its own
 * `toString` field throws when it is printed.
 */
function plainParts(parts: readonly (readonly [string, unknown])[], levels: number): object {
  const shape = plainData(levels);
  return Object.fromEntries(
    parts
      .filter(([name]) => !(name in Object.prototype))
      .map(([name, part]) => [string(name), readPart(shape, part, string(name))]),
  );
}

function plainData(levels: number): Shape<unknown> {
  return (value) => {
    if (typeof value === 'string') return string(value);
    if (typeof value !== 'object' || value === null) return value;
    if (levels === 0) throw new ShapeError(`nested at most ${maxLevels} levels deep`);
    return Array.isArray(value)
      ? listOf(plainData(levels - 1))(value)
      : plainParts(Object.entries(value), levels - 1);
  };
}

/** Returns the error for an output that could not be written. */
export function unwritable(file: string, cause: unknown): ElectorateError {
  const message = `Cannot write ${file === '-' ? 'to stdout' : file}: ${messageOf(cause)}`;
  return new ElectorateError('resultUnwritable', message, { details: { file }, cause });
}

export const numberOrNull: Shape<number | null> = orNull(number);

/** A count that was not observed is null in a file and NaN in memory. */
export const count: Shape<number> = (value) => numberOrNull(value) ?? Number.NaN;

/** Maps each of these field names to the same shape. */
export function sameFor<K extends string, S>(names: readonly K[], shape: S): Readonly<Record<K, S>> {
  return Object.fromEntries(names.map((name) => [name, shape])) as Record<K, S>;
}
