/** Tests `electorate downgrade`, and what `electorate recover` leaves of the folders that it is given. */
import {
  chownSync,
  cpSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  renameSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Cluster } from '../../src/index.js';
import { openDiskStore } from '../../src/runtime/storage/disk-store.js';
import { isStoreLocked } from '../../src/runtime/storage/lock-probe.js';
import { readStoppedStore } from '../../src/runtime/storage/stopped-store.js';
import { temporaryFolder } from '../cluster/support.js';
import { checksumsIn, copyReleased } from '../released/folders.js';
import { testRequiring } from '../support/requirements.js';
import { electorate, shell } from './electorate.js';

const owner = { group: 'billing', node: 'a' };

async function migratedReplica(dataDir: string): Promise<string> {
  await (await openDiskStore(join(copyReleased('replica', dataDir), 'a'), owner)).close();
  return dataDir;
}

async function stoppedCluster(dataDir: string): Promise<string> {
  await (await Cluster.start({ nodes: 2, dataDir })).stop();
  return dataDir;
}

/** A child inherits LevelDB's descriptor of `LOCK`, and would refuse the store without trying the lock. */
const closeInherited = 'for fd in {3..250}; do eval "exec $fd>&-"; done';

function pathsBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name));
}

test.serial(
  'downgrade converts the stores of several folders, removed nodes too, and can be repeated',
  async (t) => {
    await using folder = await temporaryFolder();
    const cluster = join(folder.path, 'cluster');
    {
      await using running = await Cluster.start({ nodes: 2, dataDir: cluster, electionTimeoutMs: 1_000 });
      await running.changeMembers({ voters: ['n1'] });
    }
    cpSync(join(cluster, 'n1'), join(cluster, 'copy-of-n1'), { recursive: true });
    const replica = await migratedReplica(join(folder.path, 'replica'));
    const stores = [join(cluster, 'n1'), join(cluster, 'n2'), join(replica, 'a')];
    for (const outcome of ['converted to', 'already in']) {
      const { stdout, ...ended } = await electorate(['downgrade', cluster, replica]);
      t.deepEqual(ended, { code: 0, stderr: '', left: [] });
      t.deepEqual(
        stdout.split('\n').slice(0, -2),
        stores.map((path) => `${path}: ${outcome} store format 1`),
      );
      t.deepEqual(
        pathsBelow(folder.path).filter((path) => path.endsWith('wal') && !path.endsWith('.wal')),
        [join(cluster, 'copy-of-n1', 'wal')],
      );
    }
  },
);

testRequiring('posix').serial('downgrade changes no folder if one of them is running', async (t) => {
  await using folder = await temporaryFolder();
  const stopped = await migratedReplica(join(folder.path, 'stopped'));
  const running = await migratedReplica(join(folder.path, 'running'));
  const store = await openDiskStore(join(running, 'a'), owner);
  try {
    const before = checksumsIn(folder.path);
    const line = `${closeInherited}; $electorate downgrade "$stopped" "$running"`;
    const { code, stderr } = await shell(line, { stopped, running, TMPDIR: folder.path });
    t.not(code, 0);
    t.regex(
      stderr.replaceAll(/\s+/gu, ' '),
      /running.a: another process .* Stop its cluster or replica first\. Nothing was changed/u,
    );
    t.deepEqual(checksumsIn(folder.path), before);
  } finally {
    await store.close();
  }
});

for (const [problem, spoil, message] of [
  [
    'has no electorate.json',
    (path) => renameSync(join(path, 'electorate.json'), join(path, 'x')),
    /to be the `dataDir` of a cluster or a replica/u,
  ],
  [
    'has a foreign file',
    (path) => writeFileSync(join(path, 'n2', 'notes'), ''),
    /second.n2: `notes` is not a file/u,
  ],
  [
    'has a damaged log',
    (path) => truncateSync(pathsBelow(join(path, 'n2', 'wal'))[0] ?? '', 9),
    /second.n2: .* is damaged/u,
  ],
  [
    'has the store of another node',
    (path) => cpSync(join(path, 'n1', 'wal'), join(path, 'n2', 'wal'), { recursive: true }),
    /second.n2: it belongs to .*"n1"/u,
  ],
] as const satisfies readonly (readonly [string, (path: string) => void, RegExp])[])
  test.serial(`downgrade changes no folder if one of them ${problem}`, async (t) => {
    await using folder = await temporaryFolder();
    const first = await migratedReplica(join(folder.path, 'first'));
    const second = await stoppedCluster(join(folder.path, 'second'));
    spoil(second);
    const before = checksumsIn(folder.path);
    const { code, stderr } = await electorate(['downgrade', first, second]);
    t.not(code, 0);
    t.regex(stderr.replaceAll(/\s+/gu, ' '), message);
    t.deepEqual(checksumsIn(folder.path), before);
  });

