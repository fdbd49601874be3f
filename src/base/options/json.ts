/** Validates proposed values and serializes them as JSON. */
import { ElectorateError } from '../errors.js';
import { isRecord } from '../guards.js';
import type { JsonValue } from '../json-value.js';
import { maxValueDepth } from '../limits.js';
import { refuseOption } from './option-table.js';

/**
 * The type `T` if JSON can represent it. Unlike {@link JsonValue}, it accepts values typed by an `interface`,
 * which has no index signature, and fields that are undefined.
 */
export type Jsonable<T> = T extends JsonValue
  ? T
  : T extends ((...args: never) => unknown) | undefined | symbol | bigint
    ? never
    : T extends readonly unknown[]
      ? { readonly [K in keyof T]: Jsonable<T[K]> }
      : { readonly [K in keyof T]: Jsonable<T[K]> | Extract<T[K], undefined> };

/**
 * Serializes a proposed value. The log stores only this string, so every node reads the same value, also
 * after a restart. An undefined field is left out, because it reads the same when it is absent.
 *
 * @param name what an error calls the value
 * @throws {ElectorateError} `invalidOption`, with the path of the part that JSON would drop or change;
 * `valueTooLarge` if the JSON has more than `maxBytes` characters.
 */
export function toJson(value: unknown, maxBytes: number, name = 'value'): string {
  checkPart(value, name, 0, { bytes: 0, maxBytes, hasNegativeZero: false });
  checkCondition(value, name);
  const json = JSON.stringify(value);
  if (json.length > maxBytes) throw tooLarge(maxBytes);
  return json;
}

/**
 * Serializes the state that `snapshot` has returned. Unlike `JSON.stringify`, it keeps the sign of `-0`, because a node
 * that restores the state must compute the same results as one that does not. Every release can parse the text.
 *
 * @throws {ElectorateError} `invalidOption`, with the path of the part that JSON would drop or change
 */
export function snapshotToJson(state: unknown): string {
  const survey: Survey = { bytes: 0, maxBytes: Infinity, hasNegativeZero: false };
  checkPart(state, 'snapshot()', 0, survey);
  // A replacer makes serializing several times slower.
  if (!survey.hasNegativeZero) return JSON.stringify(state);
  const negativeZero = (JSON as JSON & { rawJSON(text: string): object }).rawJSON('-0');
  return JSON.stringify(state, (_, part: unknown) => (Object.is(part, -0) ? negativeZero : part));
}

/** What the check of a value has found so far. */
interface Survey {
  /** A lower bound for the serialized size. */
  bytes: number;
  readonly maxBytes: number;
  hasNegativeZero: boolean;
}

/** Stopping early matters: a value with shared references can expand to more parts than could ever be visited. */
function count(survey: Survey, bytes: number): void {
  survey.bytes += bytes;
  if (survey.bytes > survey.maxBytes) throw tooLarge(survey.maxBytes);
}

function checkPart(part: unknown, path: string, depth: number, survey: Survey): void {
  count(survey, typeof part === 'string' ? part.length + '""'.length : 1);
  if (depth > maxValueDepth) refuseOption(path, '…', `to be nested at most ${maxValueDepth} deep`);
  switch (typeof part) {
    case 'string':
    case 'boolean':
      return;
    case 'number':
      if (!Number.isFinite(part)) refuseOption(path, part, 'to be JSON, which has finite numbers only');
      if (Object.is(part, -0)) survey.hasNegativeZero = true;
      return;
    case 'object':
      if (part !== null) checkChildren(part, path, depth + 1, survey);
      return;
    default:
      refuseOption(path, part, 'to be JSON');
  }
}

function checkChildren(part: object, path: string, depth: number, survey: Survey): void {
  if (Array.isArray(part)) {
    // An index loop also visits the holes of a sparse array, which `forEach` skips.
    for (let index = 0; index < part.length; index += 1)
      checkPart(part[index], `${path}[${index}]`, depth, survey);
    return;
  }
  if (!isPlain(part)) refuseOption(path, part, 'to be plain JSON data');
  for (const [name, child] of Object.entries(part)) {
    if (child === undefined) continue;
    count(survey, name.length + '"":'.length);
    checkPart(child, `${path}.${name}`, depth, survey);
  }
}

/** Whether an object is plain in any realm. Jest runs tests in a realm with its own `Object.prototype`. */
function isPlain(part: object): boolean {
  const prototype = Object.getPrototypeOf(part) as object | null;
  if (prototype === null || prototype === Object.prototype) return true;
  return Object.getPrototypeOf(prototype) === null && prototype.constructor?.name === 'Object';
}

/**
 * Refuses a command of `electorate/map` whose `if` is undefined, as it is after a read of a missing key. Leaving
 * the field out would turn a compare-and-set into a plain write, and the map could not tell. The test goes by
 * the shape, because an application's own module may extend the map or export it again.
 */
function checkCondition(value: unknown, name: string): void {
  if (!isRecord(value) || !('if' in value) || value['if'] !== undefined) return;
  if (typeof (value['set'] ?? value['delete']) === 'string')
    refuseOption(`${name}.if`, undefined, 'to be the expected value, null for a missing key, or absent');
}

function tooLarge(maxValueBytes: number): ElectorateError {
  const rule = `to be at most ${maxValueBytes} characters long as JSON (\`maxValueBytes\`)`;
  return new ElectorateError('valueTooLarge', `Expected \`value\` ${rule}`, { details: { maxValueBytes } });
}
