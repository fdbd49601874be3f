import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { Lane } from './lane.js';
import { judge, type Verdict } from './verdict.js';

const isOne = "test('is one', async (t) => t.is(await one(), 1));";

/** Judges mutants of a module whose function `one` returns 1, all in one lane. */
async function verdictsOf(
  t: ExecutionContext,
  mutants: readonly string[],
  { tests = isOne, file = 'one.test.js', title = null as string | null } = {},
): Promise<Verdict[]> {
  await using folder = await temporaryFolder();
  const path = realpathSync(folder.path);
  for (const name of ['test', 'src']) mkdirSync(join(path, 'dist', name), { recursive: true });
  writeFileSync(join(path, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(path, 'dist/src/one.js'), 'export const one = () => 1;');
  writeFileSync(
    join(path, 'dist/test', file),
    `import test from 'ava'; import { one } from '../src/one.js'; ${tests}`,
  );
  const lane = new Lane(path);
  t.teardown(() => lane.stop());
  const verdicts: Verdict[] = [];
  for (const [at, code] of mutants.entries()) {
    const compiled = join(path, `${at}.js`);
    writeFileSync(compiled, code);
    verdicts.push(await judge(lane, { name: 'mutant', file: 'one.ts', compiled }, [{ file, title }]));
  }
  lane.stop();
  return verdicts;
}

const two = 'export const one = () => 2;';
const killed = { type: 'killed', file: 'one.test.js', title: 'is one', hangs: false };

test('a mutant that fails a test is killed, and the next one in its process is judged anew', async (t) => {
  t.deepEqual(await verdictsOf(t, [two, 'export const one = () => 2 - 1;', two]), [
    killed,
    { type: 'survived' },
    killed,
  ]);
});

test('an unhandled rejection, an endless loop and an endless wait are kills', async (t) => {
  const mutants = [
    'export const one = () => new Promise(() => {});',
    'export const one = () => (Promise.reject(new Error()), 1);',
    'export const one = () => { for (;;); };',
    "export const one = () => new Promise((resolve) => new MessageChannel().port1.on('message', resolve));",
  ];
  const hung = { ...killed, hangs: true };
  t.deepEqual(await verdictsOf(t, mutants), [killed, killed, hung, hung]);
});

test('regression: an import error or an unknown name is no kill', async (t) => {
  const verdicts = await verdictsOf(t, ["export { one } from 'node:fs';", 'export const one = () => two;']);
  t.like(verdicts, [{ type: 'invalid' }, { type: 'invalid', error: 'two is not defined' }]);
  t.regex(JSON.stringify(verdicts[0]), /does not provide an export/u);
});

test('a test that also fails without the mutant kills nothing', async (t) => {
  t.deepEqual(await verdictsOf(t, [two], { tests: "test('is three', (t) => t.is(one(), 3));" }), [
    { type: 'invalid', error: '"is three" in one.test.js does not pass without the mutant' },
  ]);
});

test('a module sees the built-in functions that a test replaces', async (t) => {
  const tests = `import os, { uptime } from 'node:os'; import { syncBuiltinESMExports } from 'node:module';
    test('is one', (t) => { os.uptime = one; syncBuiltinESMExports(); t.is(uptime(), 1); });`;
  t.deepEqual(await verdictsOf(t, [two], { tests }), [killed]);
});

test('a recorded killer that no longer exists kills nothing', async (t) => {
  t.deepEqual(await verdictsOf(t, [two], { title: 'was renamed' }), [{ type: 'survived' }]);
});

test('a test in real time that fails only once kills nothing, and the tests after it still run', async (t) => {
  const file = 'one.real.test.js';
  const tests = `import { existsSync, writeFileSync } from 'node:fs';
    test('is flaky', (t) => { const ran = existsSync('ran'); writeFileSync('ran', ''); t.true(ran); }); ${isOne}`;
  t.deepEqual(await verdictsOf(t, [two], { file, tests }), [{ ...killed, file }]);
});

test('a thread that a test starts loads the mutant', async (t) => {
  const file = 'one.real.test.js';
  const tests = `import { once } from 'node:events'; import { Worker } from 'node:worker_threads';
    const code = "import('./dist/src/one.js').then(({ one }) => require('worker_threads').parentPort.postMessage(one()))";
    test('is one', async (t) => t.deepEqual(await once(new Worker(code, { eval: true }), 'message'), [1]));`;
  t.deepEqual(await verdictsOf(t, [two], { file, tests }), [{ ...killed, file }]);
});
