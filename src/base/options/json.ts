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
  let bytes = 0;
  const count: Count = (more) => {
    bytes += more;
    if (bytes > maxBytes) throw tooLarge(maxBytes);
  };
  checkPart(value, name, 0, count);
  checkCondition(value, name);
  const json = JSON.stringify(value);
  count(json.length - bytes);
  return json;
}

/**
 * Adds a lower bound for the serialized size of one part, and throws once the total exceeds the limit.
 * Stopping early matters: a value with shared references can expand to more parts than could ever be visited.
 */
type Count = (bytes: number) => void;

function checkPart(part: unknown, path: string, depth: number, count: Count): void {
  count(typeof part === 'string' ? part.length + '""'.length : 1);
  if (depth > maxValueDepth) refuseOption(path, '…', `to be nested at most ${maxValueDepth} deep`);
  switch (typeof part) {
    case 'string':
    case 'boolean':
      return;
    case 'number':
      if (!Number.isFinite(part)) refuseOption(path, part, 'to be JSON, which has finite numbers only');
      return;
    case 'object':
      if (part !== null) checkChildren(part, path, depth + 1, count);
      return;
    default:
      refuseOption(path, part, 'to be JSON');
  }
}

function checkChildren(part: object, path: string, depth: number, count: Count): void {
  if (Array.isArray(part)) {
    // An index loop also visits the holes of a sparse array, which `forEach` skips.
    for (let index = 0; index < part.length; index += 1)
      checkPart(part[index], `${path}[${index}]`, depth, count);
    return;
  }
  if (!isPlain(part)) refuseOption(path, part, 'to be plain JSON data');
  for (const [name, child] of Object.entries(part)) {
    if (child === undefined) continue;
    count(name.length + '"":'.length);
    checkPart(child, `${path}.${name}`, depth, count);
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
