/** Tests the limit on captured call sites, on a clock that the test sets. */
import test from 'ava';
import { stoppedClock } from '../support/stopped-clock.js';
import { ElectorateError } from '../../src/base/errors.js';
import { checked } from '../../src/base/options/arguments.js';

test("regression: beyond 200 calls a second, a refusal for overload gets no caller's line", async (t) => {
  const refuse = checked('propose', { parameters: [] }, () =>
    Promise.reject(Object.assign(new ElectorateError('mailboxFull', 'full'), { stack: 'own stack' })),
  );
  for (const [laterMs, expected] of [
    [0, 200],
    [999, 0],
    [1, 200],
  ] as const) {
    stoppedClock.nowMs += laterMs;
    const stacks = await Promise.all(
      Array.from({ length: 250 }, async function proposer() {
        return await refuse().catch((error: Error) => String(error.stack));
      }),
    );
    t.is(stacks.filter((stack) => stack.includes('proposer')).length, expected);
    t.is(stacks.filter((stack) => stack === 'own stack').length, 250 - expected);
  }
});
