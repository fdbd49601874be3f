/** Runs whole commands in this process, in simulation where real threads do not matter. */
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { checkOutput, resolveOutputs, writePage } from '../../src/cli/output/output.js';
import { isFaultInduced } from '../../src/lab/result/election.js';
import { readResult } from '../../src/lab/result/read.js';
import type { HistoriesResult } from '../../src/core-simulator/checks/histories.js';
import { planHistory, runHistory } from '../../src/core-simulator/checks/history.js';
import { testRequiring } from '../support/requirements.js';
import { inProcess, replace } from './in-process.js';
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
    const repeated = await inProcess([...sweep, 'p50=1ms', '--fail-above', 'p99=1s', '--seed', '2']);
    t.is(repeated.code, 1, 'a second limit does not replace the first');
    t.regex(repeated.stderr, /^warning: --seed is given more than once/u);
    const overridden = await inProcess([...sweep, '100', '--fail-above', '300']);
    t.is(overridden.code, 0, overridden.stderr);
    t.regex(overridden.stderr, /^warning: --fail-above 100 has no effect/u);
    const writes = await inProcess(['bench', '--writes', '--fail-above', '200']);
    t.regex(writes.stderr, /^error: Expected `--fail-above <limits>` to be omitted with `--writes`/u);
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

test.serial('--csv replaces its own earlier output, and no other file', async (t) => {
  const csv = join(await folderOf(t), 'a.csv');
  for (const sizes of ['3,5', '3,5,7'])
    t.is((await inProcess([...simulated, '--nodes', sizes, '--csv', csv])).code, 0);
  t.is((await readFile(csv, 'utf8')).split('\n').length, 1 + 9 + 1);
  await writeFile(csv, 'name,salary\n');
  t.is((await inProcess([...simulated, '--csv', csv])).code, 2);
});

test.serial(
  'without a file name, the result and its report go to new files in the temporary directory',
  async (t) => {
    const { stdout, left } = await inProcess(simulated);
    t.deepEqual(left.map((name) => name.replace(/^.*\./u, '')).toSorted(), ['html', 'json']);
    for (const name of left) t.true(stdout.includes(name));
  },
);

test.serial('lists of values make cases, which explain names and compare shows side by side', async (t) => {
  const folder = await folderOf(t);
  const [before, after] = [join(folder, 'before.json'), join(folder, 'after.json')];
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

test.serial(
  'without a terminal, up prints a line for each event and lists the stores that it keeps',
  async (t) => {
    const end = { at: 'is elected', by: 'SIGTERM' } as const;
    const { code, stdout, left } = await inProcess(['up', ...brisk, '--keep'], { interrupt: end });
    t.is(code, 143);
    t.is(left.length, 1);
    t.regex(stdout, new RegExp(`^Data folder \\(kept after exit\\): /.*/${left[0]}$`, 'mu'));
    // The voters are unknown for an election that ended before the command subscribed.
    t.regex(stdout, /^ +\d+\.\d{3} {2}n\d is elected in term \d+(?:, by n\d and n\d)?$/mu);
  },
);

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
  const [first = '', , last = ''] = shards;
  const gap = await inProcess(['merge', first, last]);
  t.is(gap.code, 1);
  t.regex(gap.stdout, /2 to 3/u);
  t.is((await inProcess(['merge', first, first])).code, 2);
});

test.serial('two commands that start together get different temporary files', async (t) => {
  const folder = await folderOf(t);
  const now = new Date().toISOString();
  t.teardown(replace(Date.prototype, { toISOString: () => now }));
  for (const _ of [1, 2]) await inProcess(simulated, { env: { TMPDIR: folder } });
  t.is((await readdir(folder)).length, 4);
});

test.serial('a number split by a comma is first shown as two cases', async (t) => {
  const { stderr } = await inProcess([...simulated, '--heartbeat', '0,15']);
  t.regex(stderr, /^Running 2 cases: heartbeat 0; heartbeat 15\n/u);
});

testRequiring('/dev/full').serial(
  'an unwritable JSON file loses neither the tables nor the report, and one line says what is lost',
  async (t) => {
    const folder = await folderOf(t);
    const [json, report, svg] = ['full.json', 'a.html', 'charts'].map((name) => join(folder, name));
    await symlink('/dev/full', `${json}`);
    const args = ['--json', `${json}`, '--report', `${report}`, '--svg', `${svg}`];
    const { code, stdout, stderr } = await inProcess([...simulated, ...args]);
    t.is(code, 1);
    t.true(stdout.length > 500);
    t.deepEqual((await readdir(folder)).toSorted(), ['a.html', 'charts', 'full.json']);
    // On a busy machine a progress line comes first.
    t.regex(stderr, /error: Cannot write .*full\.json: ENOSPC[^\n]+\n$/u);
  },
);

