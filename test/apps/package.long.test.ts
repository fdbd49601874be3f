/** Further checks of the package. `package.system.test.ts` installs its tarball. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { temporaryFolder } from '../cluster/support.js';
import { exampleTests } from './example-tests.js';
import { npm, packed, testInstallation } from './installed-package.js';
import { packageRoot as root } from './program.js';
import { toolsFolder } from './tools.js';
import { packagePath } from '../support/packages.js';

const run = promisify(execFile);

testInstallation('a git URL', async () => `git+${pathToFileURL(root).href}`);

test.serial('`npm start` installs, builds and benchmarks in a fresh clone', async (t) => {
  t.timeout(900_000);
  await using folder = await temporaryFolder();
  await run('git', ['clone', '--quiet', root, folder.path]);
  t.regex(await npm(folder.path, 'start'), /\bp50\b/u);
});

test.serial('the examples of elections pass from the tarball', async (t) => {
  t.timeout(900_000);
  await using folder = await temporaryFolder();
  await npm(folder.path, 'init', '-y');
  await npm(folder.path, 'install', '--prefer-offline', await packed(folder.path));
  await runElectionExamples(t, folder.path);
});

/** Runs the installed examples under both test runners, in both placements and in the simulation. */
async function runElectionExamples(t: ExecutionContext, cwd: string): Promise<void> {
  const texts = await exampleTests(join(cwd, 'node_modules/electorate'));
  t.is(texts.length, 6);
  for (const text of texts) t.true(text.trimEnd().split('\n').length <= 15, text);
  await symlink(packagePath('ava'), join(cwd, 'node_modules/ava'), 'dir');
  await writeFile(
    join(cwd, 'ava.config.mjs'),
    "export default { failWithoutAssertions: false, timeout: '2m' };",
  );
  const ava = packagePath('ava', 'entrypoints/cli.js');
  const files = texts.map((_, at) => `example-${at}.test.mjs`);
  for (const option of ['', "placement: 'processes',", "engine: 'simulation',"]) {
    for (const runner of ['--test', ava]) {
      for (const [at, original] of texts.entries()) {
        const text = original.replace('start({', `$& ${option}`);
        const adapted =
          runner === ava ? text.replace('node:test', 'ava').replace('t.after', 't.teardown') : text;
        await writeFile(join(cwd, `example-${at}.test.mjs`), adapted);
      }
      t.regex((await run(process.execPath, [runner, ...files], { cwd })).stdout, /pass 6|6 tests passed/u);
    }
  }
}

test.serial('publint and attw find no fault in the tarball', async (t) => {
  t.timeout(480_000);
  const folder = await mkdtemp(join(tmpdir(), 'electorate-package-'));
  t.teardown(() => rm(folder, { recursive: true }));
  const [tarball, tools] = await Promise.all([packed(folder), toolsFolder('attw', 'publint')]);
  const check = async (tool: string, ...flags: string[]): Promise<string> => {
    const done = run(join(tools, 'node_modules/.bin', tool), [tarball, ...flags], { cwd: folder });
    return (await done.catch((error: unknown) => error as { stdout: string })).stdout;
  };
  const [publint, attw] = await Promise.all([
    check('publint', '--strict', '--level', 'warning'),
    check('attw', '--no-definitely-typed'),
  ]);
  t.regex(publint, /All good/u);
  t.regex(attw, /No problems found/u);
});
