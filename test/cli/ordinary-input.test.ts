/** What users type and pass in good faith either works as they meant it, or gets an error with the remedy. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { cellOf, electionOf, resultOf } from '../report/fixture.js';
import type { Ended } from './electorate.js';
import { inProcess } from './in-process.js';
import { folderOf } from './support.js';

const cells = ['nodes 30', 'nodes 3', '1', '3', 'twin', 'twin'].map((name, at) =>
  cellOf(
    { name },
    Array.from({ length: at + 1 }, () => electionOf(140)),
  ),
);

/** Runs a command in which `names.json` stands for a result with these cases. */
async function run(t: ExecutionContext, args: readonly string[]): Promise<Ended> {
  const file = join(await folderOf(t), 'names.json');
  await writeFile(file, JSON.stringify(resultOf('bench', cells)));
  return await inProcess(args.map((word) => (word === 'names.json' ? file : word)));
}

const hundred = Array.from({ length: 100 }, (_, at) => at + 100).join(',');
for (const [line, message] of [
  ['$electorate help bnech', /^error: unknown command 'bnech'\n\(Did you mean bench\?\)\n$/u],
  ['$electorate bench --duration 3', /got 3\. A number without a unit is in milliseconds: .* write 3s/u],
  ['$electorate stress --fault kill', /needs `--placement <where>` to be 'processes'/u],
  ['$electorate stress --contention stop:1/2@n1 --store memory', /'disk' with stop:1\/2@n1, which runs/u],
  ['$electorate stress --contention quota:9@all --placement threads', /'processes' with quota:9@all/u],
  ['$electorate stress --contention quota:9+burners:1@n1', /give the quota a target too/u],
  ['$electorate stress --contention freeze:1/2+quota:9@n1', /use stop instead of freeze/u],
  ['$electorate stress --contention burners:1@n9', /only nodes of the cluster/u],
  ['$electorate bench --rule prevot=on', /`--rule <name=on\|off>` to name one of preVote, /u],
  ['$electorate bench --rule lease', /like lease=on or lease=off,on/u],
  ['$electorate bench --rule lease=on,maybe', /`--rule lease` to be on or off, got 'maybe'/u],
  ['$electorate stress --rule lease=on --rule lease=off', /set lease only once/u],
  ['$electorate bench --rule exitNotice=on --exit-notice off', /same rule as `--exit-notice/u],
  ['$electorate advise --watch 5', /write 5s/u],
  ['$electorate stress --duration 3600 --runs 0', /^error: Expected `--runs/u],
  ['$electorate stress --duration 3600ms --runs 0', /^error: Expected `--runs/u],
  ['$electorate stress --duration 10000 --runs 0', /^error: Expected `--runs/u],
  ['$electorate explain names.json --cell twi', /to name one of .*5 \(twin\), 6 \(twin #2\)/u],
  [
    '$electorate compare a.json ./a.json b.json c.json',
    /^warning: \.\/a\.json counts as more than one round/u,
  ],
  ['$electorate bnech --help', /^error: unknown command 'bnech'\n\(Did you mean bench\?\)\n$/u],
  [
    `$electorate stress --seed ${hundred} --heartbeat ${hundred} --clients ${hundred} --runs ${hundred}`,
    /at most 1000 cases, got 100,000,000 .* split the sweep/u,
  ],
] as const) {
  test.serial(`exits with 2 and says what to do: ${line.slice(0, 60)}`, async (t) => {
    const { code, stderr } = await run(t, line.split(' ').slice(1));
    t.regex(stderr, message);
    t.is(code, 2);
  });
}

test.serial('an unknown command or option exits with 2 and suggests a similar one', async (t) => {
  const command = await inProcess(['bnech']);
  const option = await inProcess(['bench', '--node', '3']);
  t.deepEqual([command.code, option.code], [2, 2]);
  t.regex(command.stderr, /unknown command 'bnech'\n\(Did you mean bench\?\)/u);
  t.regex(option.stderr, /unknown option '--node'\n\(Did you mean --nodes\?\)/u);
});

for (const [which, elections] of [
  ['nodes 3', 2],
  ['1', 3],
  ['3', 4],
  ['6', 6],
  ['30', 1],
  ['twin', 5],
  ['twin #2', 6],
  ['twin=#2', 6],
] as const) {
  test.serial(
    `--cell "${which}" prefers an exact name to a number, and that to a part of a name`,
    async (t) => {
      // The error shows how many elections the selected case has.
      const { stderr } = await run(t, ['explain', 'names.json', '--cell', which, '--election', '9']);
      t.regex(stderr, new RegExp(`from 1 to ${elections},`, 'u'));
    },
  );
}

test.serial('regression: the help of stress lists only the faults that stress accepts', async (t) => {
  const { stdout } = await inProcess(['help', 'stress']);
  const listed = /to the leader\):(.*?)\n\n/su.exec(stdout)?.[1]?.match(/[\w-]+/gu);
  t.is(listed?.join(' '), 'crash kill transfer shutdown hang isolate cut-out cut-in disk-stall');
});

test.serial('regression: --html suggests --report in the commands that have it', async (t) => {
  for (const args of [['bench'], ['stress'], ['report', 'a.json']])
    for (const flag of [['--html', 'a.html'], ['--html=a.html']])
      t.regex((await inProcess([...args, ...flag])).stderr, /write --report FILE/u);
  t.notRegex((await inProcess(['status', '--html'])).stderr, /--report/u);
});
