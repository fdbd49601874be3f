/** Tests the CLI in this process: its help, and the input that it rejects before anything starts. */
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { Command } from 'commander';
import { checks } from '../../src/cli/checks.js';
import { certificates } from '../../src/cli/certificates.js';
import { measuring } from '../../src/cli/experiments.js';
import { host } from '../../src/cli/host.js';
import { report } from '../../src/cli/report.js';
import { results } from '../../src/cli/results.js';
import { status } from '../../src/cli/status.js';
import { up } from '../../src/cli/up.js';
import { resolveClusterOptions } from '../../src/base/options/cluster-options.js';
import { saveListeners } from './in-process.js';
import { programWith } from './program-with.js';

function programOf(): Command {
  return programWith([up, ...measuring, ...results, host, certificates, status, ...checks]);
}

test('every help fits 80 columns, shows every default and an example, and uses no formula symbols', (t) => {
  const { commands } = programOf();
  t.true(commands.length > 6);
  for (const command of commands) {
    let help = '';
    command
      .configureOutput({ writeOut: (text) => void (help += text), getOutHelpWidth: () => 80 })
      .outputHelp();
    const name = command.name();
    t.deepEqual(
      help.split('\n').filter((line) => line.length > 80),
      [],
      name,
    );
    t.regex(help, /Examples:\n  electorate /u);
    t.notRegex(help, /(?<![-\w])[TRhr]\b/u, name);
    for (const option of command.options.filter(({ hidden }) => !hidden)) {
      t.true(!option.required || /\(default: .+\)$/u.test(option.description), `${name} ${option.flags}`);
    }
  }
});

test('only commands that can measure writes describe the differences for writes', (t) => {
  for (const { options, name } of programOf().commands.map((each) => ({
    options: each.options,
    name: each.name(),
  }))) {
    if (options.some(({ long }) => long === '--writes')) continue;
    t.deepEqual(
      options.filter(({ description }) => description.includes('with writes')),
      [],
      name,
    );
  }
});

test('the defaults that the help shows are those of a cluster', (t) => {
  const [first] = programOf().commands;
  const shown = new Map(first?.options.map(({ long, description }) => [long, description]));
  const cluster = resolveClusterOptions();
  const expected = {
    '--nodes': cluster.voters.length,
    '--election-timeout': cluster.electionTimeoutMs,
    '--successor-slot': cluster.successorSlotMs,
    '--profile': cluster.profile,
    '--store': cluster.store,
  };
  for (const [flag, value] of Object.entries(expected)) {
    t.true(shown.get(flag)?.endsWith(`(default: ${value})`), shown.get(flag));
  }
});

test('a command that overrides a default shows its own in the help', (t) => {
  const bench = programOf().commands.find((command) => command.name() === 'bench');
  t.regex(
    bench?.options.find(({ long }) => long === '--exit-notice')?.description ?? '',
    /\(default: off\)$/u,
  );
});

