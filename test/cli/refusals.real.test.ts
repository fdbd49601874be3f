/** A command line that would not test what it asks for is refused, and the remedy in the error is accepted. */
import test from 'ava';
import { addCommand, type CommandSpec, type Options } from '../../src/cli/command.js';
import { measuring } from '../../src/cli/experiments.js';
import { optionLines } from '../../src/base/options/option-table.js';
import { Command } from 'commander';
import { inProcess } from './in-process.js';

const simulated = 'stress --engine simulation --seed 1 --nodes 3 --contention stop:5/1min@current-leader';
const real = 'stress --contention none --nodes 3';

function interrupt(name: string): void {
  if (name === 'SIGINT') queueMicrotask(() => process.listeners('SIGINT').at(-1)?.('SIGINT'));
}

/** Runs a command with an interrupt already pending, so that it checks its options but measures nothing. */
async function refusalOf(line: string): Promise<string | null> {
  process.on('newListener', interrupt);
  const { code, stderr } = await inProcess(line.split(' ')).finally(() =>
    process.off('newListener', interrupt),
  );
  return code === 2 ? stderr : null;
}

for (const [line, short, limits, remedy] of [
  ['bench --engine simulation', '--elections 299', 'p99=1s', '--elections 300'],
  ['bench --engine simulation', '--elections 10,40', 'p90=1s,p95=1s', '--elections 60'],
  ['bench --engine simulation', '--elections 5', 'campaign=1s', '--elections 6'],
  ['bench --engine simulation', '--elections 2', 'mean=1s', '--elections 3'],
  [
    'bench --engine simulation',
    '--elections 2',
    'p50=1s,false-elections=2/min',
    '--elections 6 --duration 90s',
  ],
  ['bench', '--duration 10s', 'p99=1s', '--elections 300'],
  [simulated, '--duration 10s', 'false-elections=1/h', '--duration 3h'],
  [`${simulated} --clients 2`, '--duration 10s', 'false-elections=1/h', '--duration 3h --client-interval 22'],
  [simulated, '--duration 10s', 'false-elections=1/h,write-max=1s', '--duration 3h --client-interval 22'],
  [real, '--duration 1s', 'write-p99=1s', '--duration 4s'],
  [`${real} --runs 2`, '--duration 1s', 'false-elections=1/min', '--duration 90s'],
  [real, '--duration 1s', 'false-elections=1/h', '--duration 1h --runs 3'],
  [`${real} --fault crash`, '--duration 10s', 'p90=1s', '--duration 1min'],
] as const)
  test.serial(`${line} ${short} cannot confirm ${limits}, and needs ${remedy}`, async (t) => {
    t.regex(
      (await refusalOf(`${line} ${short} --fail-above ${limits}`)) ?? '',
      new RegExp(`--fail-above.* Use \`${remedy}\``, 'u'),
    );
    t.is(await refusalOf(`${line} ${remedy} --fail-above ${limits}`), null);
  });

test.serial(
  'a limit that no run can confirm says so, and a count or a maximum needs no minimum',
  async (t) => {
    for (const line of [`${simulated} --fail-above false-elections=0.01/h`, 'bench --fail-above p99.9999=1s'])
      t.regex((await refusalOf(line)) ?? '', /No run is long enough/u, line);
    const limits = 'max=1s,write-max=1s,client-wait=1s,false-elections=0,false-elections=0/h';
    t.is(await refusalOf(`${real} --fault crash --duration 500 --fail-above ${limits}`), null);
  },
);

test.serial('a limit on a system is refused too', async (t) => {
  for (const [line, remedy] of [
    ['bench --system electorate --elections 5 --fail-above 1s', /Use `--elections 6`/u],
    [`${real} --system electorate --duration 1s --fail-above interruptions=1/min`, /Use `--duration 3min`/u],
  ] as const)
    t.regex((await inProcess(line.split(' '))).stderr, remedy);
});

for (const line of [
  'bench --engine simulation --elections 6 --duration 3s --fail-above p50=1s,false-elections=60/min',
  `${simulated} --duration 3min --clients 0 --fail-above false-elections=1/min`,
  'stress --engine simulation --seed 1 --contention stop:5/1s@all --duration 3020 --fail-above write-p99=1s',
])
  test.serial(`the shortest run that is accepted meets its limit: ${line}`, async (t) => {
    const { code, stdout, stderr } = await inProcess(line.split(' '));
    t.is(code, 0, stdout + stderr);
  });

test.serial('stress refuses each flag that only bench has in one sentence', async (t) => {
  const [bench = [], stress = []] = ['bench', 'stress'].map((name) => {
    const { options } = measuring.find(({ usage }) => usage === name) as CommandSpec;
    return optionLines(options).flatMap(({ spec }) => spec.flag?.split(' ')[0] ?? []);
  });
  const benchOnly = bench.filter((flag) => !stress.includes(flag));
  t.true(benchOnly.includes('--writes'));
  for (const flag of benchOnly)
    t.is(
      (await refusalOf(`stress ${flag}`))?.trim(),
      `error: Expected \`${flag}\` to be omitted, because only \`electorate bench\` has it`,
    );
});

for (const flags of [
  '--link-delay 10',
  '--link-loss 1%',
  '--regions a=2,b=3 --region-delay 20',
  '--store-delay 5 --contention disk:20@all',
])
  test.serial(`stress takes ${flags}, but not with a system`, async (t) => {
    t.is(await refusalOf(`stress ${flags}`), null);
    t.regex((await refusalOf(`stress ${flags} --system electorate`)) ?? '', /`--?system/u);
  });

/** Returns the options of each case that a command line gives. */
async function casesOf(line: string): Promise<readonly Options[]> {
  const [name = ''] = line.split(' ');
  const spec = measuring.find(({ usage }) => usage === name) as CommandSpec;
  const program = new Command();
  let cases: readonly Options[] = [];
  addCommand(program, { ...spec, run: (options) => void (cases = options) });
  await program.parseAsync(line.split(' '), { from: 'user' });
  return cases;
}

for (const [flag, first, second] of [
  ['stress --contention', 'burners:1', 'disk:20,pool:8'],
  ['bench --contention', 'none', 'burners:1'],
  ['stress --election-timeout', '50,100', '150'],
  ['stress --system', 'electorate', 'etcd'],
  ['bench --nodes', '3', '5'],
  ['bench --design', 'etcd', 'vanilla'],
  ['bench --fault', 'crash', 'hang'],
  ['bench --link-delay', '5', 'uniform:1:2'],
  ['figure-16 --ranges', '150-300', '12-24'],
] as const)
  test.serial(`regression: a repeated ${flag} adds to its list`, async (t) => {
    t.deepEqual(
      await casesOf(`${flag} ${first} ${flag.split(' ')[1]} ${second}`),
      await casesOf(`${flag} ${first},${second}`),
    );
  });

test.serial('a flag that no case can use is refused by its name', async (t) => {
  for (const [line, flag] of [
    ['bench --fault start --priorities n1=1', '--priorities'],
    ['bench --design vanilla --successor-slot 3', '--successor-slot'],
  ] as const)
    t.regex(
      (await refusalOf(line)) ?? '',
      new RegExp(`^error: Expected \`${flag} .* to be omitted`, 'u'),
      line,
    );
  t.is(await refusalOf('bench --fault start,crash --priorities n1=1'), null);
});