test.serial('a file that is not a result of this command is replaced only with --force', async (t) => {
  const folder = await folderOf(t);
  const [diary, result, page] = [join(folder, 'diary'), join(folder, 'a.json'), join(folder, 'a.html')];
  await writeFile(diary, 'mine');
  await writeFile(result, '{"schema":"electorate/1","experiment":"stress"}');
  await writePage(page, '<!doctype html><script>{"experiment":"bench"}</script>');
  for (const json of [diary, result, page]) {
    t.throws(() => resolveOutputs({ json }, '"experiment":"bench"'), { code: 'invalidOption' }, json);
    t.is(resolveOutputs({ json, force: true }, '"experiment":"bench"').json, json);
  }
  t.is(resolveOutputs({ json: result }, '"experiment":"stress"').json, result);
  t.throws(() => resolveOutputs({ report: result }, ''), { code: 'invalidOption' });
  t.is(resolveOutputs({ report: page }, '').report, page);
  const { code, stderr } = await inProcess([...simulated, '--json', diary]);
  t.is(code, 2);
  t.true(stderr.includes('--force') && stderr.includes(diary), stderr);
  t.is(await readFile(diary, 'utf8'), 'mine');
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

test.serial('--svg NAME.svg writes all charts to one file, and replaces only its own', async (t) => {
  const folder = await folderOf(t);
  const pathOf = (name: string): string => join(folder, name);
  await mkdir(pathOf('old.svg'));
  await writeFile(pathOf('drawing.svg'), '<svg/>');
  for (const [at, path] of ['all.svg', 'all.svg', 'old.svg', 'new.svg/'].entries()) {
    const { code, stderr } = await inProcess([...simulated, '--svg', pathOf(path)]);
    // Earlier releases made a folder of a new name.
    t.deepEqual([code, stderr.includes('writes all charts')], [0, at === 0], path);
  }
  const charts = await readdir(pathOf('old.svg'));
  t.true(charts.length > 0);
  t.deepEqual(await readdir(pathOf('new.svg')), charts);
  const all = await readFile(pathOf('all.svg'), 'utf8');
  for (const chart of charts) {
    const [, title] =
      /<title id="title">(.*?)</u.exec(await readFile(pathOf(`old.svg/${chart}`), 'utf8')) ?? [];
    t.true(all.includes(`>${title}</text>`), chart);
  }
  t.regex((await inProcess([...simulated, '--svg', pathOf('drawing.svg')])).stderr, /use `--force`/u);
});

for (const line of [
  'simulate --seeds 1 --seed 1 --threads 1 --profile replicas --nodes 1',
  'simulate --replay 1 --profile replicas --nodes 1',
  'explore --states 1 --nodes 1 --terms 1 --log-length 1 --in-flight 1 --crashes 1',
]) {
  test.serial(`a count of one has a singular noun: ${line}`, async (t) => {
    const { stdout } = await inProcess(line.split(' '));
    t.regex(stdout, /\b1\snode\b/u);
    t.notRegex(stdout, /(?<![\w.,])1\s(?:histor|node|seed|term|entr|message|state|fault|step|crash)\w*s\b/u);
  });
}

/** Runs a command whose stderr looks like a terminal of 40 columns, and returns all that it writes there. */
async function onTerminal(t: ExecutionContext, args: readonly string[]): Promise<string> {
  t.teardown(replace(process.stderr, { isTTY: true, columns: 40 }));
  return (await inProcess(args)).stderr;
}

test.serial('warnings and errors about flags wrap at the width of a terminal', async (t) => {
  const output = await onTerminal(t, 'stress --nodes 3 --nodes 5 --duration 3'.split(' '));
  t.regex(output, /warning: --nodes.*error: Expected/su);
  t.deepEqual(
    output.split('\n').filter((line) => line.length > 40),
    [],
  );
});

test.serial(
  'a warning during an experiment replaces the progress bar instead of continuing its line',
  async (t) => {
    const output = await onTerminal(t, [...simulated, '--profile', 'vanilla', '--successor-slot', '5']);
    t.regex(output.replaceAll('\u001B[K', ''), /░ 0 %.*\rwarning: /su);
  },
);

/** Recorded by a released version. */
const recording = fileURLToPath(new URL('../../../test/released/results/recording.html', import.meta.url));

const up = ['up', '--nodes', '3', '--store', 'memory'];

test.serial('up records a cluster until it is stopped, and replay plays the recording back', async (t) => {
  const folder = await folderOf(t);
  const file = join(folder, 'cluster.html');
  const ended = await inProcess([...up, '--record', file], {
    interrupt: { at: 'is elected', by: 'SIGTERM' },
  });
  t.is(ended.code, 143, ended.stderr);
  const replayed = await inProcess(['replay', file]);
  t.is(replayed.code, 0, replayed.stderr);
  t.regex(replayed.stdout, /^ +\d+\.\d{3} {2}n\d is elected in term \d+/mu);
  t.true(replayed.stdout.trimEnd().endsWith('/cluster.html'));
  // A new recording may overwrite the file.
  t.notThrows(() => checkOutput('record', file, false));
});

test.serial('a file that is not a recording is neither replayed nor overwritten', async (t) => {
  const folder = await folderOf(t);
  const file = join(folder, 'notes.html');
  await writeFile(file, 'notes');
  const refused = await inProcess([...up, '--record', file]);
  t.is(refused.code, 2);
  t.regex(refused.stderr, /^error: Expected `--record <file>` to be a new file/u);
  t.is(await readFile(file, 'utf8'), 'notes');
  t.is((await inProcess(['replay', file])).code, 2);
  t.is((await inProcess(['replay', join(folder, 'none.html')])).code, 2);
});

test.serial(
  'an untrusted recording cannot inject markup: a field of the wrong type is named in the error',
  async (t) => {
    const folder = await folderOf(t);
    const [file, picture] = [join(folder, 'cluster.html'), join(folder, 'election.svg')];
    const text = await readFile(recording, 'utf8');
    await writeFile(file, text.replace('"term":2', '"term":"<script>alert(1)<\\/script>"'));
    const refused = await inProcess(['replay', file, '--picture', picture]);
    t.is(refused.code, 2);
    t.regex(
      refused.stderr,
      /^error: Expected `moments\[\d+\]\.change\.term` in .*cluster\.html to be a number$/mu,
    );
    await t.throwsAsync(readFile(picture), { code: 'ENOENT' });
  },
);

for (const [flags, rules] of [
  ['--nodes 1 --store memory --speed 10', '{ exitNotice: false }'],
  [
    '--exit-notice on --store disk --placement threads --routing supervisor --niceness 0',
    '{ exitNotice: true }',
  ],
] as const)
  test.serial(`up --engine simulation ${flags} elects a leader, and records its script`, async (t) => {
    const file = join(await folderOf(t), 'cluster.html');
    const args = ['up', '--engine', 'simulation', '--record', file, ...flags.split(' ')];
    await inProcess(args, { interrupt: { at: 'is elected', by: 'SIGINT' } });
    const story = await readFile(file, 'utf8');
    t.regex(story, /id="story">[^]*is elected/u);
    const script = /"script":"([^"]*)"/u.exec(story)?.[1] ?? '';
    t.true(script.includes("engine: 'simulation'") && script.includes(`rules: ${rules}`), script);
    t.false(script.includes('speed'));
  });

