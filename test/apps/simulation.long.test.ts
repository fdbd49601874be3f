/** The simulation loads a state machine on the caller's thread, where test runners and compilers have their own loaders. */
import ava from 'ava';
import { testRequiring } from '../support/requirements.js';
import { exampleTests } from './example-tests.js';
import { packageRoot, runProgram, sumMembers, writeProgram } from './program.js';
import { Installation, type Project } from './project.js';
import type { Tool } from './tools.js';

const test = testRequiring('posix').serial;

let installing: Promise<Installation> | undefined;
const installation = (): Promise<Installation> => (installing ??= Installation.create());
ava.after.always(async () => await (await installing)?.[Symbol.asyncDispose]());

const body = `{
  state = { sum: 0 };
  async apply(command) { return { sum: (this.state.sum += command.to) }; }
  query() { return { a: this.state.sum }; }
  snapshot() { return this.state; }
  restore(state) { this.state = state; }
}`;

/** The same state machine in each form. The one in TypeScript needs a compiler. */
const machines = {
  'sum.cjs': `module.exports = class ${body}`,
  'sum.mjs': `export default class ${body}`,
  'awaits.mjs': `await null;\nexport default class ${body}`,
  'sum.ts': `import { Start } from './start';\nexport default class ${body.replace('sum: 0', 'sum: Start.Zero')}`,
  'start.ts': 'export enum Start { Zero }',
};
const javaScript = ['node_modules/electorate/dist/src/machine/map.js', 'sum.cjs', 'sum.mjs', 'awaits.mjs'];

/**
 * Defines `check`, which runs a failover with a snapshot twice for each state machine, and expects the same events.
 * `equal` is the deep comparison of the test runner.
 */
const check = (files: readonly string[], equal: string): string => `
async function run(stateMachine) {
  const events = [];
  const options = { engine: 'simulation', seed: 7, nodes: 3, snapshotAfter: 2, stateMachine };
  const cluster = await Cluster.start(options, { onEvent: (event) => events.push(JSON.stringify(event)) });
  const { id } = await cluster.settle();
  await cluster.hang(id);
  for (const to of [0, 0, 0, 0, 5]) await cluster.propose({ set: 'a', to });
  await cluster.restart(id);
  await cluster.sleep(10_000);
  equal((await cluster.node(id).read({ get: 'a' })).answer, { a: 5 });
  equal((await cluster.waitForLeader({ afterTerm: 99, timeoutMs: 500 }).catch((error) => error)).code, 'timedOut');
  await cluster.stop();
  return events;
}
const equal = ${equal};
async function check() {
  const environment = JSON.stringify(process.env);
  for (const file of ${JSON.stringify(files)}) equal(await run(process.cwd() + '/' + file), await run(process.cwd() + '/' + file));
  equal(JSON.stringify(process.env), environment);
}`;
const expectEqual = '(actual, expected) => expect(actual).toStrictEqual(expected)';
const withFakeTimers = (runner: string): string => `
test('real timers', check, 120_000);
test('fake timers', () => (${runner}.useFakeTimers(), check()), 120_000);`;

const imports = "import { Cluster } from 'electorate';";
const requires = "const { Cluster } = require('electorate');";
const nodeTest = (files: readonly string[]): string => `${imports}
import { deepStrictEqual } from 'node:assert';
import test from 'node:test';
${check(files, 'deepStrictEqual')}
test('fake timers', (t) => (t.mock.timers.enable(), check()));`;

const projectWith = async (tool: Tool, files: Readonly<Record<string, string>>): Promise<Project> =>
  await (await installation()).project(tool, { ...machines, ...files });

test(`Vitest runs the simulation in both of its pools`, async (t) => {
  t.timeout(300_000);
  const spec = `${imports}\nimport { expect, test, vi } from 'vitest';
      ${check([...javaScript, 'sum.ts'], expectEqual)}${withFakeTimers('vi')}`;
  const project = await projectWith('vitest', { 'a.test.js': spec });
  for (const pool of ['forks', 'threads'])
    t.regex(await project.run(`vitest run --pool ${pool}`), /Tests +2 passed \(2\)/u);
});

test(`Jest runs the simulation in CommonJS and as an ES module`, async (t) => {
  t.timeout(300_000);
  const spec = check([...javaScript, 'sum.ts'], expectEqual) + withFakeTimers('jest');
  const project = await projectWith('jest', {
    'a.test.js': requires + spec,
    'b.test.mjs': `${imports}\nimport { jest } from '@jest/globals';${spec}`,
  });
  await project.add('typescript');
  const env = { TMPDIR: project.path };
  t.regex(await project.run('jest a.test', env), /Tests: +2 passed, 2 total/u);
  const output = await project.run('jest -i', { ...env, NODE_OPTIONS: '--experimental-vm-modules' });
  t.regex(output, /Tests: +4 passed, 4 total/u);
});

test(`node:test runs the simulation with fake timers, with and without tsx`, async (t) => {
  t.timeout(300_000);
  // Type stripping has no enums.
  const project = await projectWith('tsx', {
    'a.test.mjs': nodeTest([...javaScript, 'sum.ts']),
    'start.ts': 'export const Start: { Zero: number } = { Zero: 0 };',
    'main.ts': `${imports}\nimport { deepStrictEqual } from 'node:assert';
        ${check(['sum.ts'], 'deepStrictEqual')}\ncheck().then(() => console.log('passed'));`,
  });
  for (const command of ['node --test', 'node --import tsx --test', 'tsx --test'])
    t.regex(await project.run(`${command} a.test.mjs`), /pass 1\n/u);
  t.regex(await project.run('tsx main.ts'), /^passed\n/u);
});

test('the examples of elections and of the README pass under Vitest on both engines', async (t) => {
  t.timeout(300_000);
  const texts = await exampleTests(packageRoot);
  const files = ['threads', 'simulation'].flatMap((engine) =>
    texts.map((text, at) => [
      `${engine}-${at}.test.js`,
      text
        .replace('start({', `$& engine: '${engine}',`)
        .replace("test from 'node:test'", "{ test } from 'vitest'")
        .replace('t.after', 't.onTestFinished'),
    ]),
  );
  const project = await (await installation()).project('vitest', Object.fromEntries(files));
  t.regex(await project.run('vitest run --testTimeout 60000'), /Tests +12 passed \(12\)/u);
});

const ownMachine = (call: string): string => `${imports}
    export default class { ${sumMembers} apply(n) { return this.n += n; } }
    async function main() {
      const cluster = await Cluster.start({ engine: 'simulation', stateMachine: import.meta.url });
      console.log((await cluster.propose(2)).result);
    }
    ${call} main().catch((error) => console.log(error.code, error.message));`;

test('a module that awaits its own simulated cluster gets a remedy, and runs if it does not await', async (t) => {
  const folder = writeProgram(t, { 'awaits.mjs': ownMachine('await'), 'calls.mjs': ownMachine('void') });
  const { stdout } = await runProgram(folder, [process.execPath, 'awaits.mjs']);
  t.regex(stdout, /^stateMachineFailed .*move the class to a file of its own/u);
  t.deepEqual(await runProgram(folder, [process.execPath, 'calls.mjs']), { stdout: '2\n', stderr: '' });
});
