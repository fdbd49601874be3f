/** Tests commands that are interrupted or fail in the middle of a measurement. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { isFaultInduced } from '../../src/lab/result/format/election.js';
import { readResult } from '../../src/lab/result/files/read.js';
import { electorate, shell } from './electorate.js';

async function folderOf(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-ended-'));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

const brisk = '--nodes 3 --election-timeout 60 --heartbeat 12'.split(' ');

test.serial('Ctrl-C in a bench keeps and prints the elections so far, beside what was there', async (t) => {
  const folder = await folderOf(t);
  const json = join(folder, 'a.json');
  const before = '{"schema":"electorate/1","complete":true,"experiment":"bench"}\n';
  await writeFile(json, before);
  const args = ['bench', ...brisk, '--elections', '2000', '--json', json];
  const { code, stdout, left } = await electorate(args, { at: ' left: ', by: 'SIGINT' });
  t.is(code, 130);
  t.deepEqual(left, []);
  t.true((await readFile(json, 'utf8')) === before);
  const { complete, cells } = await readResult(join(folder, 'a.unfinished.json'));
  t.false(complete);
  const held = cells[0]?.elections.filter(isFaultInduced).length ?? 0;
  t.true(held > 0 && held < 2000, `${held}`);
  t.true(stdout.includes('a.unfinished.json'), stdout);
});

test.serial('a bench that fails midway names the file with the elections so far', async (t) => {
  const json = join(await folderOf(t), 'a.json');
  // The second cluster cannot create its stores.
  const args = ['--store', 'memory,disk', '--elections', '1', '--json', json];
  const bench = await shell(`$electorate bench ${[...brisk, ...args].join(' ')}`, { TMPDIR: '/none' });
  t.not(bench.code, 0);
  t.true(bench.stdout.includes(json), bench.stdout);
  const { cells } = await readResult(json);
  t.deepEqual(
    cells.map(({ elections }) => elections.filter(isFaultInduced).length),
    [1, 0],
  );
});

test.serial('a killed stress command has saved the runs so far, and explain describes them', async (t) => {
  const json = join(await folderOf(t), 'stress.json');
  const stress = [
    'stress',
    ...brisk,
    '--store',
    'memory',
    '--contention',
    'main:50/100',
    '--duration',
    '1500',
    '--fault',
    'crash',
  ];
  const killed = await electorate([...stress, '--runs', '20', '--json', json], {
    at: ' left: ',
    by: 'SIGKILL',
  });
  t.is(killed.code, null);
  const { complete, cells } = await readResult(json);
  t.false(complete);
  t.deepEqual(
    cells.map(({ cell }) => cell.contention),
    ['none', 'main:50/100'],
  );
  t.true(cells.some(({ runs }) => runs.length > 0));
  const titles = cells.flatMap(({ cell, elections }) =>
    elections.map((_, index) => `Election ${index + 1} of ${elections.length}, ${cell.name}`),
  );
  t.true(titles.length > 0);
  const explained = await electorate(['explain', json, '--slowest', String(titles.length)]);
  t.is(explained.code, 0, explained.stderr);
  t.deepEqual(explained.stdout.match(/^Election \d+ of .*/gmu)?.toSorted(), titles.toSorted());
  t.regex(explained.stdout, /n\d\s+timed\s+out/u);
});

test.serial('an interrupted simulate still saves a complete file, and writes to stdout for -', async (t) => {
  const json = join(await folderOf(t), 'a.json');
  const simulate = ['simulate', '--nodes', '3', '--seed', '1', '--json'];
  const whole = await electorate([...simulate, '-', '--seeds', '1']);
  t.like(JSON.parse(whole.stdout), { schema: 'electorate-histories/1', complete: true, seeds: 1 });
  await writeFile(json, whole.stdout);
  const ended = await electorate([...simulate, json, '--for', '60', '--threads', '1'], {
    at: ' left: ',
    by: 'SIGINT',
  });
  t.is(ended.code, 130, ended.stderr);
  t.is(await readFile(json, 'utf8'), whole.stdout);
  t.like(JSON.parse(await readFile(json.replace('.json', '.unfinished.json'), 'utf8')), {
    complete: false,
  });
});
