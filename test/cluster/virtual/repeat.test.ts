/** A seed repeats a simulated run exactly. `REPEATED_SEEDS=1000` checks more seeds. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { digestOf } from './scenario.js';

const seeds = Array.from({ length: Number(process.env['REPEATED_SEEDS'] ?? 12) }, (_, at) => at + 1);

test.serial('each seed repeats in a second process, and differs from the others', async (t) => {
  t.timeout(30 * 60_000);
  const program = fileURLToPath(new URL('scenario.js', import.meta.url));
  const there = promisify(execFile)(process.execPath, [program, '1', String(seeds.length)]);
  const here: string[] = [];
  // The order differs, so that no run can depend on the runs before it.
  for (const seed of seeds.toReversed()) here.unshift(await digestOf(seed));
  t.deepEqual((await there).stdout.trim().split('\n'), here);
  t.is(new Set(here).size, seeds.length);
});

test.serial(
  'a seed repeats beside other clusters, and whatever the script awaits between its calls',
  async (t) => {
    const alone = await digestOf(1);
    const [beside, , delayed] = await Promise.all([
      digestOf(1),
      digestOf(2),
      digestOf(1, 'plain', () => setTimeout(10 * Math.random())),
    ]);
    t.deepEqual([beside, delayed], [alone, alone]);
  },
);

test.serial('a seed repeats although the state machine waits for real timers', async (t) => {
  t.is(await digestOf(3, 'timer'), await digestOf(3, 'timer'));
});

test.serial('a seed gives the same run on every machine and version of Node.js', async (t) => {
  const digests = await Promise.all([1, 2, 3].map((seed) => digestOf(seed)));
  // After an intended change to the runtime or its events, regenerate the digests with UPDATE_SCENARIOS=1.
  const file = new URL('../../../../test/cluster/virtual/digests.txt', import.meta.url);
  if (process.env['UPDATE_SCENARIOS'] === '1') writeFileSync(file, `${digests.join('\n')}\n`);
  t.deepEqual(digests, readFileSync(file, 'utf8').trimEnd().split('\n'));
});
