/** Runs whole commands in child processes, in simulation where real threads do not matter. */
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { isFaultInduced } from '../../src/lab/result/election.js';
import { readResult } from '../../src/lab/result/read.js';
import { planHistory, runHistory } from '../../src/simulation/checks/history.js';
import type { HistoriesResult } from '../../src/simulation/checks/histories.js';
import { electorate, shell } from './electorate.js';

async function folderOf(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-commands-'));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

const brisk = '--nodes 3 --election-timeout 60 --heartbeat 12'.split(' ');
const simulated = 'bench --engine simulation --elections 60 --seed 1'.split(' ');

test.serial('bench measures a real cluster, and explain describes its elections', async (t) => {
  const json = join(await folderOf(t), 'a.json');
  const bench = await electorate(['bench', ...brisk, '--elections', '2', '--seed', '3', '--json', json]);
  t.is(bench.code, 0, bench.stderr);
  t.deepEqual(bench.left, [], 'the disk stores were temporary');
  t.true(bench.stdout.endsWith(`JSON result: ${json}\n`));
  const { cells, complete, machine } = await readResult(json);
  t.true(complete);
  t.is(machine.node, process.version);
  t.like(cells[0]?.cell, { fault: 'crash', cluster: { electionTimeoutMs: 60, seed: 3, store: 'disk' } });
  // A busy machine may cause elections without an injected fault.
  const struck = cells[0]?.elections.filter(isFaultInduced) ?? [];
  t.is(struck.length, 2);
  for (const { leader, winner, electedMs, timeline } of struck) {
    t.not(leader, winner);
    // Without an exit notice, no follower suspects the leader before its timeout, counted from the last heartbeat.
    const heardMs = timeline?.heard.map(({ atMs }) => atMs) ?? [];
    t.true((electedMs ?? 0) > Math.min(...heardMs) + 60 - 1, `${electedMs} after ${heardMs.join(', ')}`);
  }
  const count = cells[0]?.elections.length ?? 0;
  const told = await electorate(['explain', json, '--election', '2']);
  t.regex(told.stdout, new RegExp(`^Election 2 of ${count}\n`, 'u'), told.stderr);
  const beyond = await electorate(['explain', json, '--election', '99']);
  t.is(beyond.code, 2);
  t.is(
    beyond.stderr,
    `error: Expected \`--election <number>\` to be a whole number from 1 to ${count}, got 99\n`,
  );
});

test.serial(
  'bench injects faults for the given duration, and finishes the election in progress',
  async (t) => {
    const json = join(await folderOf(t), 'a.json');
    const bench = ['bench', ...brisk, '--store', 'memory', '--duration', '1.5s', '--json', json];
    const { code, stderr } = await electorate(bench);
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
  const bench = await electorate(['bench', ...brisk, ...short, '--json', json]);
  t.is(bench.code, 0, bench.stderr);
  t.is((await readResult(json)).cells[0]?.throughput.length, 1);
  const told = await electorate(['explain', json]);
  t.is(told.code, 0, told.stderr);
  t.regex(told.stdout, /no elections/u);
});

test.serial('bench fails if no leader is elected', async (t) => {
  const slow = ['--link-delay', '200', '--elections', '1'];
  t.is((await electorate(['bench', '--engine', 'simulation', ...slow])).code, 1);
});

test.serial('--json - writes the result to stdout and nothing else, and the report to stderr', async (t) => {
  const { code, stdout, stderr } = await electorate([...simulated, '--json', '-']);
  t.is(code, 0);
  t.is((JSON.parse(stdout) as { schema: string }).schema, 'electorate/1');
  t.regex(stderr, /^Election latency: p50 /mu);
});

test.serial(
  'bench exits with 1 when the median election latency exceeds a limit, and names the case',
  async (t) => {
    const sweep = [...simulated, '--election-timeout', '50,150', '--fail-above'];
    const above = await electorate([...sweep, '0.1s']);
    t.is(above.code, 1, above.stderr);
    t.regex(above.stdout, /137 ms exceeds the limit of 100 ms \(election timeout\s150\)\.\n$/u);
    t.is((await electorate([...sweep, '200ms'])).code, 0);
    const repeated = await electorate([...sweep, 'p50=1ms', '--fail-above', 'p99=1s', '--seed', '2']);
    t.is(repeated.code, 1, 'a second limit does not replace the first');
    t.regex(repeated.stderr, /^warning: --seed is given more than once/u);
    const overridden = await electorate([...sweep, '100', '--fail-above', '300']);
    t.is(overridden.code, 0, overridden.stderr);
    t.regex(overridden.stderr, /^warning: --fail-above 100 has no effect/u);
    const writes = await electorate(['bench', '--writes', '--fail-above', '200']);
    t.regex(writes.stderr, /^error: Expected `--fail-above <limits>` to be omitted with `--writes`/u);
  },
);

test.serial('a benchmark with one case that is killed leaves its elections so far', async (t) => {
  const json = join(await folderOf(t), 'a.json');
  const bench = ['bench', ...brisk, '--store', 'memory', '--duration', '20s', '--json', json];
  t.is((await electorate(bench, { at: ' left: ', by: 'SIGKILL' })).code, null);
  const { complete, cells } = await readResult(json);
  t.false(complete);
  t.true((cells[0]?.elections.length ?? 0) > 0);
});

test.serial('stress names its cases after the listed values, and applies limits to each', async (t) => {
  const csv = join(await folderOf(t), 'a.csv');
  const flags = '--contention none --nodes 3 --store memory --duration 500 --election-timeout 400,800';
  const { code, stdout } = await electorate([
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
  await electorate([...bench, '--elections', '50000', '--fault', 'hang'], { at: ' left: ', by: 'SIGINT' });
  t.deepEqual((await readdir(folder)).toSorted(), [
    'a.csv',
    'a.html',
    'a.unfinished.csv',
    'a.unfinished.html',
  ]);
  t.is((await readFile(join(folder, 'a.csv'), 'utf8')).split('\n').length, 5);
});

test.serial('two commands that start together get different temporary files', async (t) => {
  const folder = await folderOf(t);
  const bench = `$electorate ${simulated.join(' ')}`;
  await shell(`${bench} & ${bench} & wait`, { TMPDIR: folder });
  t.is((await readdir(folder)).length, 4);
});

test.serial('--csv replaces its own earlier output, and no other file', async (t) => {
  const csv = join(await folderOf(t), 'a.csv');
  for (const sizes of ['3,5', '3,5,7'])
    t.is((await electorate([...simulated, '--nodes', sizes, '--csv', csv])).code, 0);
  t.is((await readFile(csv, 'utf8')).split('\n').length, 1 + 180 + 1);
  await writeFile(csv, 'name,salary\n');
  t.is((await electorate([...simulated, '--csv', csv])).code, 2);
  t.regex(
    (await electorate([...simulated, '--csv', '-'])).stdout,
    /^case,fault,run,.*\n(?:case 1,.*\n){60}$/u,
  );
});

test.serial('explain reads the result that another command writes to a pipe', async (t) => {
  const bench = `$electorate ${simulated.join(' ')} --json - 2> /dev/null`;
  const { stdout, stderr } = await shell(`${bench} | $electorate explain -`);
  t.regex(stdout, /^Election \d+ of 60\n/u, stderr);
  t.is((await shell('$electorate explain - < /dev/null')).stderr, 'error: stdin is empty\n');
});

test.serial(
  'without a file name, the result and its report go to new files in the temporary directory',
  async (t) => {
    const { stdout, left } = await electorate(simulated);
    t.deepEqual(left.map((name) => name.replace(/^.*\./u, '')).toSorted(), ['html', 'json']);
    for (const name of left) t.true(stdout.includes(name));
  },
);

test.serial('lists of values make cases, which explain names and compare shows side by side', async (t) => {
  const folder = await folderOf(t);
  const [before, after] = [join(folder, 'before.json'), join(folder, 'after.json')];
  const lists = ['--nodes', '3,5', '--profile', 'standard,vanilla'];
  t.is((await electorate([...simulated, ...lists, '--json', before])).code, 0);
  t.is((await electorate([...simulated, ...lists, '--election-timeout', '200', '--json', after])).code, 0);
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
  const told = await electorate(['explain', before, '--cell', '3', '--election', '7']);
  // An election's number takes precedence over a 3 in a case name.
  t.regex(told.stdout, /^Election 7 of 60, nodes 5, profile standard\n/u, told.stderr);
  const nowhere = await electorate(['explain', before, '--election', '7']);
  t.regex(
    nowhere.stderr,
    /^error: Expected `--election <number>` to be used with `--cell <which>`, set to one of 1 \(nodes 3, profile standard\), 2 /u,
  );

  t.is((await electorate(['compare', before, after])).code, 1);
  t.is((await electorate(['compare', before, after, '--max-regression', '70'])).code, 0);

  t.is((await electorate([...simulated, '--profile', 'vanilla,standard', '--json', after])).code, 0);
  const fewer = await electorate(['compare', before, after, '--format', 'json']);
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
    const { code, stdout, left } = await electorate(['up', ...brisk, '--keep'], end);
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
  const few = [...simulate, '--seeds', '2', '--seed', '7', '--json', json];
  const { code, stdout, stderr } = await electorate(few);
  t.is(code, 0, stderr);
  t.regex(stdout, /^No invariant violations in 2 seeds\.\n/u);
  t.like(JSON.parse(await readFile(json, 'utf8')), { seeds: 2, failedSeeds: [], failures: [] });
  const replayed = await electorate([...simulate, '--replay', '7']);
  const { hash } = runHistory(planHistory(7, { profile: 'mixed', nodes: [3] }));
  t.true(replayed.stdout.endsWith(` trace ${hash}.\n`), replayed.stdout);
  t.true(replayed.stdout.includes('\nSeed 7 passed: '));
});

test.serial('simulate replays a history of the members profile, also in a group of one', async (t) => {
  const { code, stdout, stderr } = await electorate([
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

test.serial('on Ctrl-C, explore prints its findings so far', async (t) => {
  const { code, stdout } = await electorate(['explore'], { at: 'depth 4', by: 'SIGINT' });
  t.is(code, 130);
  t.regex(stdout, /^No invariant violations in [\d,]+ states\. The search ended before/u);
});

test.serial('an unknown command or option exits with 2 and suggests a similar one', async (t) => {
  const { code, stderr } = await shell('$electorate bnech; $electorate bench --node 3');
  t.is(code, 2);
  t.regex(stderr, /unknown command 'bnech'\n\(Did you mean bench\?\)/u);
  t.regex(stderr, /unknown option '--node'\n\(Did you mean --nodes\?\)/u);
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
    const flags = ['--seeds', '7', '--nodes', '3', '--threads', '1', '--json', json];
    const { code, stderr } = await electorate(['simulate', ...flags, ...more]);
    t.is(code, 0, stderr);
    return json;
  };
  const shards = [
    await run('1', '--shard', '1/3'),
    await run('2', '--shard', '2/3'),
    await run('3', '--shard', '3/3'),
  ];
  const merged = join(folder, 'merged.json');
  t.is((await electorate(['merge', ...shards.toReversed(), '--json', merged])).code, 0);
  t.deepEqual(await sumOf(merged), await sumOf(await run('whole', '--seed', '0')));
  const [first = '', , last = ''] = shards;
  const gap = await electorate(['merge', first, last]);
  t.is(gap.code, 1);
  t.regex(gap.stdout, /2 to 3/u);
  t.is((await electorate(['merge', first, first])).code, 2);
});
