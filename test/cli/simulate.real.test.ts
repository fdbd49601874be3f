/** Runs `simulate` in this process, and merges its shards. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import type { HistoriesResult } from '../../src/checks/histories/histories.js';
import { planHistory } from '../../src/checks/histories/history-plan.js';
import { runHistory } from '../../src/checks/histories/history.js';
import { inProcess } from './in-process.js';
import { folderOf } from './support.js';

test.serial('simulate prints and saves its result, and a seed replays identically', async (t) => {
  const json = join(await folderOf(t), 'histories.json');
  const simulate = ['simulate', '--nodes', '3'];
  const few = [...simulate, '--seeds', '2', '--seed', '7', '--threads', '1', '--json', json];
  const { code, stdout, stderr } = await inProcess(few);
  t.is(code, 0, stderr);
  t.regex(stdout, /^No invariant violations in 2 seeds\.\n/u);
  t.like(JSON.parse(await readFile(json, 'utf8')), { seeds: 2, failedSeeds: [], failures: [] });
  const replayed = await inProcess([...simulate, '--replay', '7']);
  const { hash } = runHistory(planHistory(7, { profile: 'mixed', nodes: [3] }));
  t.true(replayed.stdout.endsWith(` trace ${hash}.\n`), replayed.stdout);
  t.true(replayed.stdout.includes('\nSeed 7 passed: '));
});

test.serial('simulate replays a history of the members profile, also in a group of one', async (t) => {
  const { code, stdout, stderr } = await inProcess([
    'simulate',
    '--profile',
    'members',
    '--nodes',
    '1',
    '--replay',
    '7',
  ]);
  t.is(code, 0, stderr);
  const { hash } = runHistory(planHistory(7, { profile: 'members', nodes: [1] }));
  t.true(stdout.replaceAll('\n', ' ').endsWith(` trace ${hash}. `), stdout);
});

async function sumOf(file: string): Promise<unknown> {
  const { seeds, steps, operations, faults, options } = JSON.parse(
    await readFile(file, 'utf8'),
  ) as HistoriesResult;
  return { seeds, steps, operations, faults, options };
}

test.serial('shards of a simulation add up to the whole, and merge says what is missing', async (t) => {
  const folder = await folderOf(t);
  const run = async (name: string, ...more: string[]): Promise<string> => {
    const json = join(folder, `${name}.json`);
    // Histories of a single node are the cheapest.
    const flags = [...'--seeds 7 --profile members --nodes 1 --threads 1'.split(' '), '--json', json];
    const { code, stderr } = await inProcess(['simulate', ...flags, ...more]);
    t.is(code, 0, stderr);
    return json;
  };
  const shards = [
    await run('1', '--shard', '1/3'),
    await run('2', '--shard', '2/3'),
    await run('3', '--shard', '3/3'),
  ];
  const merged = join(folder, 'merged.json');
  t.is((await inProcess(['merge', ...shards.toReversed(), '--json', merged])).code, 0);
  t.deepEqual(await sumOf(merged), await sumOf(await run('whole', '--seed', '0')));
  // A shard that crashed leaves no file, and the first or last one leaves no gap between the others.
  for (const absent of shards) {
    const partial = await inProcess(['merge', ...shards.filter((file) => file !== absent)]);
    t.is(partial.code, 1, absent);
    t.regex(partial.stdout, /Missing seeds: \d/u);
  }
  const [first = '', , last = ''] = shards;
  const gap = await inProcess(['merge', first, last]);
  t.is(gap.code, 1);
  t.regex(gap.stdout, /2 to 3/u);
  t.is((await inProcess(['merge', first, first])).code, 2);
});
