/** Takes real time out of a simulated cluster that has a state machine. */
import { setImmediate } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import { startTimeoutMs } from '../../src/base/limits.js';

/** How many turns of the event loop an asynchronous method gets before virtual time goes on without it. */
const turnsPerMethod = 20;

/**
 * Replaces the timer behind the simulation's two limits in real time, until the test ends. Loading the state machine
 * then has no limit, and that of an asynchronous method cannot expire within a few turns of the event loop, even after a stall. The test must be serial.
 */
export function fakeRealLimits(t: ExecutionContext): void {
  const { waitAsync } = Atomics;
  t.teardown(() => void (Atomics.waitAsync = waitAsync));
  Atomics.waitAsync = (_cell: unknown, _index: number, _value: unknown, limitMs = Infinity) => ({
    async: true,
    value: limitMs >= startTimeoutMs(0) ? new Promise(() => {}) : expire(),
  });
}

async function expire(): Promise<'timed-out'> {
  for (let turn = 0; turn < turnsPerMethod; turn += 1) await setImmediate();
  return 'timed-out';
}
