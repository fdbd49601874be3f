/** Files that the system leaves in a folder are not foreign data, and stay as they are. */
import { execFile } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { Group } from '../../replica/group.js';
import { temporaryFolder, valuesAt } from '../../cluster/support.js';

const folders = [
  'lost+found',
  'System Volume Information',
  '$RECYCLE.BIN',
  '.snapshot',
  '.Trash-1000',
  '@eaDir',
];
const files = [
  '.DS_Store',
  '._electorate.json',
  '._000003.log',
  '._000005.ldb',
  '._000000000001.wal',
  'Thumbs.db',
  'Desktop.ini',
  '.gitkeep',
  '.nfs000000000000a1b200000001',
];

/** Adds the system's files to each folder. Disposal makes `lost+found` removable again. */
function litter(...paths: readonly string[]): Disposable & { missing(): string[] } {
  for (const path of paths) {
    for (const name of folders) mkdirSync(join(path, name), { recursive: true });
    for (const name of files) writeFileSync(join(path, name), 'not a log '.repeat(10));
    chmodSync(join(path, 'lost+found'), 0);
  }
  const all = paths.flatMap((path) => [...folders, ...files].map((name) => join(path, name)));
  return {
    missing: () => all.filter((path) => !existsSync(path)),
    [Symbol.dispose]() {
      for (const path of paths) chmodSync(join(path, 'lost+found'), 0o700);
    },
  };
}

test.serial('a cluster starts and restarts with system files in its folder and in a node’s', async (t) => {
  await using folder = await temporaryFolder();
  using left = litter(folder.path, join(folder.path, 'n1'));
  for (const _ of ['start', 'restart']) {
    await using cluster = await Cluster.start({ nodes: 1, dataDir: folder.path });
    await cluster.propose(1);
    t.deepEqual(
      (await cluster.status()).nodes.map(({ id }) => String(id)),
      ['n1'],
    );
  }
  t.deepEqual(left.missing(), []);
});

test.serial(
  'a replica runs and is recovered among system files, which a shell pattern also names',
  async (t) => {
    await using group = await Group.create();
    using left = litter(group.path, join(group.path, 'a'), join(group.path, 'a', 'a'));
    const alone = { members: { a: group.members['a'] ?? '' } };
    const first = await group.start('a', alone);
    await first.propose({ set: 'x', to: 1 });
    await first.stop();
    const cli = fileURLToPath(new URL('../../../src/cli/main.js', import.meta.url));
    const everything = readdirSync(group.path).map((name) => join(group.path, name));
    const { stdout } = await promisify(execFile)(process.execPath, [cli, 'recover', ...everything], {
      timeout: 120_000,
    });
    t.regex(stdout, /Recovered/u);
    t.deepEqual(await (await group.start('a', alone)).read({ get: 'x' } as never), { x: 1 } as never);
    t.deepEqual(left.missing(), []);
  },
);

test.serial('a cluster restarts with system files among the segments of its log', async (t) => {
  await using folder = await temporaryFolder();
  const options = { nodes: 1, dataDir: folder.path };
  {
    await using first = await Cluster.start(options);
    await first.propose('kept');
  }
  using left = litter(join(folder.path, 'n1', 'wal'));
  await using cluster = await Cluster.start(options);
  t.deepEqual(await valuesAt(cluster, 'n1'), ['kept']);
  t.deepEqual(left.missing(), []);
});

test.serial('system files do not hide a lost store', async (t) => {
  await using folder = await temporaryFolder();
  await (await Cluster.start({ nodes: 1, dataDir: folder.path })).stop();
  rmSync(join(folder.path, 'n1'), { recursive: true });
  using _ = litter(join(folder.path, 'n1'));
  await t.throwsAsync(Cluster.start({ nodes: 1, dataDir: folder.path }), { code: 'storeLost' });
});

test.serial('a user’s files among system files still make the folder foreign', async (t) => {
  for (const name of ['.env', '.git', 'notes.txt']) {
    await using folder = await temporaryFolder();
    using _ = litter(folder.path);
    writeFileSync(join(folder.path, name), '');
    const error = await t.throwsAsync(Cluster.start({ nodes: 1, dataDir: folder.path }), {
      code: 'storeForeign',
    });
    t.true(error.message.endsWith(`contains ${name}`));
  }
});
