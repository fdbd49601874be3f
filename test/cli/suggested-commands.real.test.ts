/** A command that a refusal or a report suggests must be accepted. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { faultNames } from '../../src/lab/model/faults.js';
import { temporaryFolder } from '../cluster/support.js';
import type { Ended } from './electorate.js';
import { inProcess } from './in-process.js';

let folder: Awaited<ReturnType<typeof temporaryFolder>>;
let file: string;

test.before(async () => {
  folder = await temporaryFolder();
  file = join(folder.path, 'my pauses.csv');
  writeFileSync(file, 'start_s,duration_ms\n1,200\n5,40\n9,300\n');
});
test.after.always(() => folder[Symbol.asyncDispose]());

/** Splits a command as a shell does. `FILE` stands for the file of pauses. */
function wordsOf(command: string): string[] {
  const words = command.match(/(?:[^\s'"]|'[^']*'|"[^"]*")+/gu) ?? [];
  return words.map((word) => word.replaceAll(/['"]/gu, '').replace('FILE', file));
}

/** Interrupts a command as soon as it listens for Ctrl-C, so that it checks its options and measures nothing. */
async function checkOnly(command: string): Promise<Ended> {
  const interrupt = (name: string | symbol, listener: () => void): void => {
    if (name !== 'SIGINT') return;
    process.off('newListener', interrupt);
    listener();
  };
  process.on('newListener', interrupt);
  try {
    return await inProcess(wordsOf(command));
  } finally {
    process.off('newListener', interrupt);
  }
}

/** Checks each command in backticks or on a line of its own, and that there is one. */
async function checkSuggestions(t: ExecutionContext, text: string): Promise<void> {
  const found = text.matchAll(/`electorate ([^`]+)`|^(?:npx )?electorate ([a-z]+ --.+)$/gmu);
  const commands = [...found].map(([, quoted, line]) => quoted ?? line ?? '');
  t.not(commands.length, 0, text);
  for (const command of commands) {
    const { code, stderr } = await checkOnly(command);
    t.is(code, 130, `${command}\n${stderr}`);
  }
}

const simulated = 'stress --engine simulation';
const pauses = [
  'stop:90/100@current-leader',
  'hog:~80/~1000@all',
  'disk:400/2000@all',
  'stop:6s/~1h@all',
  'stop:FILE@all',
  'disk:FILE@leader',
  'stop:90/1000@n7 --nodes 7',
];

const refused = [
  ...pauses.map((load) => `${simulated} --recovery --contention ${load}`),
  ...pauses.map((load) => `${simulated} --fault crash --contention ${load}`),
  ...pauses.map((load) => `${simulated} --system electorate --contention ${load}`),
  ...faultNames.map((fault) => `${simulated} --fault ${fault}`),
  `${simulated} --contention burners:2,stop:FILE@all,hog:~80/1000@all`,
  `${simulated} --system electorate`,
  simulated,
];

for (const command of refused)
  test.serial(`the refusal of \`${command}\` suggests a command that is accepted`, async (t) => {
    const { code, stderr } = await checkOnly(command);
    t.is(code, 2, stderr);
    await checkSuggestions(t, stderr);
  });

const brief = `${simulated} --seed 1 --duration 10s --nodes 3`;

for (const command of [
  `${brief} --contention stop:FILE@all`,
  `${brief} --contention disk:FILE@all`,
  `${brief} --contention hog:~80/~1000@all --design etcd,hashicorp`,
  `${brief} --contention stop:400/2000 --election-timeout adaptive --rule exitNotice=on`,
  'advise --round-trip 40 --flush 5 --loop-lag 100 --nodes 3',
])
  test.serial(`the report of \`${command}\` suggests commands that are accepted`, async (t) => {
    const { stdout, stderr } = await inProcess([
      ...wordsOf(command),
      '--json',
      join(folder.path, 'result.json'),
      '--force',
    ]);
    await checkSuggestions(t, stdout + stderr);
  });
