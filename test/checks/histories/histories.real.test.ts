/** Runs histories on worker threads. Those of the `members` profile are the shortest. */
import test from 'ava';
import { runChunk, runHistories } from '../../../src/checks/histories/histories.js';
import type { HistorySettings } from '../../../src/checks/histories/history-plan.js';

const settings: HistorySettings = { profile: 'members', nodes: [3] };

test('histories run on several threads give the same summary as on one thread', async (t) => {
  const options = { ...settings, firstSeed: 500, seeds: 8, forMs: Number.POSITIVE_INFINITY };
  const seen: number[] = [];
  const two = await runHistories({ ...options, threads: 2 }, { onProgress: ({ seeds }) => seen.push(seeds) });
  const here = runChunk({ ...settings, firstSeed: 500, seeds: 8 });
  t.is(two.seeds, 8);
  t.like({ ...two, virtualMs: Math.round(two.virtualMs) }, {
    ...here,
    virtualMs: Math.round(here.virtualMs),
  } as object);
  t.deepEqual(two.failures, []);
  t.is(seen.at(-1), 8);
});

test('an aborted run of histories returns its findings so far', async (t) => {
  const ended = new AbortController();
  const options = { ...settings, firstSeed: 1, seeds: 10_000, forMs: Number.POSITIVE_INFINITY, threads: 1 };
  const { seeds } = await runHistories(options, { signal: ended.signal, onProgress: () => ended.abort() });
  t.true(seeds > 0 && seeds < 10_000, `${seeds}`);
});

test('a thread that fails outside a history names its seeds', async (t) => {
  const options = { ...settings, nodes: [], firstSeed: 500, seeds: 8, forMs: Infinity, threads: 1 };
  await t.throwsAsync(runHistories(options), { message: /^Seeds 500 to 503 .*a history has nodes/u });
});
