/**
 * Serializes what a state machine returns or throws, and rebuilds it for the caller. A command has taken
 * effect by the time it returns, so its result cannot be refused the way a proposed value can.
 *
 * A result is a string of JSON. A leading space marks an extended result: one
 * that is not strict JSON data, and in which values that JSON lacks appear as `{ $type, value }`.
 */
import { types } from 'node:util';
import { isError } from '../../base/errors.js';
import { isRecord } from '../../base/guards.js';
import { maxValueDepth } from '../../base/limits.js';
import type { MachineResult, Thrown } from './state-machine.js';

const extendedMark = ' ';

/**
 * The result of a command on a replica without a state machine. It reads as undefined, but `writeResult` never
 * returns this text.
 */
export const absentResult: string = `${extendedMark}{"$type":"undefined"}`;

/** Serializes a return value. The text depends only on the value, so it is the same on every node. */
export function writeResult(value: unknown): string | null {
  if (value === undefined) return null;
  try {
    return isStrictJson(value, 0) ? JSON.stringify(value) : extendedMark + JSON.stringify(encode(value, 0));
  } catch (error) {
    return extendedMark + JSON.stringify(tagged('lost', describe(error)));
  }
}

/** Returns a thrown error itself, and for any other value an error without a stack that describes it. */
export function asError(thrown: unknown): Error {
  return isError(thrown) ? thrown : Object.assign(new Error(describe(thrown)), { stack: '' });
}

/** Whether a result is extended. */
export function isExtended(result: MachineResult): result is string {
  return typeof result === 'string' && result.startsWith(extendedMark);
}

/**
 * Rewrites an extended result as a strict one would be written, except for the values that JSON lacks. A field
 * that is `undefined`, or an instance of a class, makes a result extended only on the nodes that have not restored it
 * from a snapshot, and the caller gets the same value from all.
 */
export function plainJsonOf(text: string): string {
  // Few results have an object with a `$type` of its own, and parsing is slow.
  if (!text.includes('"$type":"Object"')) return text.slice(extendedMark.length);
  return JSON.stringify(JSON.parse(text, (_, part: unknown) => untagObject(part)));
}

function untagObject(part: unknown): unknown {
  if (!isRecord(part) || part['$type'] !== 'Object') return part;
  return Object.fromEntries(part['value'] as [string, unknown][]);
}

/** Rebuilds a return value. `lost` says why there is none, if the value could not be serialized. */
export function readResult(text: string | null): { readonly value: unknown; readonly lost?: string } {
  if (text === null) return { value: undefined };
  const parsed: unknown = JSON.parse(text);
  if (!text.startsWith(extendedMark)) return { value: parsed };
  if (isRecord(parsed) && parsed['$type'] === 'lost')
    return { value: undefined, lost: String(parsed['value']) };
  return { value: decode(parsed) };
}

/** Serializes a thrown value: its message, its stack, and its name, code and other own fields. */
export function writeThrown(thrown: unknown): Thrown {
  const error = describe(thrown);
  const { name, code, cause, stack } = Object(thrown) as Readonly<Record<string, unknown>>;
  const fields = { name, code };
  const trace = typeof stack === 'string' ? { stack } : {};
  try {
    const own = typeof thrown === 'object' ? { ...thrown, cause, stack: undefined } : {};
    return { error, fields: JSON.stringify(encode({ ...own, ...fields }, 0)), ...trace };
  } catch {
    // A field that cannot be serialized, such as a cycle, must not cost the caller the code.
    const plain = Object.entries(fields).filter(([, value]) => ['string', 'number'].includes(typeof value));
    return { error, fields: JSON.stringify(Object.fromEntries(plain)), ...trace };
  }
}

/** Rebuilds a thrown value as an `Error`, whose stack is that of the state machine's thread. */
export function readThrown({ error: message, fields = '{}', stack }: Thrown): Error {
  const error = new Error(message);
  for (const [name, value] of Object.entries(Object(decode(JSON.parse(fields))))) {
    const enumerable = name !== 'name' && name !== 'message';
    Object.defineProperty(error, name, { value, enumerable, writable: true, configurable: true });
  }
  error.stack = stack ?? `${error.name}: ${message}`;
  return error;
}