for (const [need, line, env] of [
  ['/proc', 'up', { TMPDIR: '/proc' }],
  ['posix', 'bench', { TMPDIR: '/none' }],
  ['posix', 'stress --contention none --duration 500ms', { TMPDIR: '/none' }],
] as const) {
  testRequiring(need).serial(
    `exits with 2 and at most one line of explanation: $electorate ${line} ${JSON.stringify(env)}`,
    async (t) => {
      const { code, stderr } = await inProcess(line.split(' '), { env });
      t.is(code, 2, stderr);
      t.regex(stderr, /^error: [^\n]+\n$/u);
    },
  );
}

testRequiring('posix').serial(
  'an unwritable temporary directory is named, without blaming an option that was not given',
  async (t) => {
    const { code, stderr } = await inProcess(simulated, { env: { TMPDIR: '/no/such' } });
    t.is(code, 2);
    t.regex(stderr, /^error: [^\n]*\/no\/such [^\n]*TMPDIR[^\n]*\n$/u);
    t.false(stderr.includes('--json'));
  },
);

test.serial('exits with 2 and says what to do: $electorate bench --system utf-16.mjs', async (t) => {
  const adapter = join(await folderOf(t), 'utf-16.mjs');
  await writeFile(adapter, '\uFEFFexport default {};', 'utf16le');
  const { code, stderr } = await inProcess(['bench', '--system', adapter]);
  t.regex(stderr, /to be saved as UTF-8/u);
  t.is(code, 2);
});
