/** Small projects install the tarball and follow the documentation. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import ava from 'ava';
import { freePorts } from '../runtime/network/support.js';
import { testRequiring } from '../support/requirements.js';
import { documentedCommand, documentedFile, Installation } from './project.js';
import { nodeBinary } from './tools.js';

const test = testRequiring('posix').serial;

let installing: Promise<Installation> | undefined;
const installation = (): Promise<Installation> => (installing ??= Installation.create());
ava.after.always(async () => await (await installing)?.[Symbol.asyncDispose]());

const documentedFiles = (...names: string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, documentedFile(name)]));

/** A test for Jest or Vitest that meets their realm and their fake timers. `runner` is `jest` or `vi`. */
const replicaTest = (imports: string, runner: string, port: number | undefined): string => `${imports}
test('a replica works with fake timers, and with the errors and URLs of Node.js', async () => {
  ${runner}.useFakeTimers();
  const stateMachine = pathToFileURL(resolve('node_modules/electorate/dist/src/machine/map.js'));
  const options = { id: 'a', group: 'g', members: { a: '127.0.0.1:${port}' }, stateMachine };
  const refusal = await Replica.start({ ...options, dataDir: 'package.json/a' }).catch((error) => error);
  expect(refusal).toBeInstanceOf(ElectorateError);
  expect(refusal.details.reason).toBe('ENOTDIR');

  const tls = () => ({ ca: readFileSync('tls/ca.pem'), cert: readFileSync('tls/a.pem'), key: readFileSync('tls/a-key.pem') });
  const replica = await Replica.start({ ...options, tls, dataDir: mkdtempSync('data-') });
  let leading;
  await new Promise((begun) => {
    // \`once\` rejects with an AbortError of the main realm when the replica stops.
    leading = replica.lead(({ signal }) => (begun(), once(new EventEmitter(), 'never', { signal })));
  });
  await replica.propose({ set: 'a', to: { list: [1] } }, { signal: new AbortController().signal });
  expect(await replica.read({ get: 'a' })).toStrictEqual({ a: { list: [1] } });
  await replica.stop();
  await leading;
}, 120_000);`;

const modules = {
  electorate: 'ElectorateError, Replica',
  'node:events': 'EventEmitter, once',
  'node:fs': 'mkdtempSync, readFileSync',
  'node:path': 'resolve',
  'node:url': 'pathToFileURL',
};
const imports = Object.entries(modules)
  .map(([from, names]) => `import { ${names} } from '${from}';\n`)
  .join('');
const requires = Object.entries(modules)
  .map(([from, names]) => `const { ${names} } = require('${from}');\n`)
  .join('');
const certificates = 'npx electorate certificates --out tls --group g a';

const subpaths = `
import { runExperiment } from 'electorate/lab';
import ReplicatedMap from 'electorate/map';
import type * as system from 'electorate/system';
import { ElectorateError } from 'electorate';

export type System = typeof system;
void (new Function('return import("electorate")')() as Promise<{ ElectorateError: unknown }>).then((imported) =>
  console.log(typeof runExperiment, typeof new ReplicatedMap().apply, imported.ElectorateError === ElectorateError),
);`;

test(`Vitest runs a TypeScript state machine`, async (t) => {
  t.timeout(300_000);
  const [port] = await freePorts(1);
  const project = await (
    await installation()
  ).project('vitest', {
    ...documentedFiles('counter.ts', 'counter.test.ts'),
    'replica.test.js': replicaTest(`${imports}import { expect, test, vi } from 'vitest';`, 'vi', port),
  });
  await project.run(certificates);
  t.regex(await project.run(documentedCommand('npx vitest')), /Tests +2 passed \(2\)/u);
});

test(`regression: the recipe for Vitest runs under jsdom`, async (t) => {
  t.timeout(300_000);
  const project = await (
    await installation()
  ).project(null, documentedFiles('counter.ts', 'counter.test.ts'));
  await project.add('vitest', 'jsdom');
  t.regex(await project.run('vitest run --environment jsdom'), /Tests +1 passed \(1\)/u);
});

test(`tsx runs the first script of docs/state-machines.md`, async (t) => {
  t.timeout(300_000);
  const files = { ...documentedFiles('counter.ts', 'count.ts'), 'package.json': '{ "type": "module" }' };
  const project = await (await installation()).project('tsx', files);
  t.regex(await project.run('npx tsx count.ts'), /^2 2\n/u);
});

test(`Jest runs tests in CommonJS and as ES modules`, async (t) => {
  t.timeout(300_000);
  const [first, second] = await freePorts(2);
  const project = await (
    await installation()
  ).project('jest', {
    ...documentedFiles('map.test.js'),
    'replica.test.js': replicaTest(requires, 'jest', first),
  });
  await project.run(certificates);
  const env = { TMPDIR: project.path };
  t.regex(await project.run(documentedCommand('npx jest'), env), /Tests: +2 passed, 2 total/u);
  const asModule = replicaTest(`${imports}import { jest } from '@jest/globals';`, 'jest', second);
  await writeFile(join(project.path, 'replica.test.mjs'), asModule);
  const output = await project.run('npx jest', { ...env, NODE_OPTIONS: '--experimental-vm-modules' });
  t.regex(output, /Tests: +3 passed, 3 total/u);
});

