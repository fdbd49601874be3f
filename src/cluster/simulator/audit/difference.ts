/** Finds the first field in which two values differ. No side effects. */
import { inspect, types } from 'node:util';
import { maxValueDepth } from '../../../base/limits.js';

export interface Difference {
  /** The field as JavaScript would access it, such as `state.accounts[0].balance`. */
  readonly path: string;
  readonly values: readonly [unknown, unknown];
}

/**
 * Returns null if the values are equal. The order in an object, a `Map` or a `Set` never counts.
 *
 * @param isOrdered Whether the order of an array's elements, and of a string's words, counts.
 */
export function differenceOf(a: unknown, b: unknown, path: string, isOrdered: boolean): Difference | null {
  const textOf = (value: unknown): string => canonical(value, isOrdered, []);
  if (textOf(a) === textOf(b)) return null;
  const whole = { path, values: [a, b] } as const;
  let left = fieldsOf(a);
  let right = fieldsOf(b);
  // The length ends the descent into a cycle.
  if (left === null || right === null || path.length > 10 * maxValueDepth) return whole;
  if (!isOrdered && Array.isArray(a) && Array.isArray(b)) {
    const others = [...unmatched(right, left, textOf).values()];
    left = unmatched(left, right, textOf);
    const keys = [...left.keys()];
    right = new Map(others.map((value, at) => [keys[at] ?? `[${a.length + at - keys.length}]`, value]));
  }
  for (const key of new Set([...left.keys(), ...right.keys()])) {
    const found = differenceOf(left.get(key), right.get(key), path + key, isOrdered);
    if (found !== null) return found;
  }
  return whole;
}

/** Returns the path of the first promise in a value, or null. */
export function promiseIn(value: unknown, path: string, seen: Set<unknown> = new Set()): string | null {
  if (types.isPromise(value)) return path;
  if (seen.has(value)) return null;
  seen.add(value);
  for (const [key, field] of fieldsOf(value) ?? []) {
    const found = promiseIn(field, path + key, seen);
    if (found !== null) return found;
  }
  return null;
}

type Fields = ReadonlyMap<string, unknown>;

/** Returns the parts of a value by their accessors, or null if it is compared as a whole. */
function fieldsOf(value: unknown): Fields | null {
  if (typeof value !== 'object' || value === null) return null;
  if (types.isDate(value) || types.isSet(value) || types.isUint8Array(value)) return null;
  if (Array.isArray(value)) return new Map(Array.from(value, (each, at) => [`[${at}]`, each]));
  if (types.isMap(value)) return new Map([...value].map(([key, each]) => [`.get(${inspect(key)})`, each]));
  return new Map(
    Object.entries(value).map(([key, each]) => [
      /^[a-z_$][\w$]*$/iu.test(key) ? `.${key}` : `[${inspect(key)}]`,
      each,
    ]),
  );
}

/** Returns a text that equal values share. */
function canonical(value: unknown, isOrdered: boolean, parents: readonly unknown[]): string {
  if (typeof value === 'string')
    return JSON.stringify(isOrdered ? value : value.split(/([\s,;|])/u).toSorted());
  if (typeof value !== 'object' || value === null) return inspect(value);
  if (parents.includes(value) || parents.length > maxValueDepth) return '…';
  const inner = (part: unknown): string => canonical(part, isOrdered, [...parents, value]);
  if (types.isDate(value)) return `Date(${value.getTime()})`;
  if (Array.isArray(value) || types.isSet(value) || types.isUint8Array(value)) {
    const parts = Array.from(value as Iterable<unknown>, inner);
    return `[${(isOrdered && !types.isSet(value) ? parts : parts.toSorted()).join()}]`;
  }
  return `{${Array.from(fieldsOf(value) ?? [], ([key, part]) => `${key}:${inner(part)}`)
    .toSorted()
    .join()}}`;
}

/** Returns the elements that have no equal among `others`. Each of those matches only once. */
function unmatched(elements: Fields, others: Fields, textOf: (value: unknown) => string): Fields {
  const counts = new Map<string, number>();
  const add = (value: unknown, amount: number): number => {
    const text = textOf(value);
    const count = (counts.get(text) ?? 0) + amount;
    counts.set(text, count);
    return count;
  };
  for (const other of others.values()) add(other, 1);
  return new Map([...elements].filter(([, value]) => add(value, -1) < 0));
}
