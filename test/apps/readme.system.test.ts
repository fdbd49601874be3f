/** The scripts in the README and the guides, and one example, run unchanged and print the documented output. */
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { runExample } from './program.js';
import { codeBlock, runScript } from './readme.js';

/** Makes a script run in virtual time, so that a stall of the machine cannot change its output. */
function simulated(script: string): string {
  return script.replace('start({', "$& engine: 'simulation', seed: 1,");
}

test.serial('the script of the README prints what the README says it does', async (t) => {
  const stdout = await runScript(codeBlock('ten lines'));
  const expected = /^n\d leads term \d+\ncommitted at \d+\nn\d is isolated, n\d leads term \d+\n$/u;
  t.regex(stdout, expected);
  t.regex(codeBlock('ten lines output'), expected);
  // On threads, a second election before the proposal would raise its index.
  const exact = await runScript(simulated(codeBlock('ten lines')));
  t.is(exact.split('\n')[1], codeBlock('ten lines output').split('\n')[1]);
});

test.serial('the map example of docs/scripts.md prints what its comments say', async (t) => {
  const script = codeBlock('state');
  const answers = [...script.matchAll(/(?<=; \/\/ ).*/gu)].map(([answer]) => `${answer}\n`);
  t.is(answers.length, 2);
  t.is(await runScript(script), answers.join(''));
});

for (const name of ['wait', 'faults', 'campaign'])
  test.serial(`the script "${name}" of docs/scripts.md prints what the page shows`, async (t) => {
    t.is(await runScript(codeBlock(name)), codeBlock(`${name} output`));
  });

test.serial(
  'the membership changes of docs/scripts.md end with the members that the page names',
  async (t) => {
    const script = codeBlock('members');
    const members = (await runScript(simulated(script))).trimEnd().split('\n').at(-1);
    t.is(members, /nodeIds.*\/\/ (.*)/u.exec(script)?.[1]);
  },
);

test.serial('the recording of docs/scripts.md logs its election and saves a page', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'electorate-manual-'));
  t.teardown(() => rm(folder, { recursive: true }));
  const page = join(folder, 'run.html');
  const script = simulated(codeBlock('recording')).replace("'run.html'", () => JSON.stringify(page));
  t.regex(await runScript(script), /the network is partitioned[^]*Election latency [\d.]+ ms/u);
  t.regex(readFileSync(page, 'utf8'), /the network is partitioned/u);
});

test.serial(
  'the class of docs/state-machines.md halts only at what a later version has written',
  async (t) => {
    const script = `${codeBlock('stock')}
    const stock = new Stock();
    for (const [method, value] of [
      ['apply', { add: 2 }],
      ['apply', { mistyped: 1 }],
      ['apply', { needs: 2, remove: 1 }],
      ['restore', { needs: 2, count: 0 }],
    ]) {
      try {
        console.log(stock[method](value));
      } catch (error) {
        console.log(error.code ?? error.message);
      }
    }`;
    t.is(await runScript(script), '2\nNo such command\nunknownCommand\nunknownCommand\n');
  },
);

test.serial('the first test of docs/scripts.md passes', async (t) => {
  t.regex(await runScript(codeBlock('first test')), /pass 1\n.*fail 0\n/u);
});

test.serial('the script of docs/scripts.md prints exactly what the page shows', async (t) => {
  t.is(await runScript(codeBlock('simulation')), codeBlock('simulation output'));
});

test.serial('the example of the mailbox prints exactly the table of the page on architecture', async (t) => {
  const example = new URL('../../../examples/mailbox.js', import.meta.url);
  const table = await runScript(readFileSync(example, 'utf8'));
  t.is(`$ node examples/mailbox.js\n${table}`, codeBlock('mailbox'));
  t.regex(table, /voteRequest.* granted\n.*voteRequest.* refused: votedForAnother\n.*election timer/u);
  t.true(table.split('\n').every((line) => line.length <= 80));
});

test.serial('the worked election has an event at each time that its table shows', async (t) => {
  const page = readFileSync(new URL('../../../docs/internals/protocol.md', import.meta.url), 'utf8');
  const shown = [...page.matchAll(/^\| +(\d+\.\d) \|/gmu)].map(([, atMs = '']) => atMs);
  const events = await runScript(codeBlock('worked-election'));
  const printed = new Set(events.split('\n').map((line) => line.split(' ')[0]));
  t.true(shown.length > 5);
  t.deepEqual(
    shown.filter((atMs) => !printed.has(atMs)),
    [],
  );
});

test.serial('the counter counts every acknowledged increment exactly once', async (t) => {
  const pattern =
    /leader n\d crashes[^]*\n(\d+) increments acknowledged, (\d+) with unknown outcome\n.* (\d+)\n$/u;
  const [certain = 0, perhaps = 0, value = 0] = await runExample('counter.js', pattern);
  t.is(certain + perhaps, 500);
  t.true(value >= certain && value <= 500, `${certain} + ${perhaps}: ${value}`);
});