test(`a CommonJS project compiles with TypeScript 5 and runs`, async (t) => {
  t.timeout(300_000);
  const project = await (
    await installation()
  ).project('typescript', {
    ...documentedFiles('counter.ts', 'main.ts', 'tsconfig.json'),
    'subpaths.ts': subpaths,
  });
  await project.addNodeTypes();
  t.is(await project.run(documentedCommand('npx tsc')), '');
  t.regex(await project.run(documentedCommand('node dist/main.js')), /^2\n/u);
  t.regex(await project.run('node dist/subpaths.js'), /^function function true\n/u);
  t.is(await project.run('npx tsc --module node16 --noEmit'), '');
});

test(`the job of a PM2 project goes on after a reload`, async (t) => {
  t.timeout(300_000);
  const ports = await freePorts(3);
  const files = documentedFiles('replica.mjs', 'invoices.mjs', 'job.mjs', 'main.mjs');
  const ecosystem = documentedFile('ecosystem.config.cjs').replaceAll(
    /:740(\d)/gu,
    (_, at: string) => `:${ports[Number(at)]}`,
  );
  const project = await (
    await installation()
  ).project('pm2', { ...files, 'ecosystem.config.cjs': ecosystem });
  const home = join(project.path, 'pm2');
  await mkdir(home);
  // Without this file and the variables, the first start of PM2 asks a server for the latest version.
  await writeFile(join(home, 'touch'), '');
  const env = { PM2_HOME: home, PM2_DISABLE_VERSION_CHECK: 'true', PM2_DISCRETE_MODE: 'true' };
  t.teardown(() => project.run('pm2 kill', env));
  const logged = async (pattern: RegExp): Promise<number[]> => {
    const names = await readdir(join(home, 'logs'));
    const logs = await Promise.all(names.map((name) => readFile(join(home, 'logs', name), 'utf8')));
    return [...logs.join('').matchAll(pattern)].map(([, number]) => Number(number));
  };
  const started = (): Promise<number[]> => logged(/(\d) has started/gu);
  const tokens = (): Promise<number[]> => logged(/sending invoices, token (\d+)/gu);

  await project.run(documentedCommand('npx electorate certificates .* 0 1 2'));
  await project.run(documentedCommand('pm2 start ecosystem'), env);
  await until('the first run', async () => (await started()).length === 3 && (await tokens()).length > 0);
  const tokenBefore = Math.max(...(await tokens()));
  await project.run(documentedCommand('pm2 reload'), env);
  await until('three new replicas', async () => (await started()).length >= 6);
  const runs = (await tokens()).length;
  await until('two more runs', async () => (await tokens()).length >= runs + 2);
  t.true(Math.max(...(await tokens())) > tokenBefore);
  t.deepEqual((await started()).toSorted(), [0, 0, 1, 1, 2, 2]);
});

test('under --permission a memory store works, and a disk store is refused with the reason', async (t) => {
  t.timeout(300_000);
  const project = await (
    await installation()
  ).project(null, {
    'main.mjs': `import { Cluster } from 'electorate';
      try {
        await using cluster = await Cluster.start({ nodes: 1, ...JSON.parse(process.argv[2]) });
        await cluster.propose(1);
        console.log('committed');
      } catch (error) {
        console.log(error.code, error.message);
      }`,
  });
  const node = "node --no-warnings --permission --allow-worker '--allow-fs-read=*'";
  t.is(await project.run(`${node} main.mjs '{"store":"memory"}'`), 'committed\n');
  t.regex(
    await project.run(`${node} '--allow-fs-write=*' main.mjs '{"dataDir":"data"}'`),
    /^dataDirUnusable .*without `--permission`/u,
  );
});

test('a replica with TLS runs on the lower bound of `engines`', async (t) => {
  t.timeout(300_000);
  const [port] = await freePorts(1);
  const project = await (
    await installation()
  ).project(null, {
    'main.cjs': `const pem = (name) => require('node:fs').readFileSync('tls/' + name + '.pem');
        const tls = { ca: pem('ca'), cert: pem('a'), key: pem('a-key') };
        require('electorate/lab');
        require('electorate').Replica.start({ id: 'a', group: 'g', members: { a: '127.0.0.1:${port}' }, dataDir: 'a', tls })
          .then((replica) => replica.lead(() => (console.log('leads'), replica.stop())));`,
  });
  const manifest = await readFile(join(project.path, 'node_modules/electorate/package.json'), 'utf8');
  t.like(JSON.parse(manifest), { engines: { node: '>=26' } });
  await project.run(certificates);
  t.is(
    await project.run('"$OLDEST" --no-warnings main.cjs', { OLDEST: await nodeBinary('26.0.0') }),
    'leads\n',
  );
});

async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + 90_000; !(await holds()); await setTimeout(50))
    if (performance.now() > endMs) throw new Error(`Timed out waiting for ${what}`);
}
