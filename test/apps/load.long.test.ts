/**
 * The tests under CPU load that docs/scripts.md and docs/state-machines.md show, in a project that has installed the
 * tarball. They need an idle machine.
 */
import { readdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import ava from 'ava';
import { packagePath } from '../support/packages.js';
import { testRequiring } from '../support/requirements.js';
import { packageRoot } from './program.js';
import { documentedFile, Installation, type Project } from './project.js';
import { codeBlock } from './readme.js';

const test = testRequiring('posix').serial;
const page = await readFile(join(packageRoot, 'docs/scripts.md'), 'utf8');

let installing: Promise<Installation> | undefined;
const installation = (): Promise<Installation> => (installing ??= Installation.create());
ava.after.always(async () => await (await installing)?.[Symbol.asyncDispose]());

const runners = {
  AVA: { command: 'node node_modules/ava/entrypoints/cli.js', passed: /1 test passed/u },
  Vitest: { command: 'npx vitest run', passed: /Tests +1 passed/u },
  'node:test': { command: 'node --test', passed: /pass 1\n/u },
};
type Runner = keyof typeof runners;

async function projectWith(runner: Runner, text: string): Promise<Project> {
  const tool = runner === 'Vitest' ? 'vitest' : null;
  const project = await (await installation()).project(tool, { 'load.test.mjs': text });
  if (runner === 'AVA') await symlink(packagePath('ava'), join(project.path, 'node_modules/ava'));
  return project;
}

/** Adapts the page's test to a runner, as its table says. */
function loadTestFor(runner: Runner): string {
  if (runner === 'AVA') return codeBlock('load test');
  const row = new RegExp(
    `\\| \`${runners[runner].command}\` +\\| \`(.+?)\` +\\| \`(.+?)\` +\\| \`(.+?)\``,
    'u',
  );
  const [, imports = '', assertion = '', teardown = ''] = row.exec(page) ?? [];
  return codeBlock('load test')
    .replace("import test from 'ava';", imports)
    .replace('async (t) => {\n  t.timeout(120_000);', '{ timeout: 120_000 }, async (t) => {')
    .replace('test.serial', 'test')
    .replace('t.teardown', teardown)
    .replace('t.true(passed, message)', assertion);
}

for (const runner of Object.keys(runners) as Runner[]) {
  const command = `${runners[runner].command} load.test.mjs`;

  test(`${runner} passes the test of the failover, which leaves a page and charts`, async (t) => {
    t.timeout(300_000);
    const project = await projectWith(runner, loadTestFor(runner));
    t.regex(await project.run(command), runners[runner].passed);
    t.regex(await readFile(join(project.path, 'failover.html'), 'utf8'), /burners:4x/u);
    t.regex(String(await readdir(join(project.path, 'charts'))), /election-latency.*\.svg/u);
  });

  test(`${runner} fails it for a doubled election timeout, and names the limit`, async (t) => {
    t.timeout(300_000);
    const text = loadTestFor(runner).replace('elections: 20', '$&, cluster: { electionTimeoutMs: 300 }');
    await t.throwsAsync((await projectWith(runner, text)).run(command), {
      message: /Election latency p50 of [\d.]+ ms exceeds the limit of 250 ms/u,
    });
  });

  test(`${runner} fails it for a skipped load, and gives the reason`, async (t) => {
    t.timeout(300_000);
    // On macOS, not even root can apply a quota.
    const text = `Object.defineProperty(process, 'platform', { value: 'darwin' });
      ${loadTestFor(runner).replace('burners:4x', 'quota:50')}`;
    await t.throwsAsync((await projectWith(runner, text)).run(command), {
      message: /limits are not met, because .*skipped.*only available on Linux/u,
    });
  });
}

test('AVA passes the test of a cluster beside `burn`', async (t) => {
  t.timeout(300_000);
  const project = await projectWith('AVA', codeBlock('burn test'));
  t.regex(await project.run(`${runners.AVA.command} load.test.mjs`), runners.AVA.passed);
});

test('node:test passes the stress test of a state machine', async (t) => {
  t.timeout(300_000);
  const files = {
    'package.json': '{ "type": "module" }',
    'counter.js': await readFile(join(packageRoot, 'examples/counter.js'), 'utf8'),
    'stress.test.js': documentedFile('stress.test.js'),
  };
  const project = await (await installation()).project(null, files);
  t.regex(await project.run('node --test stress.test.js'), runners['node:test'].passed);
});

test('a CommonJS project gets both functions with their types', async (t) => {
  t.timeout(300_000);
  const project = await (
    await installation()
  ).project('typescript', {
    'main.cts': `import { checkResult, runExperiment, writeReport, type ReportOptions } from 'electorate/lab';
      // @ts-expect-error
      const wrong: ReportOptions = { html: true };
      void runExperiment('bench', [{ engine: 'simulation', elections: 3 }]).then(async (result) => {
        console.log(checkResult(result).passed, await writeReport(result, { html: 'a.html', svg: 'a.svg' }));
      });`,
  });
  await project.addNodeTypes();
  await project.run('tsc --strict --module nodenext main.cts');
  t.regex(await project.run('node main.cjs'), /^true [^]*Election latency/u);
});
