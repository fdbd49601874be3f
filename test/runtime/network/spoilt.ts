/** Generates malformed messages: a valid message with one part replaced. */
import { constantFrom, jsonValue, nat, oneof, tuple, uniqueArray, type Arbitrary } from 'fast-check';

/** A placeholder for arrays nested deeply enough to overflow the stack of any recursive reader. */
const deep = 'nested';
const nested = '['.repeat(100_000) + ']'.repeat(100_000);

const parts = oneof(
  jsonValue({ maxDepth: 2 }),
  constantFrom<unknown>(deep, '__proto__', 'constructor', '../a', '1.2.3.999:1', {}, [], [null]),
  constantFrom(-1, 0.5, 2 ** 48, 2 ** 53, 1e308),
);

/** Generates the messages as JSON text. Some are left unchanged. */
export function spoilt(...right: readonly unknown[]): Arbitrary<string> {
  return tuple(constantFrom(...right), uniqueArray(nat(), { maxLength: 7 }), parts).map(
    ([value, way, part]) => textOf(way.length === 0 ? value : replaced(value, way, part)),
  );
}

export function textOf(value: unknown): string {
  return JSON.stringify(value).replaceAll(JSON.stringify(deep), nested);
}

/** @param way the path to the part to replace, one index per level */
function replaced(value: unknown, [first, ...way]: readonly number[], part: unknown): unknown {
  const names = typeof value === 'object' && value !== null ? Object.keys(value) : [];
  const name = names[(first ?? 0) % names.length];
  if (first === undefined || name === undefined) return part;
  const old = (value as Record<string, unknown>)[name];
  const changed = { ...(value as object), [name]: replaced(old, way, part) };
  return Array.isArray(value) ? Object.values(changed) : changed;
}
