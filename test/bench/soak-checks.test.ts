/** Verifies that the checks of the soak test can fail. */
import test from 'ava';
import {
  differencesOf,
  growthPerMinute,
  changedCounts,
  missingOf,
  type SoakSample,
} from '../../bench/support/soak-checks.js';
import { asLogIndex, asNodeId, asTerm } from '../../src/raft/brands.js';
import type { LogEntry } from '../../src/runtime/client/call-results.js';

const entryOf = (index: number, term: number, value: number): LogEntry => {
  return { index: asLogIndex(index), term: asTerm(term), committed: true, type: 'command', value };
};
const log = [entryOf(1, 1, 0), entryOf(2, 1, 1), entryOf(3, 2, 2)];

test('logs differ if a term, a value or the length differs', (t) => {
  const compare = (other: readonly LogEntry[]): string[] =>
    differencesOf(new Map([log, other].map((entries, at) => [asNodeId(`n${at + 1}`), entries])));
  t.deepEqual(compare([...log]), []);
  for (const last of [[], [entryOf(3, 3, 2)], [entryOf(3, 2, 9)]]) {
    t.deepEqual(compare([...log.slice(0, 2), ...last]), ['the logs of n1 and n2 differ at index 3']);
  }
});

test('an acknowledged write counts as missing if it is absent or at another index', (t) => {
  const acknowledged = [[1, 2] as const, [2, 3] as const];
  t.deepEqual(missingOf(new Map(acknowledged), log), []);
  t.deepEqual(missingOf(new Map([...acknowledged, [3, 4]]), log), [3]);
  t.deepEqual(missingOf(new Map([[1, 3]]), log), [1]);
});

function sampleOf(atMs: number, ownBytes: number, threads = 9): SoakSample {
  return { atMs, ownBytes, threads, ports: 2, files: -1 };
}

test('growth and variation are measured over the last two thirds, which excludes warm-up', (t) => {
  const warm = Array.from({ length: 10 }, (_, at) =>
    sampleOf(60_000 * at, at < 3 ? 1e6 * at : 5e6, at < 3 ? 7 : 9),
  );
  t.true(Math.abs(growthPerMinute(warm) ?? Number.NaN) < 1);
  t.deepEqual(changedCounts(warm), []);
  const leaking = Array.from({ length: 10 }, (_, at) => sampleOf(60_000 * at, 1000 * at, at === 8 ? 12 : 9));
  t.true(Math.abs((growthPerMinute(leaking) ?? Number.NaN) - 1000) < 1e-6);
  t.deepEqual(changedCounts(leaking), ['threads: 9 to 12']);
  t.is(growthPerMinute(leaking.slice(0, 2)), null);
});
