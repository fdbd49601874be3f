/** Tests recovery of directories as a release, a crash or an operator's mistake leaves them. */
import { cp, readdir, readFile, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { asLogIndex, asTerm } from '../../../src/raft/brands.js';
import { configurationInForce, lastPositionOf } from '../../../src/raft/log.js';
import { firstTermAt } from '../../../src/replica/joining/first-term.js';
import { planRecovery, writeRecovery, type Recovery } from '../../../src/replica/recovery.js';
import { openStoppedFolder, type StoppedFolder } from '../../../src/replica/stopped-folder.js';
import { openDiskStore } from '../../../src/runtime/storage/disk-store.js';
import type { Store } from '../../../src/runtime/storage/store.js';
import { electorate } from '../../cli/electorate.js';
import { Group } from '../group.js';

async function copyReleased(group: Group, to: string, from = 'replica'): Promise<string> {
  const path = join(group.path, to);
  await cp(fileURLToPath(new URL(`../../../../test/released/data/${from}`, import.meta.url)), path, {
    recursive: true,
  });
  return path;
}

async function read(path: string): Promise<StoppedFolder> {
  const folder = await openStoppedFolder(path);
  await folder.close();
  return folder;
}

async function openStore(path: string): Promise<Store> {
  return await openDiskStore(join(path, 'a'), { group: 'billing', node: 'a' });
}

async function recover(path: string): Promise<Recovery> {
  const folder = await openStoppedFolder(path);
  const recovery = planRecovery([folder], 0);
  await writeRecovery(recovery);
  return recovery;
}

test('a recovered directory from cc8e636 keeps its values, and its tokens continue from the wall clock', async (t) => {
  await using group = await Group.create();
  const before = firstTermAt(Date.now());
  await recover(await copyReleased(group, 'a'));
  const replica = await group.start('a', { group: 'billing' });
  t.true((await replica.waitForLeader()).term > before);
  t.deepEqual<unknown, object>(await replica.read({ get: '2/15' } as never), { '2/15': 15 });
});

test('a dry run and a torn write leave the folder as it was, and a second recovery does no harm', async (t) => {
  await using group = await Group.create();
  const path = await copyReleased(group, 'a');
  await (await openStore(path)).close();
  const { stored } = await read(path);
  t.regex(
    (await electorate(['recover', '--dry-run', '--force', path])).stdout,
    /May be lost.*Nothing was changed.*only if the group has lost its majority/su,
  );
  await recover(path);
  const segment = join(path, 'a', 'wal', (await readdir(join(path, 'a', 'wal')))[0] ?? '');
  await truncate(segment, (await readFile(segment)).lastIndexOf('"generation"'));
  await t.throwsAsync(read(path), { code: 'storeLost' }, 'no crash tears a write before a clean close');
  await rm(join(path, 'a', 'wal', 'end'));
  t.deepEqual((await read(path)).stored, stored);
  const { term } = (await recover(path)).generation;
  t.like((await recover(path)).generation, { number: 2, term: term + 1_000_000 });
});

test('recovery picks the newest log, takes the highest term of any directory, and honours leases', async (t) => {
  await using group = await Group.create();
  const older = await copyReleased(group, 'older');
  const store = await openStore(older);
  const hardState = { currentTerm: asTerm(2 ** 32), votedFor: null, promiseMs: 4_000 };
  await store.write({ hardState, truncateFrom: null, entries: [], base: null });
  await store.close();
  const { path } = (await recover(await copyReleased(group, 'newer'))).survivor;
  const folders = [await read(older), await read(path)];
  for (const given of [folders, folders.toReversed()])
    t.like(planRecovery(given, 0), { survivor: { path }, generation: { term: 2 ** 32 + 1_000_000 } });
  await recover(older);
  t.is((await read(older)).stored.hardState.promiseMs, 4_000);
});

test('a recovery follows a snapshot that is ahead of the log', async (t) => {
  await using group = await Group.create();
  const { path, log } = await read(await copyReleased(group, 'a'));
  const store = await openStore(path);
  const position = { ...lastPositionOf(log), index: asLogIndex(900) };
  await store.saveSnapshot({ position, inForce: configurationInForce(log), bytes: 1 }, [new Uint8Array(1)]);
  await store.close();
  await recover(path);
  t.like(configurationInForce((await read(path)).log), {
    position: { index: 901 },
    configuration: { generation: { number: 1 } },
  });
});

test('a recovery is refused if a replica has written to the survivor since it was read', async (t) => {
  await using group = await Group.create();
  const folder = await read(await copyReleased(group, 'a'));
  const store = await openStore(folder.path);
  const hardState = { currentTerm: asTerm(2 ** 32), votedFor: null };
  await store.write({ hardState, truncateFrom: null, entries: [], base: null });
  await store.close();
  await t.throwsAsync(writeRecovery(planRecovery([folder], 0)), { code: 'storeLocked' });
  t.deepEqual((await read(folder.path)).stored.hardState, hardState);
});

test('folders of different groups are refused, also when the groups have the same name', async (t) => {
  await using group = await Group.create();
  const released = await read(await copyReleased(group, 'released'));
  for (const [name, message] of [
    ['g', /g, not billing/u],
    ['billing', /no member in common/u],
  ] as const) {
    const dataDir = join(group.path, name);
    const replica = await group.start('a', {
      group: name,
      dataDir,
      members: { a: group.members['a'] ?? '' },
    });
    await replica.waitForLeader();
    await replica.stop();
    const other = await read(dataDir);
    t.throws(() => planRecovery([released, other], 0), { code: 'invalidOption', message });
  }
});

test('a directory that is missing, empty, damaged or belongs to a Cluster is rejected', async (t) => {
  await using group = await Group.create();
  await t.throwsAsync(read(join(group.path, 'none')), { code: 'invalidOption', message: /ENOENT/u });
  await t.throwsAsync(read(group.path), { message: /it is empty/u });
  await t.throwsAsync(read(await copyReleased(group, 'nodes', 'cluster')), { message: /not of a cluster/u });
  const path = await copyReleased(group, 'a');
  await truncate(join(path, 'a', 'snapshot'), 10);
  await t.throwsAsync(read(path), {
    code: 'storeLost',
    message: /another folder or backup.*"Damaged files"/u,
  });
});

test('a survivor whose log still names its predecessor leaves that predecessor out', async (t) => {
  await using group = await Group.create();
  const predecessor = await read(await copyReleased(group, 'a'));
  const { generation } = planRecovery([{ ...predecessor, storeName: 'successor' }], 0);
  t.true(
    generation.leftOut.some(({ id, store }) => id === predecessor.id && store === predecessor.storeName),
  );
});
