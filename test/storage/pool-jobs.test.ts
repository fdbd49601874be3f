/** Counts the jobs that a disk store gives to the thread pool, each of which waits behind the application's. */
import { createHook } from 'node:async_hooks';
import { join } from 'node:path';
import test from 'ava';
import { asNodeId } from '../../src/raft/brands.js';
import { openDiskStore } from '../../src/storage/disk-store.js';
import { ownerOf } from '../../src/storage/store.js';
import { temporaryFolder } from '../cluster/support.js';

/** Returns the kinds of file and LevelDB requests that opening the store has made. */
async function requestsToOpen(path: string): Promise<string[]> {
  const types: string[] = [];
  const hook = createHook({ init: (_, type) => void types.push(type) }).enable();
  const store = await openDiskStore(path, ownerOf('g', asNodeId('n1'))).finally(() => hook.disable());
  await store.close();
  return types.filter((type) => /^(?:FSREQ|classic_level)/u.test(type));
}

test.serial('opening a store waits for the thread pool only to take the lock', async (t) => {
  // Loading a module takes jobs too, unless it is part of a thread's bundle.
  await import('../../src/storage/store-lock.js');
  await using folder = await temporaryFolder();
  const path = join(folder.path, 'n1');
  t.deepEqual(await requestsToOpen(path), ['FSREQPROMISE', 'classic_level.db.open']);
  t.deepEqual(await requestsToOpen(path), ['classic_level.db.open']);
});
