/** What users type and pass in good faith either works as they meant it, or gets an error with the remedy. */
import { mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { temporaryFolder } from '../cluster/support.js';
import { electorate, shell } from './electorate.js';

const folder = await temporaryFolder();
const pathOf = (name: string): string => join(folder.path, name);
/** Runs a command line in the folder, with a heap of 64 MiB. */
const run = (line: string): ReturnType<typeof shell> =>
  shell(`cd "$TMPDIR" && ${line}`, { TMPDIR: folder.path, NODE_OPTIONS: '--max-old-space-size=64' });
const simulated = '$electorate bench --engine simulation --elections 2';

const names = ['nodes 30', 'nodes 3', '1', '3', 'twin', 'twin'];
const result = await runExperiment(
  'bench',
  names.map((name, at) => ({ name, engine: 'simulation', elections: at + 1 })),
);
writeFileSync(pathOf('names.json'), JSON.stringify(result));
writeFileSync(pathOf('utf-16.mjs'), Buffer.from('\uFEFFexport default {};', 'utf16le'));
for (const [name, start] of Object.entries({
  'zeros.json': '',
  'one-line.json': '{"schema":"',
  'many.json': `{"cells":[{"elections":[\n${'{"a":[{}]},\n'.repeat(2e6)}`,
})) {
  writeFileSync(pathOf(name), start);
  truncateSync(pathOf(name), 2 ** 28);
}

test.after.always(() => folder[Symbol.asyncDispose]());

const hundred = Array.from({ length: 100 }, (_, at) => at + 100).join(',');
for (const [line, message] of [
  ['$electorate help bnech', /^error: unknown command 'bnech'\n\(Did you mean bench\?\)\n$/u],
  ['$electorate bench --duration 3', /got 3\. A number without a unit is in milliseconds: .* write 3s/u],
  ['$electorate advise --watch 5', /write 5s/u],
  ['$electorate stress --duration 3600 --runs 0', /^error: Expected `--runs/u],
  ['$electorate stress --duration 3600ms --runs 0', /^error: Expected `--runs/u],
  ['$electorate stress --duration 10000 --runs 0', /^error: Expected `--runs/u],
  ['$electorate bench --system utf-16.mjs', /to be saved as UTF-8/u],
  ['$electorate explain names.json --cell twin', /to name one of .*5 \(twin\), 6 \(twin\)/u],
  ['$electorate explain zeros.json', /it is not an electorate result/u],
  ['$electorate explain one-line.json', /too large.*--max-old-space-size/u],
  ['$electorate compare many.json many.json', /too large.*--max-old-space-size/u],
  [
    '$electorate compare a.json ./a.json b.json c.json',
    /^warning: \.\/a\.json counts as more than one round/u,
  ],
  ['$electorate bnech --help', /^error: unknown command 'bnech'\n\(Did you mean bench\?\)\n$/u],
  ['$electorate merge zeros.json', /too large/u],
  ['$electorate replay zeros.json', /too large/u],
  ['yes | $electorate explain -', /Cannot read stdin: it is too large/u],
  [
    `$electorate stress --seed ${hundred} --heartbeat ${hundred} --clients ${hundred} --runs ${hundred}`,
    /at most 1000 cases, got 100,000,000 .* split the sweep/u,
  ],
  ['$electorate bench --engine simulation --elections 1000000', /stay in memory \(split the sweep/u],
] as const) {
  test(`exits with 2 and says what to do: ${line.slice(0, 60)}`, async (t) => {
    const { code, stderr } = await run(line);
    t.regex(stderr, message);
    t.is(code, 2);
  });
}

for (const [which, elections] of [
  ['nodes 3', 2],
  ['1', 3],
  ['3', 4],
  ['6', 6],
  ['30', 1],
] as const) {
  test(`--cell "${which}" prefers an exact name to a number, and that to a part of a name`, async (t) => {
    // The error shows how many elections the selected case has.
    const { stderr } = await electorate([
      'explain',
      pathOf('names.json'),
      '--cell',
      which,
      '--election',
      '9',
    ]);
    t.regex(stderr, new RegExp(`from 1 to ${elections},`, 'u'));
  });
}

test('a value that a list repeats runs twice, under two names and with a warning', async (t) => {
  const { stdout, stderr } = await run(`${simulated} --nodes 3,5,3 --json -`);
  const { cells } = JSON.parse(stdout) as typeof result;
  t.deepEqual(
    cells.map(({ cell }) => cell.name),
    ['nodes 3', 'nodes 5', 'nodes 3 #2'],
  );
  t.regex(stderr, /^warning: --nodes lists 3 more than once/u);
});

/** Runs a command that causes an `ElectorateWarning`, with a flag of Node.js. */
const stderrWith = async (flag: string): Promise<string> =>
  (await run(`export NODE_OPTIONS='${flag}'; ${simulated} --successor-slot 3 --profile vanilla`)).stderr;

test('the warning flags of Node.js and a preloaded listener also apply to the warnings of electorate', async (t) => {
  writeFileSync(pathOf('listen.cjs'), "process.on('warning', ({ name }) => console.error(`heard ${name}`));");
  const [disabled, redirected, heard] = await Promise.all([
    stderrWith('--disable-warning=ElectorateWarning'),
    stderrWith('--redirect-warnings=warnings.txt'),
    stderrWith('--require ./listen.cjs'),
  ]);
  t.notRegex(disabled + redirected, /has no effect/u);
  t.regex(readFileSync(pathOf('warnings.txt'), 'utf8'), /has no effect/u);
  t.regex(heard, /^warning: .* has no effect.*\nheard ElectorateWarning$/mu);
});

test('--svg NAME.svg writes all charts to one file, and replaces only its own', async (t) => {
  mkdirSync(pathOf('old.svg'));
  writeFileSync(pathOf('drawing.svg'), '<svg/>');
  for (const [at, path] of ['all.svg', 'all.svg', 'old.svg', 'new.svg/'].entries()) {
    const { code, stderr } = await run(`${simulated} --seed 1 --svg ${path}`);
    // Earlier releases made a folder of a new name.
    t.deepEqual([code, stderr.includes('writes all charts')], [0, at === 0], path);
  }
  const charts = readdirSync(pathOf('old.svg'));
  t.true(charts.length > 0);
  t.deepEqual(readdirSync(pathOf('new.svg')), charts);
  const all = readFileSync(pathOf('all.svg'), 'utf8');
  for (const chart of charts) {
    const [, title] =
      /<title id="title">(.*?)</u.exec(readFileSync(pathOf(`old.svg/${chart}`), 'utf8')) ?? [];
    t.true(all.includes(`>${title}</text>`), chart);
  }
  t.regex((await run(`${simulated} --svg drawing.svg`)).stderr, /use `--force`/u);
});

for (const line of [
  'simulate --seeds 1 --seed 1 --threads 1 --profile replicas --nodes 1',
  'simulate --replay 1 --profile replicas --nodes 1',
  'explore --states 1 --nodes 1 --terms 1 --log-length 1 --in-flight 1 --crashes 1',
]) {
  test(`a count of one has a singular noun: ${line}`, async (t) => {
    const { stdout } = await electorate(line.split(' '));
    t.regex(stdout, /\b1\snode\b/u);
    t.notRegex(stdout, /(?<![\w.,])1\s(?:histor|node|seed|term|entr|message|state|fault|step|crash)\w*s\b/u);
  });
}

test('regression: the help of stress lists only the faults that stress accepts', async (t) => {
  const { stdout } = await run('$electorate help stress');
  const listed = /to the leader\):(.*?)\n\n/su.exec(stdout)?.[1]?.match(/[\w-]+/gu);
  t.is(listed?.join(' '), 'crash transfer shutdown hang isolate cut-out cut-in disk-stall');
});

for (const flags of ['--fault kill', '--fault kill --placement processes'])
  test(`regression: stress ${flags} does not advise a placement that stress refuses`, async (t) => {
    const { code, stderr } = await run(`$electorate stress ${flags}`);
    t.regex(stderr, /to be 'crash' with `--contention <list>`, which only acts on threads, got 'kill'/u);
    t.is(code, 2);
  });
