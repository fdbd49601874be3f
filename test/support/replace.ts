/** Replaces functions and values that the whole process shares, for a serial test or a synchronous call. */
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import type { ExecutionContext } from 'ava';

/**
 * Sets properties, and returns a function that restores them, as for `t.teardown`. The named imports of a built-in
 * module get the new values too.
 */
export function replace(holder: object, values: object): () => void {
  const before = Object.keys(values).map((key) => [key, key in holder, Reflect.get(holder, key)] as const);
  Object.assign(holder, values);
  syncBuiltinESMExports();
  return () => {
    for (const [key, existed, value] of before)
      if (existed) Reflect.set(holder, key, value);
      else Reflect.deleteProperty(holder, key);
    syncBuiltinESMExports();
  };
}

/** Ends every sleep at once, for code that counts its retries and reads no clock. */
export function skipSleeps(t: ExecutionContext): void {
  t.teardown(
    replace(Atomics, { wait: () => 'timed-out', waitAsync: () => ({ async: false, value: 'timed-out' }) }),
  );
  t.teardown(replace(timers, { setTimeout: async () => {} }));
}
