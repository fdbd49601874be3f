/** More tests of the features that `process.system.test.ts` covers once each. */
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { readResult } from '../../src/lab/result/files/read.js';
import { testRequiring } from '../support/requirements.js';
import { electorate, shell } from './electorate.js';
import { brisk, folderOf, upWithScreen, withSmallHeap } from './support.js';

test.serial('a benchmark with one case that is killed leaves its elections so far', async (t) => {
  const json = join(await folderOf(t), 'a.json');
  const bench = ['bench', ...brisk, '--store', 'memory', '--duration', '40s', '--json', json];
  t.is((await electorate(bench, { at: ' left: ', by: 'SIGKILL' })).code, null);
  const { complete, cells } = await readResult(json);
  t.false(complete);
  t.true((cells[0]?.elections.length ?? 0) > 0);
});

test.serial('an interrupted run leaves the CSV and the report of an earlier run as they are', async (t) => {
  const folder = await folderOf(t);
  const bench = [
    'bench',
    '--engine',
    'simulation',
    '--csv',
    join(folder, 'a.csv'),
    '--report',
    join(folder, 'a.html'),
  ];
  await electorate([...bench, '--elections', '3']);
  await electorate([...bench, '--elections', '300000', '--fault', 'hang'], { at: ' left: ', by: 'SIGINT' });
  t.deepEqual((await readdir(folder)).toSorted(), [
    'a.csv',
    'a.html',
    'a.unfinished.csv',
    'a.unfinished.html',
  ]);
  t.is((await readFile(join(folder, 'a.csv'), 'utf8')).split('\n').length, 5);
});

for (const command of [
  'bench --writes --rate 500 --fault crash',
  'stress --contention none --runs 1 --clients 8',
]) {
  testRequiring('posix')(`${command}: a store that cannot grow ends the command, and is named`, async (t) => {
    // The limit lets a store open, but not preallocate a second time.
    const { code, stderr } = await shell(
      `ulimit -f 300 && $electorate ${command} --nodes 3 --election-timeout 500 --duration 1min --json -`,
    );
    t.is(code, 1, stderr);
    t.regex(stderr.replaceAll(/\s+/gu, ' '), /Node n\d can't write\..*file too large/u);
  });
}

for (const [line, message] of [
  ['$electorate explain zeros.json', /it is not an electorate result/u],
  ['$electorate compare many.json many.json', /too large.*--max-old-space-size/u],
  ['$electorate merge zeros.json', /too large/u],
  ['$electorate replay zeros.json', /too large/u],
  ['yes | $electorate explain -', /Cannot read stdin: it is too large/u],
  ['$electorate bench --engine simulation --elections 1000000', /stay in memory \(split the sweep/u],
] as const) {
  test(`exits with 2 and says what to do: ${line}`, async (t) => {
    const { code, stderr } = await withSmallHeap(line);
    t.regex(stderr, message);
    t.is(code, 2);
  });
}

testRequiring('posix')('if no browser connects, the redirect file is removed when up exits', async (t) => {
  await using up = await upWithScreen(true);
  t.is((await readdir(up.home)).length, 1);
  await up.end();
  t.deepEqual(await readdir(up.home), []);
});

testRequiring('posix')(
  'with an unwritable home directory, up prints the address of the page and opens nothing',
  async (t) => {
    await using up = await upWithScreen(false);
    t.is((await fetch(up.address)).status, 200);
    await up.end();
    t.false(existsSync(up.opened));
  },
);
