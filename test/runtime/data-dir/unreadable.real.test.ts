/** What cannot be read in a data folder is named with its owner and mode, and never counts as missing. */
import { chmodSync, readdirSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { Replica } from '../../../src/replica/replica.js';
import { openStoppedFolder } from '../../../src/replica/stopped-folder.js';
import { readStoppedStore } from '../../../src/runtime/storage/stopped-store.js';
import { steady } from '../../replica/group.js';
import { testRequiring } from '../../support/requirements.js';
import { freePorts } from '../network/support.js';
import { freshFolder, reopened } from '../storage/folders.js';
import { readOldStore, storeWithHistory } from '../storage/format-1/old-stores.js';

type Open = () => Promise<unknown>;

const asUser = testRequiring('an ordinary user');
const wrongAdvice = /missing|emptied|leave this folder out|replace|damaged/iu;

/** Checks that each of `opens` names the file while it has this mode. */
async function checkNamed(t: ExecutionContext, file: string, mode: string, opens: Open[]): Promise<void> {
  const { mode: before, uid, gid } = statSync(file);
  chmodSync(file, mode);
  try {
    for (const open of opens) {
      const { message } = await t.throwsAsync(open, { code: 'dataDirUnusable' }, `${file} ${mode}`);
      t.regex(message, /permission denied/iu);
      t.true(
        message.includes(`${file} belongs to user ${uid} and group ${gid}, and has mode ${mode}`),
        message,
      );
      t.notRegex(message, wrongAdvice);
    }
  } finally {
    chmodSync(file, before);
  }
}

/** Runs a replica once, and returns its folder and the ways to open it again. */
async function stoppedReplica(t: ExecutionContext): Promise<{ dataDir: string; start: Open; recover: Open }> {
  const dataDir = join(freshFolder(t), 'data');
  const members = { a: `127.0.0.1:${(await freePorts(1))[0]}` };
  const start = async (): Promise<void> =>
    await (await Replica.start({ ...steady, id: 'a', group: 'g', members, dataDir })).stop();
  await using first = await Replica.start({ id: 'a', group: 'g', members, dataDir });
  await first.propose(1);
  return { dataDir, start, recover: async () => await (await openStoppedFolder(dataDir)).close() };
}

asUser.serial('a start and a recovery name each file of a replica that is closed to them', async (t) => {
  const { dataDir, start, recover } = await stoppedReplica(t);
  const segment = 'a/wal/000000000001.wal';
  const store = ['a', 'a/LOCK', 'a/wal', 'a/wal/end', segment];
  for (const name of ['..', '.', 'electorate.json', ...store])
    await checkNamed(t, join(dataDir, name), '0000', [start, recover]);
  // These folders can be listed, but not entered.
  for (const name of ['.', 'a', 'a/wal']) await checkNamed(t, join(dataDir, name), '0600', [start, recover]);
  // Root leaves files that others can read, but not write.
  for (const name of ['.', 'a', 'a/LOCK', 'a/wal', segment])
    await checkNamed(t, join(dataDir, name), '0500', [start]);
  for (const name of ['a/snapshot', 'a/wal/halted']) {
    writeFileSync(join(dataDir, name), '');
    await checkNamed(t, join(dataDir, name), '0000', [start, recover]);
    rmSync(join(dataDir, name));
  }
  await t.notThrowsAsync(recover);
  await t.notThrowsAsync(start);
});

asUser.serial('a store behind a link is named by the folder that is closed', async (t) => {
  const { dataDir, start, recover } = await stoppedReplica(t);
  const disk = freshFolder(t);
  renameSync(join(dataDir, 'a'), join(disk, 'a'));
  symlinkSync(join(disk, 'a'), join(dataDir, 'a'));
  await checkNamed(t, disk, '0000', [start, recover]);
});

asUser.serial('a cluster names a closed store at its start and at a restart', async (t) => {
  const options = { nodes: 1, dataDir: join(freshFolder(t), 'data') };
  const store = join(options.dataDir, 'n1');
  {
    await using cluster = await Cluster.start(options);
    await cluster.shutDown('n1');
    await checkNamed(t, store, '0000', [() => cluster.restart('n1')]);
  }
  for (const path of [options.dataDir, store])
    await checkNamed(t, path, '0000', [() => Cluster.start(options)]);
});

asUser.serial('a migration names each closed file of a store in format 1, and loses nothing', async (t) => {
  const path = await storeWithHistory(t);
  await readOldStore(path);
  const read = async (): Promise<void> => await (await readStoppedStore(path)).close();
  for (const pattern of [/^CURRENT$/u, /^MANIFEST/u, /\.log$/u, /\.ldb$/u]) {
    const name = readdirSync(path).find((each) => pattern.test(each)) ?? 'none';
    await checkNamed(t, join(path, name), '0000', [read, () => reopened(path)]);
  }
  t.is((await reopened(path)).entries.length, 50);
});

testRequiring('posix').serial('only ENOENT makes a store lost', async (t) => {
  const { dataDir, start, recover } = await stoppedReplica(t);
  const store = join(dataDir, 'a');
  for (const [errno, make] of [
    [/ENOTDIR/u, () => writeFileSync(store, '')],
    [/ELOOP/u, () => symlinkSync(store, store)],
  ] as const) {
    rmSync(store, { recursive: true });
    make();
    for (const open of [start, recover])
      await t.throwsAsync(open, { code: 'dataDirUnusable', message: errno });
  }
  rmSync(store);
  await t.throwsAsync(start, { code: 'storeLost' });
  await t.throwsAsync(recover, { code: 'invalidOption', message: /emptied/u });
});
