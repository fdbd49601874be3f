/** The record of a divergence in a disk store. */
import fs, { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import test from 'ava';
import { openDiskStore } from '../../../src/runtime/storage/disk-store.js';
import { haltFileOf, readHaltFile, writeHaltFile } from '../../../src/runtime/storage/halt-file.js';
import { ownerOf, type StoredState } from '../../../src/runtime/storage/store.js';
import { temporaryFolder } from '../../cluster/support.js';

const owner = ownerOf('g', 'n1');

async function reopen(path: string): Promise<StoredState['divergence']> {
  const store = await openDiskStore(path, owner);
  await store.close();
  return store.initial.divergence;
}

test('a divergence lasts until its file is deleted', async (t) => {
  await using folder = await temporaryFolder();
  const path = join(folder.path, 'n1');
  const divergence = { leader: 'n2', firstIndex: 3, lastIndex: 4 };
  const store = await openDiskStore(path, owner);
  store.recordDivergence(divergence);
  await store.close();
  t.deepEqual(await reopen(path), divergence);
  t.true(existsSync(store.haltFile ?? ''));
  rmSync(haltFileOf(path));
  t.is(await reopen(path), undefined);
});

test('a store replaces and clears its record of a divergence', async (t) => {
  await using folder = await temporaryFolder();
  const path = join(folder.path, 'n1');
  const store = await openDiskStore(path, owner);
  store.clearDivergence();
  for (const firstIndex of [300, 3]) store.recordDivergence({ leader: 'n2', firstIndex, lastIndex: 400 });
  t.like(readHaltFile(haltFileOf(path)), { firstIndex: 3 });
  store.clearDivergence();
  await store.close();
  t.is(await reopen(path), undefined);
});

test.serial('a full disk leaves an empty halt file at first, and never spoils a record', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'halted');
  const divergence = { leader: 'n2', firstIndex: 3, lastIndex: 4 };
  const writeToFullDisk = (): void => {
    const original = fs.writeFileSync;
    fs.writeFileSync = (): never => {
      throw Object.assign(new Error('No space left'), { code: 'ENOSPC' });
    };
    syncBuiltinESMExports();
    try {
      writeHaltFile(file, { ...divergence, firstIndex: 1 });
    } finally {
      fs.writeFileSync = original;
      syncBuiltinESMExports();
    }
  };
  writeToFullDisk();
  t.is(readHaltFile(file), 'unreadable');
  writeHaltFile(file, divergence);
  t.throws(writeToFullDisk, { code: 'ENOSPC' });
  t.deepEqual(readHaltFile(file), divergence);
  t.deepEqual(readdirSync(dirname(file)), ['halted']);
});

for (const [what, damage] of Object.entries<(file: string) => void>({
  empty: (file) => writeFileSync(file, ''),
  'cut off': (file) => writeFileSync(file, '{"leader":"n2","fir'),
  'other JSON': (file) => writeFileSync(file, 'null'),
  'malformed in its refutations': (file) =>
    writeFileSync(file, '{"leader":"n2","firstIndex":3,"lastIndex":4,"refutations":[]}'),
  'a folder': (file) => mkdirSync(file),
}))
  test(`a halt file that is ${what} still halts the node`, async (t) => {
    await using folder = await temporaryFolder();
    const path = join(folder.path, 'n1');
    await reopen(path);
    damage(haltFileOf(path));
    t.is(await reopen(path), 'unreadable');
  });
