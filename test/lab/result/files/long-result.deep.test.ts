/** Results of more elections than get a timeline, and of more than a string can hold. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import test from 'ava';
import type { Election } from '../../../../src/lab/result/format/election.js';
import type { CellOptions } from '../../../../src/lab/run/options/cell-options.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { readLines, textOf } from '../../../../src/lab/result/files/long-result.js';
import { temporaryFolder } from '../../../cluster/support.js';

const { cells, ...others } = await runExperiment('bench', [
  { engine: 'simulation', elections: 3, name: 'an "elections":[] of 3' },
]);

test('a short result is one line', (t) => {
  t.deepEqual([...textOf({ ...others, cells })], [`${JSON.stringify({ ...others, cells })}\n`]);
});

test('a long result has one election per line, and parses the same whole or line by line', async (t) => {
  const election = { ...cells[0]?.elections[1], timeline: null } as Election;
  const long = cells.map((cell) => ({ ...cell, elections: Array.from({ length: 100_001 }, () => election) }));
  const empty = cells.map((cell) => ({ ...cell, elections: [] }));
  const result = { ...others, cells: [...long, ...empty, ...cells] };
  const pieces = [...textOf(result)];
  t.true(pieces.length > 10);
  const text = pieces.join('');
  t.true(isDeepStrictEqual(JSON.parse(text), result));
  t.true(text.split('\n').length > 100_000);
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'long.json');
  await writeFile(file, text);
  t.true(isDeepStrictEqual(await readLines(file), result));
});

test('many short cases also make a long result', (t) => {
  const election = { ...cells[0]?.elections[1], timeline: null } as Election;
  const half = cells.map((cell) => ({ ...cell, elections: Array.from({ length: 60_000 }, () => election) }));
  const [first = ''] = textOf({ cells: [...half, ...half] });
  t.true(first.length < 2 ** 21);
});

test('a long file keeps its elections when it is one line, or pretty-printed', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'long.json');
  for (const indent of [0, 2]) {
    await writeFile(file, JSON.stringify({ cells }, null, indent));
    t.true(isDeepStrictEqual(await readLines(file), { cells }));
  }
});

function simulated(elections: number): CellOptions {
  return { engine: 'simulation', elections, cluster: { seed: 1 } };
}

test('the slowest elections get a step-by-step timeline, and all elections are kept', async (t) => {
  const result = await runExperiment('bench', [simulated(400), simulated(10)]);
  const [many, few] = result.cells.map(({ elections }) => elections);
  t.deepEqual([many?.length, few?.length], [400, 10]);
  t.true(few?.every(({ timeline }) => timeline !== null));
  const told = many?.filter(({ timeline }) => timeline !== null) ?? [];
  t.is(told.length, 250);
  const slowest = many?.map(({ electedMs }) => electedMs ?? 0).toSorted((a, b) => b - a) ?? [];
  t.is(
    told.reduce((least, { electedMs }) => Math.min(least, electedMs ?? 0), Infinity),
    slowest[249] ?? 0,
  );
  for (const { winner, electedMs, timeline } of told) {
    t.like(timeline?.leaders.at(-1), { node: winner, electedMs });
  }
});
