/** Runs `bench`, `stress`, `explain` and `compare` in this process, in simulation where real threads do not matter. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { isFaultInduced } from '../../src/lab/result/format/election.js';
import { readResult } from '../../src/lab/result/files/read.js';
import { inProcess } from './in-process.js';
import { brisk, folderOf, simulated } from './support.js';

/** A simulated benchmark with enough elections for a median and a comparison. */
const sixty = 'bench --engine simulation --elections 60 --seed 1'.split(' ');

test.serial(
  'bench injects faults for the given duration, and finishes the election in progress',
  async (t) => {
    const json = join(await folderOf(t), 'a.json');
    const bench = ['bench', ...brisk, '--store', 'memory', '--duration', '1.5s', '--json', json];
    const { code, stderr } = await inProcess(bench);
    t.is(code, 0, stderr);
    const { complete, cells } = await readResult(json);
    t.true(complete);
    t.like(cells[0]?.cell, { elections: null, runs: null, durationMs: 1500 });
    const held = cells[0]?.elections.filter(isFaultInduced) ?? [];
    t.true(held.length > 0 && held.length < 60, `${held.length}`);
    t.true(held.every(({ outcome }) => outcome === 'elected'));
  },
);

test.serial('bench measures writes, and explain reports that the result has no elections', async (t) => {
  const json = join(await folderOf(t), 'a.json');
  const short = '--writes --clients 2 --runs 1 --duration 500 --store memory'.split(' ');
  const bench = await inProcess(['bench', ...brisk, ...short, '--json', json]);
  t.is(bench.code, 0, bench.stderr);
  t.is((await readResult(json)).cells[0]?.throughput.length, 1);
  const told = await inProcess(['explain', json]);
  t.is(told.code, 0, told.stderr);
  t.regex(told.stdout, /no elections/u);
});

test.serial('bench names a round trip above the timeout, even if a leader commits in the end', async (t) => {
  const { stdout } = await inProcess(
    'bench --engine simulation --link-delay 200 --elections 1 --seed 1'.split(' '),
  );
  t.regex(stdout.replaceAll('\n', ' '), /round trip .* exceeds the election timeout/u);
});

test.serial('bench fails if no leader is elected', async (t) => {
  const slow = ['--link-delay', '400', '--elections', '1'];
  t.is((await inProcess(['bench', '--engine', 'simulation', ...slow])).code, 1);
});

test.serial(
  'bench exits with 1 when the median election latency exceeds a limit, and names the case',
  async (t) => {
    const json = join(await folderOf(t), 'a.json');
    const sweep = [...sixty, '--json', json, '--election-timeout', '50,150', '--fail-above'];
    const above = await inProcess([...sweep, '0.1s']);
    t.is(above.code, 1, above.stderr);
    t.regex(above.stdout, /137 ms exceeds the limit of 100 ms \(election timeout\s150\)\.\n$/u);
    t.is((await inProcess([...sweep, '200ms'])).code, 0);
    const repeated = await inProcess([...sweep, 'p50=1ms', '--fail-above', 'p90=1s', '--json', json]);
    t.is(repeated.code, 1, 'a second limit does not replace the first');
    t.regex(repeated.stderr, /^warning: --json is given more than once/u);
    const overridden = await inProcess([...sweep, '100', '--fail-above', '300']);
    t.is(overridden.code, 0, overridden.stderr);
    t.regex(overridden.stderr, /^warning: --fail-above 100 has no effect/u);
    const writes = await inProcess(['bench', '--writes', '--fail-above', '200']);
    t.regex(writes.stderr, /^error: Expected `--fail-above <limits>` to be a count .* with `--writes`/u);
  },
);

test.serial('stress names its cases after the listed values, and applies limits to each', async (t) => {
  const csv = join(await folderOf(t), 'a.csv');
  const flags = '--contention none --nodes 3 --store memory --duration 500 --election-timeout 400,800';
  const { code, stdout } = await inProcess([
    'stress',
    ...flags.split(' '),
    '--csv',
    csv,
    '--fail-above',
    'client-wait=0.001',
  ]);
  t.is(code, 1);
  t.regex(stdout.replaceAll('\n', ' '), /exceeds the limit of 0\.001 ms \(none, election timeout 800\)/u);
  t.regex(await readFile(csv, 'utf8'), /^"none, election timeout 400",400,none,1,measured,/mu);
});

test.serial('lists of values make cases, which explain names and compare shows side by side', async (t) => {
  const folder = await folderOf(t);
  const before = join(folder, 'before.json');
  const after = join(folder, 'after.json');
  const lists = ['--nodes', '3,5', '--profile', 'standard,vanilla'];
  t.is((await inProcess([...sixty, ...lists, '--json', before])).code, 0);
  t.is((await inProcess([...sixty, ...lists, '--election-timeout', '200', '--json', after])).code, 0);
  const { cells } = await readResult(before);
  t.deepEqual(
    cells.map(({ cell }) => [cell.name, cell.cluster.voters.length, cell.cluster.profile]),
    [
      ['nodes 3, profile standard', 3, 'standard'],
      ['nodes 3, profile vanilla', 3, 'vanilla'],
      ['nodes 5, profile standard', 5, 'standard'],
      ['nodes 5, profile vanilla', 5, 'vanilla'],
    ],
  );
  const told = await inProcess(['explain', before, '--cell', '3', '--election', '7']);
  // An election's number takes precedence over a 3 in a case name.
  t.regex(told.stdout, /^Election 7 of 60, nodes 5, profile standard\n/u, told.stderr);
  const nowhere = await inProcess(['explain', before, '--election', '7']);
  t.regex(
    nowhere.stderr,
    /^error: Expected `--election <number>` to be used with `--cell <which>`, set to one of 1 \(nodes 3, profile standard\), 2 /u,
  );

  t.is((await inProcess(['compare', before, after])).code, 1);
  t.is((await inProcess(['compare', before, after, '--max-regression', '70'])).code, 0);

  t.is((await inProcess([...sixty, '--profile', 'vanilla,standard', '--json', after])).code, 0);
  const fewer = await inProcess(['compare', before, after, '--format', 'json']);
  t.is(fewer.code, 1);
  t.like(JSON.parse(fewer.stdout), {
    passed: false,
    regressed: false,
    problems: [{ name: 'nodes 3, profile standard' }, { name: 'nodes 3, profile vanilla' }],
  });
});

test.serial('a number split by a comma is first shown as two cases', async (t) => {
  const { stderr } = await inProcess([...simulated, '--heartbeat', '0,15']);
  t.regex(stderr, /^Running 2 cases: heartbeat 0; heartbeat 15\n/u);
});

test.serial('a value that a list repeats runs twice, under two names and with a warning', async (t) => {
  const json = join(await folderOf(t), 'a.json');
  const { stderr } = await inProcess([...simulated, '--nodes', '3,5,3', '--json', json]);
  t.deepEqual(
    (await readResult(json)).cells.map(({ cell }) => cell.name),
    ['nodes 3', 'nodes 5', 'nodes 3 #2'],
  );
  t.regex(stderr, /^warning: --nodes lists 3 more than once/u);
});

test.serial('exits with 2 and says what to do: $electorate bench --system utf-16.mjs', async (t) => {
  const adapter = join(await folderOf(t), 'utf-16.mjs');
  await writeFile(adapter, '\uFEFFexport default {};', 'utf16le');
  const { code, stderr } = await inProcess(['bench', '--system', adapter]);
  t.regex(stderr, /to be saved as UTF-8/u);
  t.is(code, 2);
});
