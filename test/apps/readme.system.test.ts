/** The scripts in the README and the guides, and one example, run unchanged and print the documented output. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { runExample } from './program.js';
import { codeBlock, runScript } from './readme.js';

test.serial('the script of the README prints what the README says it does', async (t) => {
  const stdout = await runScript(codeBlock('ten lines'));
  const expected = /^n\d leads term \d+\ncommitted at \d+\nn\d is isolated, n\d leads term \d+\n$/u;
  t.regex(stdout, expected);
  t.regex(codeBlock('ten lines output'), expected);
  // On threads, a second election before the proposal would raise its index.
  const exact = await runScript(
    codeBlock('ten lines').replace('start({', "$& engine: 'simulation', seed: 1,"),
  );
  t.is(exact.split('\n')[1], codeBlock('ten lines output').split('\n')[1]);
});

test.serial('the map example of the reference prints what its comments say', async (t) => {
  const script = codeBlock('state');
  const answers = [...script.matchAll(/(?<=; \/\/ ).*/gu)].map(([answer]) => `${answer}\n`);
  t.is(answers.length, 2);
  t.is(await runScript(script), answers.join(''));
});

for (const name of ['wait', 'faults', 'campaign'])
  test.serial(`the script "${name}" of docs/scripts.md prints what the page shows`, async (t) => {
    t.is(await runScript(codeBlock(name)), codeBlock(`${name} output`));
  });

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

test.serial('the counter counts every acknowledged increment exactly once', async (t) => {
  const pattern =
    /leader n\d crashes[^]*\n(\d+) increments acknowledged, (\d+) with unknown outcome\n.* (\d+)\n$/u;
  const [certain = 0, perhaps = 0, value = 0] = await runExample('counter.js', pattern);
  t.is(certain + perhaps, 500);
  t.true(value >= certain && value <= 500, `${certain} + ${perhaps}: ${value}`);
});
