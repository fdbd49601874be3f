/** Type-checks the scripts of the generated reference, and runs each one on free ports, with the code that it assumes. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { transformSync } from 'esbuild';
import { docs } from '../../../tools/docs.js';
import { freePorts } from '../../runtime/network/support.js';
import { packagePath } from '../../support/packages.js';
import { testRequiring } from '../../support/requirements.js';
import { writeProgram } from '../program.js';
import { blocksOf, type Block } from '../readme.js';

const test = testRequiring('posix').serial;

const examples = ['api', 'options']
  .flatMap((page) => blocksOf(new URL(`reference/${page}.md`, docs)))
  .filter(({ language }) => language === 'js' || language === 'ts');

/** A job ends the program, because `lead` and `leadership` would wait for the next term. */
const assumedByAll = `
  import { Cluster, ElectorateError, Replica } from 'electorate';
  const job = () => new Promise(() => process.stdout.write('The job ran', () => process.exit()));
  Object.assign(globalThis, { Cluster, ElectorateError, Replica, query: { get: 'color' } });
  Object.assign(globalThis, { runScheduler: job, runJobs: job, runNextJob: job });`;

test('the examples type-check', async (t) => {
  t.true(examples.length > 50);
  const files = Object.fromEntries(
    examples.map(({ language, text }, at) => [`example-${at}.${language}`, `${text}export {};`]),
  );
  files['assumed.d.ts'] = `
    declare const { Cluster, ElectorateError, Replica }: typeof import('electorate');
    declare const cluster: import('electorate').Cluster, replica: import('electorate').Replica;
    declare const query: any, runScheduler: Function, runJobs: Function, runNextJob: Function;`;
  const options = '--noEmit --checkJs --strict false --module nodenext --types node --typeRoots'.split(' ');
  const tsc = [packagePath('typescript', 'bin/tsc'), ...options, join(packagePath('@types/node'), '..')];
  const folder = writeProgram(t, { ...files, 'package.json': '{ "type": "module" }' });
  t.like(await runNode(folder, ...tsc, ...Object.keys(files)), { stdout: '' });
});

for (const [at, example] of examples.entries())
  test(`example ${at + 1} runs: ${/^(?!import |\/\/).+/mu.exec(example.text)?.[0]}`, async (t) => {
    const ports = await freePorts(3);
    const onFreePorts = (text: string): string =>
      text.replaceAll(/(?<=127\.0\.0\.1:)740(\d)/gu, (_, number: string) => `${ports[Number(number) - 1]}`);
    const folder = writeProgram(t, {
      'assumed.mjs': onFreePorts([assumedByAll, ...assumedBy(example)].join('\n')),
      'example.mjs': onFreePorts(
        `${codeOf(example)}\nif (typeof cluster === 'object') await cluster.stop();`,
      ),
      'main.mjs': "await import('./assumed.mjs'); await import('./example.mjs');",
    });
    const { stdout, stderr } = await runNode(folder, 'main.mjs');
    t.is(stderr, '');
    if (example.text.includes('replica.')) t.is(stdout, 'The job ran');
    t.notRegex(stdout, /\b(?:undefined|NaN)\b/u);
  });

function runNode(cwd: string, ...args: string[]): Promise<{ stdout: string; stderr: string }> {
  return promisify(execFile)(process.execPath, args, { cwd, timeout: 300_000 });
}

function codeOf({ language, text }: Block): string {
  return language === 'ts' ? transformSync(text, { loader: 'ts' }).code : text;
}

/** Returns the statements that provide what an example uses but does not create. */
function assumedBy({ text }: Block): string[] {
  const assumes = (name: string): boolean => text.includes(`${name}.`) && !text.includes(` ${name} = `);
  const statements: string[] = [];
  if (assumes('cluster')) {
    const nodes = text.includes('partition(') ? 5 : 3;
    const stateMachine = text.includes('read(') ? "import.meta.resolve('electorate/map')" : 'undefined';
    // With the default timeout, a busy machine could cost the leader its leadership during an example.
    statements.push(`
      globalThis.cluster = await Cluster.start({ nodes: ${nodes}, electionTimeoutMs: 1000, stateMachine: ${stateMachine} });
      await cluster.waitForLeader();`);
  }
  if (assumes('replica')) statements.push(`globalThis.replica = ${startsReplica('a', ['a'])}`);
  // These peers have no job, so they leave leadership to the example's replica.
  if (text.includes('Replica.start('))
    for (const id of ['b', 'c']) statements.push(startsReplica(id, ['a', 'b', 'c']));
  for (const [file] of text.matchAll(/(?<=readResult\(')[^']+/gu))
    statements.push(`{
      const { runExperiment, writeReport } = await import('electorate/lab');
      const result = await runExperiment('bench', [{ engine: 'simulation', cluster: { seed: 1 } }]);
      await writeReport(result, { json: '${file}' });
    }`);
  // Only a cluster runs the methods of a state machine.
  if (text.startsWith('export default class'))
    statements.push(`
      const user = await Cluster.start({ nodes: 1, snapshotAfter: 1, stateMachine: import.meta.resolve('./example.mjs') });
      await user.propose(2);
      await user.crash('n1');
      await user.restart('n1');
      if ((await user.read(null)) !== 2) throw new Error('The state machine has lost its count');
      await user.stop();`);
  return statements;
}

function startsReplica(id: string, ids: readonly string[]): string {
  const members = Object.fromEntries(ids.map((each, at) => [each, `127.0.0.1:${7401 + at}`]));
  return `await Replica.start(${JSON.stringify({ id, group: 'scheduler', members, dataDir: id })});`;
}
