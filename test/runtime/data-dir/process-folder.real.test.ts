/** Data directories as several processes see them: who claims one, what is durable, and who removes it. */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, writeFile, readFile, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import test from 'ava';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { freshFolder } from '../storage/folders.js';
import { library, owner } from './owners.js';

const source = new URL('../../../src/runtime/data-dir/data-dir.js', import.meta.url);

test('after kill -9, the next start removes the orphaned directory but not that of a running process', async (t) => {
  await using parent = await temporaryFolder();
  const killed = await owner('data', parent.path);
  const living = await owner('data', parent.path);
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

test('when processes claim a directory concurrently, one wins and all see the same owner', async (t) => {
  const folder = freshFolder(t);
  const program = `
    import { once } from 'node:events';
    import { openDataDir } from ${JSON.stringify(source)};
    console.log('there');
    await once(process.stdin.resume(), 'end');
    const { identity } = await openDataDir(${JSON.stringify(folder)}, { voters: ['n1'], learners: [] });
    console.log(identity.group);`;
  const children = Array.from({ length: 4 }, () =>
    spawn(process.execPath, ['--input-type=module', '--eval', program], {
      stdio: ['pipe', 'pipe', 'inherit'],
    }),
  );
  await Promise.all(children.map(({ stdout }) => once(stdout, 'readable')));
  const said = children.map(({ stdout }) => text(stdout));
  for (const { stdin } of children) stdin.end();
  t.is(new Set(await Promise.all(said)).size, 1);
  t.deepEqual(await readdir(folder), ['electorate.json']);
});

testRequiring('linux', 'strace')(
  'every record in the directory is fsynced, with its directory entry, before the call resolves',
  async (t) => {
    // The trace names files by their real paths.
    const folder = await realpath(freshFolder(t));
    const path = join(folder, 'data');
    const program = `
      import { writeSync } from 'node:fs';
      import * as dataDir from ${JSON.stringify(source)};
      const path = ${JSON.stringify(path)};
      const { identity } = await dataDir.openDataDir(path, { voters: ['n1'], learners: [] });
      writeSync(1, 'claimed');
      dataDir.markFounded(path);
      writeSync(1, 'founded');
      await dataDir.recordNodes(path, ['n1', 'n2']);
      writeSync(1, 'nodes');
      dataDir.recordReplica(path, identity.group, { lives: 1 });
      writeSync(1, 'lives');`;
    const trace = join(folder, 'trace');
    const options = ['-f', '-y', '-e', 'trace=mkdir,rename,link,fsync,write', '-o', trace];
    const evaluate = [process.execPath, '--input-type=module', '--eval', program];
    await promisify(execFile)('strace', [...options, ...evaluate]);
    /** The files written, and the directories with new entries, since their last fsync. */
    const unsafe = new Set<string>();
    const told: string[] = [];
    for (const line of (await readFile(trace, 'utf8')).split('\n')) {
      if (/mkdir\(.*\/data"/u.test(line)) unsafe.add(folder);
      if (/(?:rename|link)\(.*\/electorate\.json"/u.test(line)) unsafe.add(path);
      const draft = /write\(\d+<(?<file>[^>]*electorate\.json[^>]*)>/u.exec(line)?.groups?.['file'];
      if (draft !== undefined) unsafe.add(draft);
      unsafe.delete(/fsync\(\d+<(?<flushed>[^>]*)>/u.exec(line)?.groups?.['flushed'] ?? '');
      const said = /write\(1<[^>]*>, "(?<said>\w+)"/u.exec(line)?.groups?.['said'];
      if (said !== undefined) told.push([said, ...unsafe].join(' before '));
    }
    t.deepEqual(told, ['claimed', 'founded', 'nodes', 'lives']);
  },
);
