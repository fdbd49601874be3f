/** The next start removes the directories of killed processes and keeps those of running ones. */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chown, mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import test from 'ava';
import { tmpdirVariable } from '../../../src/base/files.js';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';

const library = new URL('../../../src/supervision/data-dir/process-folder.js', import.meta.url).href;

/** Spawns a process that creates such a directory in `parent`, prints its path, and runs until killed. */
async function owner(
  kind: 'data' | 'cell' | 'host',
  parent: string,
): Promise<{ folder: string; kill(): Promise<void> }> {
  const script = `import { makeProcessFolder } from '${library}';
    process.stdout.write(await makeProcessFolder('${kind}'));
    setInterval(() => {}, 1000);`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    env: { ...process.env, [tmpdirVariable]: parent },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [folder] = await once(child.stdout, 'data');
  return {
    folder: String(folder),
    async kill() {
      child.kill('SIGKILL');
      await once(child, 'exit');
    },
  };
}

test('after kill -9, the next start removes the orphaned directory but not that of a running process', async (t) => {
  await using parent = await temporaryFolder();
  const [killed, living] = [await owner('data', parent.path), await owner('data', parent.path)];
  await writeFile(join(killed.folder, 'store'), 'something');
  await mkdir(join(parent.path, 'electorate-mine'));
  await killed.kill();
  t.is((await readdir(parent.path)).length, 3);
  const next = await owner('data', parent.path);
  const left = (await readdir(parent.path)).map((name) => join(parent.path, name));
  t.deepEqual(left.toSorted(), [join(parent.path, 'electorate-mine'), living.folder, next.folder].toSorted());
  await Promise.all([living.kill(), next.kill()]);
});

test('the directory of a stress case is kept while its process runs', async (t) => {
  await using parent = await temporaryFolder();
  const command = await owner('cell', parent.path);
  const cell = await owner('data', command.folder);
  await command.kill();
  const next = await owner('data', parent.path);
  t.true((await readdir(parent.path)).length === 2);
  await cell.kill();
  const last = await owner('data', parent.path);
  t.is((await readdir(parent.path)).length, 2);
  await Promise.all([next.kill(), last.kill()]);
});

async function hostFoldersIn(parent: string): Promise<unknown> {
  const script = `import { findProcessFolders } from '${library}';
    process.stdout.write(JSON.stringify(await findProcessFolders('host')));`;
  const env = { ...process.env, [tmpdirVariable]: parent };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {
    env,
  });
  return JSON.parse(stdout);
}

testRequiring('posix')(
  'only directories of running processes are listed, and no symlinks to them',
  async (t) => {
    await using parent = await temporaryFolder();
    const [killed, living] = [await owner('host', parent.path), await owner('host', parent.path)];
    const other = await owner('data', parent.path);
    await symlink(living.folder, `${living.folder}again`);
    await killed.kill();
    t.deepEqual(await hostFoldersIn(parent.path), [living.folder]);
    await Promise.all([living.kill(), other.kill()]);
  },
);

testRequiring('root')('a directory of another user is not listed', async (t) => {
  await using parent = await temporaryFolder();
  const living = await owner('host', parent.path);
  t.teardown(() => living.kill());
  const taken = `${living.folder}taken`;
  await mkdir(taken);
  await chown(taken, 1, 1);
  t.deepEqual(await hostFoldersIn(parent.path), [living.folder]);
});

testRequiring('/proc')('a process that reuses the PID is not mistaken for the owner', async (t) => {
  await using parent = await temporaryFolder();
  const living = await owner('data', parent.path);
  // The same PID with a different start time.
  await mkdir(living.folder.replace(/-\d+(-\w+)$/u, '-1$1'));
  const next = await owner('data', parent.path);
  t.is((await readdir(parent.path)).length, 2);
  await Promise.all([living.kill(), next.kill()]);
});

const container = ['--user', '--map-root-user', '--pid', '--fork'];
const isPresent = spawnSync('unshare', [...container, 'true']).status === 0;

testRequiring('/proc', { trait: 'user namespaces', isPresent })(
  'the directory of a running process is kept when /proc belongs to another container',
  async (t) => {
    await using parent = await temporaryFolder();
    const make = `import { makeProcessFolder } from '${library}'; const folder = await makeProcessFolder('data');`;
    const script = `${make}
    import { execFileSync } from 'node:child_process';
    import { existsSync } from 'node:fs';
    execFileSync(process.execPath, ['--input-type=module', '-e', ${JSON.stringify(make)}]);
    console.log(existsSync(folder));`;
    const child = spawn('unshare', [...container, process.execPath, '--input-type=module', '-e', script], {
      env: { ...process.env, TMPDIR: parent.path },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    t.is(await text(child.stdout), 'true\n');
  },
);
