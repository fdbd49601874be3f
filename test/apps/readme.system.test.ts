/** The scripts in the README and docs/scripts.md, and one example, run unchanged and print the documented output. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { runExample } from './program.js';

const readme = ['README.md', 'docs/scripts.md']
  .map((page) => readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8'))
  .join('');

/** The code between two markers. */
function codeBlock(name: string): string {
  const block = new RegExp(`<!-- ${name} -->\\s*\`\`\`\\w*\\n(.*?)\`\`\``, 'su').exec(readme)?.[1];
  if (block === undefined) throw new Error(`no page has the block ${name}`);
  return block;
}

/** The output of a script. */
async function run(script: string): Promise<string> {
  // Inside the package its own name resolves to what `npm pack` exports.
  const folder = fileURLToPath(new URL('./readme/', import.meta.url));
  await mkdir(folder, { recursive: true });
  try {
    await writeFile(`${folder}script.mjs`, script);
    return (await promisify(execFile)(process.execPath, [`${folder}script.mjs`])).stdout;
  } finally {
    await rm(folder, { recursive: true });
  }
}

test.serial('the script of the README prints what the README says it does', async (t) => {
  const stdout = await run(codeBlock('ten lines'));
  const expected = /^n\d leads term \d+\ncommitted at \d+\nn\d is isolated, n\d leads term \d+\n$/u;
  t.regex(stdout, expected);
  t.regex(codeBlock('ten lines output'), expected);
  // On threads, a second election before the proposal would raise its index.
  const exact = await run(codeBlock('ten lines').replace('start({', "$& engine: 'simulation', seed: 1,"));
  t.is(exact.split('\n')[1], codeBlock('ten lines output').split('\n')[1]);
});

test.serial('the map example of docs/scripts.md prints what its comments say', async (t) => {
  const script = codeBlock('state');
  const answers = [...script.matchAll(/(?<=; \/\/ ).*/gu)].map(([answer]) => `${answer}\n`);
  t.is(answers.length, 2);
  t.is(await run(script), answers.join(''));
});

test.serial('the experiment of the README prints a median for each case', async (t) => {
  t.regex(await run(codeBlock('experiment')), /^default [\d.]+ ms\nshort [\d.]+ ms\n$/u);
});

test.serial('the simulated script of the README prints exactly what the README shows', async (t) => {
  t.is(await run(codeBlock('simulation')), codeBlock('simulation output'));
});

test.serial('the counter counts every acknowledged increment exactly once', async (t) => {
  const pattern =
    /leader n\d crashes[^]*\n(\d+) increments acknowledged, (\d+) with unknown outcome\n.* (\d+)\n$/u;
  const [certain = 0, perhaps = 0, value = 0] = await runExample('counter.js', pattern);
  t.is(certain + perhaps, 500);
  t.true(value >= certain && value <= 500, `${certain} + ${perhaps}: ${value}`);
});