/** Whether an error stands for a result that was not strict JSON data. Sessions in older snapshots hold such errors. */
export function isRefusedResult({ error, fields }: Thrown): boolean {
  return fields === undefined && /^Expected `value.*?` to be (?:JSON|plain JSON|nested)/su.test(error);
}

/** Returns the message of a thrown value. A state machine may throw anything, also from another realm. */
export function describe(thrown: unknown): string {
  const { message } = Object(thrown) as { readonly message?: unknown };
  if (typeof message === 'string') return message;
  return typeof thrown === 'object' && thrown !== null ? 'an object without a message' : String(thrown);
}

/** Whether the value is strict JSON data. Replicas must agree on this rule, or their checksums differ. */
function isStrictJson(part: unknown, depth: number): boolean {
  if (depth > maxValueDepth) return false;
  if (typeof part !== 'object')
    return typeof part === 'string' || typeof part === 'boolean' || Number.isFinite(part);
  if (part === null) return true;
  // Unlike `isRecord`, this excludes the objects of another realm.
  const prototype: unknown = Object.getPrototypeOf(part);
  if (!Array.isArray(part) && prototype !== Object.prototype && prototype !== null) return false;
  for (const child of Array.isArray(part) ? part : Object.values(part))
    if (!isStrictJson(child, depth + 1)) return false;
  return true;
}

/** @throws if the value has a cycle, or one of its getters or `toJSON` methods throws */
function encode(part: unknown, depth: number): unknown {
  if (depth > maxValueDepth) throw new Error(`it has a cycle, or is nested more than ${maxValueDepth} deep`);
  if (typeof part === 'bigint') return tagged('BigInt', String(part));
  if (typeof part === 'number' && !Number.isFinite(part)) return tagged('Number', String(part));
  if (isOmitted(part)) return tagged('undefined', null);
  if (typeof part !== 'object' || part === null) return part;
  const inner = (child: unknown): unknown => encode(child, depth + 1);
  if (Array.isArray(part)) return Array.from(part, inner);
  if (types.isDate(part)) return tagged('Date', part.toJSON());
  if (types.isMap(part)) return tagged('Map', Array.from(part, inner));
  if (types.isSet(part)) return tagged('Set', Array.from(part, inner));
  if (types.isUint8Array(part))
    return tagged(Buffer.isBuffer(part) ? 'Buffer' : 'Uint8Array', Buffer.from(part).toString('base64'));
  if ('toJSON' in part && typeof part.toJSON === 'function') return inner(part.toJSON());
  const own = types.isNativeError(part) ? { ...part, name: part.name, message: part.message } : part;
  const fields = Object.entries(own).flatMap(([name, child]) =>
    isOmitted(child) ? [] : [[name, inner(child)] as const],
  );
  return Object.hasOwn(own, '$type') ? tagged('Object', fields) : Object.fromEntries(fields);
}

/** Whether `JSON.stringify` leaves out a field with this value. */
function isOmitted(part: unknown): boolean {
  return part === undefined || typeof part === 'function' || typeof part === 'symbol';
}

function tagged($type: string, value: unknown): object {
  return { $type, value };
}

function decode(part: unknown): unknown {
  if (Array.isArray(part)) return part.map(decode);
  if (typeof part !== 'object' || part === null) return part;
  const { $type, value } = part as Readonly<Record<string, unknown>>;
  switch ($type) {
    case 'undefined':
      return undefined;
    case 'BigInt':
      return BigInt(value as string);
    case 'Number':
      return Number(value);
    case 'Date':
      return new Date((value as string | null) ?? Number.NaN);
    case 'Map':
      return new Map(decode(value) as [unknown, unknown][]);
    case 'Set':
      return new Set(decode(value) as unknown[]);
    case 'Buffer':
      return Buffer.from(value as string, 'base64');
    case 'Uint8Array':
      return new Uint8Array(Buffer.from(value as string, 'base64'));
    case 'Object':
      return Object.fromEntries(decode(value) as [string, unknown][]);
    default:
      return Object.fromEntries(Object.entries(part).map(([name, child]) => [name, decode(child)]));
  }
}
