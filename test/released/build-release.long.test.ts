/** The release is built once, and again only if its build is incomplete or stale. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { eventually, temporaryFolder } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';
import { linkPackages } from '../support/packages.js';
import { release } from './release.js';
import { history } from './sources.js';

const { version } = release;
const args = [fileURLToPath(new URL('build-release.js', import.meta.url))];

testRequiring(history)('a release is built once, and again after a kill, damage or an upgrade', async (t) => {
  await using folder = await temporaryFolder();
  const cwd = folder.path;
  const builds = join(cwd, '.build-releases');
  const index = join(builds, version, 'dist/src/index.js');
  const write = (file: string, content: object): void => {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), JSON.stringify(content));
  };
  linkPackages(cwd);
  write('package.json', { dependencies: { library: '*' } });
  write('node_modules/library/package.json', { version: '1.0.0' });

  const killBuild = async (): Promise<void> => {
    const child = spawn(process.execPath, args, { cwd });
    const exited = once(child, 'exit');
    await eventually(
      async () => existsSync(join(builds, `.build-${child.pid}/src`)) || child.exitCode !== null,
    );
    // A signal that the process can handle would leave nothing behind.
    child.kill('SIGKILL');
    await exited;
    rmSync(join(builds, version), { recursive: true, force: true });
  };
  for (const [change, expected] of [
    [killBuild, 1],
    [() => {}, 0],
    [() => rmSync(index), 1],
    [() => write('node_modules/library/package.json', { version: '1.0.1' }), 1],
  ] as const) {
    await change();
    const runs = await Promise.all([1, 2].map(() => promisify(execFile)(process.execPath, args, { cwd })));
    t.is(runs.map(({ stdout }) => stdout).join(''), `${version}\n`.repeat(expected), String(change));
    t.true(existsSync(index));
  }
  t.deepEqual(readdirSync(builds), [version]);
});