test.serial('downgrade names the dataDir when it is given the folder of one store', async (t) => {
  await using folder = await temporaryFolder();
  const dataDir = await stoppedCluster(join(folder.path, 'cluster'));
  const { code, stderr } = await electorate(['downgrade', join(dataDir, 'n1')]);
  t.not(code, 0);
  t.regex(stderr.replaceAll(/\s+/gu, ' '), /\(pass .*cluster instead\)/u);
  t.notRegex(stderr, /empty/u);
});

testRequiring('posix').serial('downgrade works without a temporary folder', async (t) => {
  await using folder = await temporaryFolder();
  const data = await migratedReplica(folder.path);
  const { stdout } = await shell('$electorate downgrade "$data"', { data, TMPDIR: join(data, 'missing') });
  t.regex(stdout, /converted to store format 1/u);
});

testRequiring('posix').serial(
  'recover changes no byte of a folder that it only reads, and no format',
  async (t) => {
    await using folder = await temporaryFolder();
    const old = copyReleased('replica', join(folder.path, 'old'));
    const migrated = await migratedReplica(join(folder.path, 'migrated'));
    const before = checksumsIn(folder.path);
    t.like(await electorate(['recover', '--force', '--dry-run', old, migrated]), { code: 0, left: [] });
    t.deepEqual(checksumsIn(folder.path), before);

    // Of two equal logs, the first one survives.
    for (const [survivor, other] of [
      [old, migrated],
      [migrated, old],
    ] as const) {
      const kept = `${survivor}-kept`;
      const read = `${other}-read`;
      cpSync(survivor, kept, { recursive: true });
      cpSync(other, read, { recursive: true });
      t.regex((await electorate(['recover', '--force', kept, read])).stdout, /Recovered/u);
      t.deepEqual(checksumsIn(read), checksumsIn(other));
      t.notDeepEqual(checksumsIn(kept), checksumsIn(survivor));
      t.is(existsSync(join(kept, 'a', 'wal')), survivor === migrated);
    }
  },
);

testRequiring('posix').serial(
  'a store that is only read stays locked against other processes until it is closed',
  async (t) => {
    await using folder = await temporaryFolder();
    const path = join(copyReleased('replica', folder.path), 'a');
    const store = await readStoppedStore(path);
    const { stderr } = await shell(`${closeInherited}; $electorate downgrade "$data"`, { data: folder.path });
    await store.close();
    t.regex(stderr, /another\s+process/u);
    t.false(await isStoreLocked(path));
  },
);

for (const command of [['downgrade'], ['recover', '--force']])
  testRequiring('root', 'posix').serial(
    `${command[0]} as root leaves every file to the owner of the store`,
    async (t) => {
      await using folder = await temporaryFolder();
      const data = await migratedReplica(join(folder.path, 'data'));
      const own = (): string[] => pathsBelow(data).filter((path) => !/lost\+found|snapshot\.new/u.test(path));
      for (const path of own()) chownSync(path, 1234, 5678);
      mkdirSync(join(data, 'a', 'lost+found'));
      const outside = join(folder.path, 'outside');
      writeFileSync(outside, '');
      linkSync(outside, join(data, 'a', 'snapshot.new'));
      t.like(await electorate([...command, data]), { code: 0 });
      t.deepEqual(
        own().filter((path) => statSync(path).uid !== 1234 || statSync(path).gid !== 5678),
        [],
      );
      t.deepEqual(
        [outside, join(data, 'a', 'lost+found')].map((path) => statSync(path).uid),
        [0, 0],
      );
    },
  );
