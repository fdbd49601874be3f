/** Tests `electorate report`, and the flags of `bench` that change what a report shows. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { releasedFile, releasedResults } from '../released/files.js';
import { inProcess } from './in-process.js';

const withoutPaths = (text: string): string =>
  text.replaceAll(/^(?:JSON result|CSV|SVG charts|HTML report): .*\n/gmu, '');
const flat = (text: string): string => text.replaceAll(/\s+/gu, ' ');

const simulated = 'bench --engine simulation --seed 1';

for (const line of [
  `${simulated} --elections 30 --clients 1 --fail-above p50=100`,
  `${simulated} --elections 30 --nodes 3,5 --link-loss 0,30% --fail-above p50=1s`,
  'bench --nodes 3 --writes --runs 1 --duration 500',
  'bench --nodes 3 --contention disk:1 --elections 1',
  'stress --nodes 3 --contention none --duration 500 --fail-above write-max=1h',
])
  test.serial(`report repeats the text, the exit code and the files of ${line}`, async (t) => {
    await using folder = await temporaryFolder();
    const path = (name: string): string => join(folder.path, name);
    const outputs = (name: string): string[] =>
      ['csv', 'report', 'svg'].flatMap((kind) => [`--${kind}`, path(`${name}-${kind}`)]);
    const words = line.split(' ');
    const limits = words.includes('--fail-above') ? words.slice(-2) : [];
    const ran = await inProcess([...words, '--json', path('a.json'), ...outputs('run')]);
    const read = await inProcess(['report', path('a.json'), ...limits, ...outputs('report')]);
    t.deepEqual([read.code, withoutPaths(read.stdout)], [ran.code, withoutPaths(ran.stdout)], read.stderr);
    t.is(await readFile(path('report-csv'), 'utf8'), await readFile(path('run-csv'), 'utf8'));
    t.deepEqual(await readdir(path('report-svg')), await readdir(path('run-svg')));
    t.regex(await readFile(path('report-report'), 'utf8'), /^<!doctype html>/u);
  });

test.serial('report reads every released benchmark and stress result', async (t) => {
  await using outputs = await temporaryFolder();
  const charts = join(outputs.path, 'charts.svg');
  for (const name of releasedResults) {
    const file = releasedFile(name);
    const { code, stdout, stderr } = await inProcess(['report', file, '--svg', charts]);
    t.is(code, /^(?:Failed|Not tested): /mu.test(stdout) ? 1 : 0, `${file}: ${stderr}`);
    t.notRegex(stdout + (await readFile(charts, 'utf8')), /undefined|NaN/u, file);
  }
});

test.serial(
  'report refuses a limit that the result lacks, its own input as an output, and half a result',
  async (t) => {
    await using folder = await temporaryFolder();
    const file = join(folder.path, 'a.json');
    const half = join(folder.path, 'half.json');
    await inProcess(`${simulated} --elections 3 --json`.split(' ').concat(file));
    const text = await readFile(file, 'utf8');
    await writeFile(half, text.replace('"cluster":', '"other":'));
    for (const [words, message] of [
      [[file, '--fail-above', 'write-p99=1s'], /only `electorate\sstress`/u],
      [[file, '--csv', file, '--force'], /differ\sfrom\sthe\sresult/u],
      [[half], /half\.json\sis\snot\sa\swhole\sresult/u],
    ] as const) {
      const { code, stderr } = await inProcess(['report', ...words]);
      t.not(code, 0);
      t.regex(stderr, message);
    }
    t.is(await readFile(file, 'utf8'), text);
  },
);

test.serial('bench refuses what cannot go with a load before anything starts', async (t) => {
  for (const [flags, message] of [
    ['--contention burners:1,2', /write burners:1,burners:2/u],
    ['--contention burner:1', /--contention/u],
    ['--contention none --duration 5s', /--duration.*--elections/u],
    ['--contention none --runs 2', /--runs/u],
    ['--contention burners:1 --engine simulation', /in a simulation/u],
    ['--contention none --fault start', /starts no new nodes/u],
    ['--contention none --page', /--page/u],
    ['--contention burners:1 --system electorate', process.platform === 'win32' ? /./u : /processes:1/u],
    ['--election-jitter 100% --election-timeout adaptive', /--election-jitter/u],
  ] as const) {
    const { code, stderr } = await inProcess(['bench', ...flags.split(' ')]);
    t.is(code, 2, flags);
    t.regex(stderr.replaceAll(/\s+/gu, ' '), message, flags);
  }
});

test.serial(
  'regression: a comparison of profiles states the range of plain Raft, which can grow with the timeout',
  async (t) => {
    await using folder = await temporaryFolder();
    const line = `${simulated} --elections 5 --profile standard,vanilla --election-timeout 100,200,400`.split(
      ' ',
    );
    const page = join(folder.path, 'a.html');
    await inProcess([...line, '--report', page]);
    t.regex(flat(await readFile(page, 'utf8')), /Plain Raft draws its timeout from T to T \+ 150 ms/u);
    await inProcess([
      ...line,
      '--election-jitter',
      '100%',
      '--report',
      page,
      '--svg',
      folder.path,
      '--json',
      join(folder.path, 'a.json'),
    ]);
    t.regex(flat(await readFile(page, 'utf8')), /Plain Raft draws its timeout from T to 2T/u);
    const { cells } = JSON.parse(await readFile(join(folder.path, 'a.json'), 'utf8'));
    for (const { cell } of cells) t.is(cell.cluster.electionJitterMs, cell.cluster.electionTimeoutMs);
    const trends = (await readdir(folder.path)).filter((name) => name.startsWith('election-latency-by'));
    t.deepEqual(trends, ['election-latency-by-election-timeout.svg']);
    const chart = await readFile(join(folder.path, trends[0] ?? ''), 'utf8');
    t.deepEqual(chart.match(/(?<=<text x="36"[^>]*>)[^<]+/gu), ['profile standard', 'profile vanilla']);
  },
);

test.serial('regression: a rival in the winning term is not counted as a further round', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'a.json');
  const line = `${simulated} --profile vanilla --link-delay 10 --election-jitter 50 --elections 100 --json`;
  const { stdout } = await inProcess([...line.split(' '), file]);
  const { elections } = JSON.parse(await readFile(file, 'utf8')).cells[0];
  const countOf = (field: string): number => elections.filter((each: never) => each[field] > 1).length;
  t.true(countOf('rounds') > 2 * countOf('termSteps'));
  t.regex(
    stdout.replaceAll('\n', ' '),
    new RegExp(` ${countOf('termSteps')} of 100 elections needed more than one term`, 'u'),
  );
});