for (const [line, message] of [
  [
    'up --heartbeat 200',
    'Expected `--heartbeat <ms>` to be less than `--election-timeout <ms>` (150), got 200',
  ],
  ['up --adaptive-min 20', 'Expected `--adaptive-min <ms>` to be left out unless `--election-timeout <ms>`'],
  [
    'up --store memory --data-dir x',
    "Expected `--data-dir <folder>` to be left out when `--store <kind>` is 'memory'",
  ],
  ['bench --nodes 0', 'Expected `--nodes <count>` to be a whole number from 1 to 101, got 0'],
  [
    'bench --nodes 2',
    'Expected `--nodes <count>` to be at least 3, so that a quorum survives the loss of the leader, got 2',
  ],
  ['bench --nodes 3,x', "Expected `--nodes <count>` to be a whole number from 1 to 101, got 'x'"],
  ['bench --nodes 0x10', "Expected `--nodes <count>` to be a whole number from 1 to 101, got '0x10'"],
  [
    'bench --elections 1e12',
    'Expected `--elections <count>` to be a whole number from 1 to 1000000, got 10000',
  ],
  [
    'bench --fault crash hang',
    "Expected `bench` to be followed only by flags (separate list values with commas and no spaces, as in --nodes 3,5, and quote a value with spaces), got 'hang'",
  ],
  [
    'bench --election-timeout 150,slow',
    "Expected `--election-timeout <ms>` to be a number of milliseconds or 'adaptive', got 'slow'",
  ],
  ['bench --fail-above 1,500', 'Expected `--fail-above <limits>` to have one limit for each figure'],
  ['bench --fault crash,fire', "Expected `--fault <kind>` to be one of 'crash', "],
  [
    'bench --fault cut-in --profile vanilla',
    'Expected `--fault <kind>` to be a different fault when the rule',
  ],
  [
    'bench --client-interval 5',
    'Expected `--client-interval <ms>` to be omitted without `--clients <count>`, got 5',
  ],
  [
    'bench --engine simulation --niceness 5',
    'Expected `--niceness <number>` to be omitted in a simulation, which models only',
  ],
  [
    'bench --link-delay uniform:5',
    'Expected `--link-delay <delay>` to be a number of milliseconds or a distribution',
  ],
  ['bench --link-delay -1', 'Expected `--link-delay <delay>` to be from 0 to '],
  [
    'bench --store-delay uniform:5:1',
    'Expected `--store-delay <delay>` to be at least the shortest delay (5), got 1',
  ],
  ...['--json <file>', '--report <file>', '--svg <folder>'].map((flag) => [
    `bench ${flag.split(' ')[0]}=`,
    `Expected \`${flag}\` to be a path`,
  ]),
  ['bench --json /no/such/x.json', 'Expected `--json <file>` to be a file in a writable folder'],
  ['bench --json test', 'Expected `--json <file>` to be a file in a writable folder'],
  ['bench --json package.json/x.json', 'Expected `--json <file>` to be a file in a writable folder'],
  ['certificates a/b', 'Expected `replicas[0]` to be 1 to 64 letters'],
  ['certificates a A', "Expected `replicas` to be distinct, ignoring case, got [ 'a', 'A' ]"],
  ['certificates --out package.json a', 'Expected `--out <folder>` to be a writable folder'],
  [
    'bench --nodes 3,5 --report /no/such/x.html',
    'Expected `--report <file>` to be a file in a writable folder',
  ],
  ['bench --svg /no/such/x', 'Expected `--svg <folder>` to be a writable folder'],
  ['bench --json same --report ./same', 'Expected `--report <file>` to differ from `--json <file>`'],
  ['stress --contention burners:4x,hurry:3', 'Expected `--contention <list>` to be `none` or like burners:4'],
  [
    'stress --contention hog:100/500@n9',
    'Expected `--contention <list>` to name only nodes of the cluster (n1, n2, n3, n4, n5) or one of @current-leader, @all',
  ],
  ['stress --duration 100', 'Expected `--duration <ms>` to be at least 500, got 100'],
  ['ablate --exit-notice on', 'Expected `--exit-notice <on|off>` to be off in an ablation'],
  ['stress --fault start', 'Expected `--fault <kind>` to be a fault that starts no new nodes'],
  ['up --data-dir x --keep', 'Expected `--keep` to be false when `--data-dir <folder>` is set'],
  ['advise --false-elections 0', 'Expected `--false-elections <rate>` to be greater than 0'],
  ['figure-16 --ranges 150-301', 'Expected `--ranges <list>` to be among 150-150, 150-151'],
  ['explain /no/such/result.json', 'Cannot read /no/such/result.json: ENOENT'],
  ['explain package.json', 'package.json is not an electorate result'],
  [
    'explain x --election 1 --slowest 2',
    'Expected `--slowest <count>` to be omitted with `--election <number>`, got 2',
  ],
  ['compare x y --max-regression -1', 'Expected `--max-regression <percent>` to be from 0 to '],
  [
    'compare x y z',
    'Expected `results` to be an even number of files (baseline results, then as many new results), got 3',
  ],
  ['simulate --nodes 1,3', 'Expected `--nodes <list>` to be 2 or more, unless'],
  ['simulate --profile etcd', "Expected `--profile <name>` to be 'designs'"],
  [
    'explore --profile etcd',
    "Expected `--profile <name>` to be 'standard' or 'vanilla' (for etcd, use `--design",
  ],
  [
    'bench --profile etcd',
    "Expected `--profile <name>` to be 'standard' or 'vanilla' (for etcd, use `--design",
  ],
  ['explore --profile standard --design etcd', 'Expected `--profile <name>` to be left out when `--design'],
  ['simulate --seeds 0', 'Expected `--seeds <count>` to be a whole number from 1'],
  ['simulate --replay 5 --json x', 'Expected `--json <file>` to be omitted with `--replay <seed>`'],
  ['simulate --threads 0.5', 'Expected `--threads <count>` to be a whole number from 1 to 256, got 0.5'],
] as [line: string, message: string][]) {
  test.serial(`refused before anything starts, by the name of the flag: ${line}`, async (t) => {
    t.teardown(saveListeners());
    const error = await t.throwsAsync(programOf().parseAsync(line.split(' '), { from: 'user' }));
    t.true(error?.message.startsWith(message), error?.message);
  });
}

test.serial('a data directory that belongs to something else is rejected and left unchanged', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-foreign-'));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  t.teardown(saveListeners());
  await writeFile(join(folder, 'diary.txt'), 'mine');
  await t.throwsAsync(programOf().parseAsync(['up', '--data-dir', folder], { from: 'user' }), {
    code: 'storeForeign',
  });
  t.deepEqual(await readdir(folder), ['diary.txt']);
});

test.serial('regression: report blames a second file on the command, and not on --report', async (t) => {
  t.teardown(saveListeners());
  await t.throwsAsync(programWith([report]).parseAsync(['report', 'a.json', 'b.json'], { from: 'user' }), {
    message: "Expected `report` to be called as `electorate report <result>`, got 'b.json'",
  });
});
