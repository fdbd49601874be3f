/** Replaces built-in functions for the length of one serial test. */
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import type { ExecutionContext } from 'ava';

/** Replaces a function of a built-in module or object until the test ends. Named imports get the fake too. */
export function replace(
  t: ExecutionContext,
  api: object,
  name: string,
  fake: (...all: unknown[]) => unknown,
): void {
  const real: unknown = Reflect.get(api, name);
  const set = (value: unknown): void => {
    Reflect.set(api, name, value);
    syncBuiltinESMExports();
  };
  set(fake);
  t.teardown(() => set(real));
}

/** Ends every sleep at once, for code that counts its retries and reads no clock. */
export function skipSleeps(t: ExecutionContext): void {
  replace(t, Atomics, 'wait', () => 'timed-out');
  replace(t, Atomics, 'waitAsync', () => ({ async: false, value: 'timed-out' }));
  replace(t, timers, 'setTimeout', async () => {});
}
