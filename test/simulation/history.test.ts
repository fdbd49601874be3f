import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { parseMessage } from '../../src/actor/parse-message.js';
import { flattenMessage } from '../../src/base/flat-entries.js';
import type { ScheduledFault } from '../../src/simulation/checks/faults.js';
import { fixedDelay } from '../../src/options/delay.js';
import { describeFaults, shrinkHistory, traceHistory } from '../../src/simulation/checks/shrink.js';
import { runChunk, runHistories } from '../../src/simulation/checks/histories.js';
import {
  planHistory,
  runHistory,
  type HistoryPlan,
  type HistorySettings,
} from '../../src/simulation/checks/history.js';
import { foundPlan } from './found.js';

const settings: HistorySettings = { profile: 'mixed', nodes: [3, 4, 5, 6, 7] };
const quiet: HistorySettings = { profile: 'standard', nodes: [3] };

test('twelve seeds under all faults break no rule, are non-trivial, replay identically on every engine, and send only valid messages', (t) => {
  const hashes: string[] = [];
  const refused: unknown[] = [];
  const kinds = new Set<string>();
  for (let seed = 0; seed < 12; seed += 1) {
    const result = runHistory(planHistory(seed, settings), {
      sent: (_, message) => {
        kinds.add(message.type);
        const parsed = parseMessage(flattenMessage(message), new Set([message.from]));
        if (!('message' in parsed)) refused.push(parsed);
      },
    });
    t.is(result.violation, null, `seed ${seed}`);
    t.true(result.steps >= 5000 || result.virtualMs >= 60_000, `seed ${seed}`);
    t.true(result.faults >= 5, `seed ${seed}`);
    t.true(result.committed > 0 && result.operations > 0, `seed ${seed}`);
    hashes.push(result.hash);
  }
  t.deepEqual(refused, []);
  t.true(kinds.has('snapshotPart'));
  // The hashes were written by a different engine than most that check them. After an intended change to the
  // core, regenerate them with UPDATE_SCENARIOS=1.
  const file = fileURLToPath(new URL('../../../test/simulation/trace-hashes.txt', import.meta.url));
  if (process.env['UPDATE_SCENARIOS'] === '1') writeFileSync(file, `${hashes.join('\n')}\n`);
  t.deepEqual(hashes, readFileSync(file, 'utf8').trimEnd().split('\n'));
  t.is(new Set(hashes).size, 12);
});

test('a leader that steps down because it is no longer a voter sends no transfer request, which could arrive late', (t) => {
  t.is(runHistory(foundPlan('late-transfer')).violation, null);
});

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
  const options = { ...quiet, firstSeed: 1, seeds: 10_000, forMs: Number.POSITIVE_INFINITY, threads: 1 };
  const { seeds } = await runHistories(options, { signal: ended.signal, onProgress: () => ended.abort() });
  t.true(seeds > 0 && seeds < 10_000, `${seeds}`);
});

test('a failure is shrunk to the one fault that causes it, and reported', (t) => {
  const endless: ScheduledFault = { atMs: 900, fault: { type: 'stall', node: 1, forMs: 1e7 } };
  const plan = planHistory(3, quiet);
  const harmless = plan.faults.filter(({ fault }) => fault.type === 'heal' || fault.type === 'partition');
  const faults = [...harmless, endless].toSorted((a, b) => a.atMs - b.atMs);
  const shrunk = shrinkHistory({ ...plan, faults });
  t.deepEqual(shrunk.faults, [endless]);
  const { result, lines } = traceHistory(shrunk, 50, true);
  t.is(result.violation?.rule, 'liveness');
  t.is(lines.length, 50 + 3);
  t.deepEqual(describeFaults(shrunk.faults), ['     900.000  stall node=1 forMs=10000000']);
});

test('a failure that needs no fault is shrunk to no faults, and a passing history is left unchanged', (t) => {
  const plan = planHistory(3, quiet);
  const slow: HistoryPlan = { ...plan, world: { ...plan.world, linkDelay: fixedDelay(1000) } };
  t.deepEqual(shrinkHistory(slow).faults, []);
  t.is(shrinkHistory(plan), plan);
});

test('a lease of a term that never reached the disk does not bind a restarted voter against a token', (t) => {
  // The write of term 15 fails on n1. After its restart, it grants a vote with a token for term 14.
  t.is(runHistory(foundPlan('unwritten-term')).violation, null);
});

test('a sole voter whose election never reached the disk may vote for another leader of that term', (t) => {
  // a1 crashes before it has written term 9. After its restart it elects c1, which does not know of its own removal.
  t.is(runHistory(foundPlan('unwritten-election')).violation, null);
});

test('an unexpected exception fails its history with the stack, and does not end the run', (t) => {
  const { violation } = runHistory(planHistory(3, quiet), {
    sent: () => {
      throw new RangeError('Set maximum size exceeded');
    },
  });
  t.is(violation?.rule, 'no exceptions');
  t.regex(violation?.detail ?? '', /^RangeError: Set maximum size exceeded\n +at /u);
});

test('a thread that fails outside a history names its seeds', async (t) => {
  const options = { ...quiet, nodes: [], firstSeed: 500, seeds: 8, forMs: Infinity, threads: 1 };
  await t.throwsAsync(runHistories(options), { message: /^Seeds 500 to 503 .*a history has nodes/u });
});
