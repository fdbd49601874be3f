import test from 'ava';
import { havePaused } from '../../../src/lab/contention/evidence.js';

test('regression: a random load on several nodes takes effect even if chance spares one', (t) => {
  const cycle = { forMs: 400, everyMs: 5000, random: true };
  t.true(havePaused(pausedOf(800, 400, 0), 'all', cycle, 10_000));
  t.false(havePaused(pausedOf(0, 0, 0), 'all', cycle, 10_000));
  t.false(havePaused(pausedOf(800, 800, 0), 'all', { ...cycle, random: false }, 10_000));
});

function pausedOf(...amounts: number[]) {
  return amounts.map((amount, at) => ({ node: `n${at + 1}`, amount }));
}
