/** Tests the asynchronous writes of a replica's metadata. */
import { pbkdf2 } from 'node:crypto';
import { readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import test from 'ava';
import {
  recordLaunch,
  recordReplica,
  recordReplicaInPool,
  openDataDir,
} from '../../src/runtime/data-dir/data-dir.js';
import { findIdentity } from '../../src/runtime/data-dir/identity.js';
import { MetadataWriter } from '../../src/replica/metadata-writer.js';
import { eventually, temporaryFolder } from '../cluster/support.js';

const members = { voters: ['a'], learners: [] };

test('an incarnation recorded during a background write is kept, and so is that write', async (t) => {
  await using folder = await temporaryFolder();
  const { path, identity } = await openDataDir(folder.path, members);
  for (let lives = 1; lives <= 24; lives += 1) {
    const notes = new MetadataWriter(path, identity.group);
    notes.add({ oldCopy: `note ${lives}` });
    for (let turn = 0; turn < 1.3 ** lives; turn += 1) await setImmediate();
    recordReplica(path, identity.group, { lives });
    await eventually(async () => findIdentity(path)?.replica?.oldCopy === `note ${lives}`);
    notes.close();
    t.like(findIdentity(path)?.replica, { lives, oldCopy: `note ${lives}` });
  }
  await eventually(async () => readdirSync(path).length === 1);
});

test('close writes at once, and the background write that it cancels never follows', async (t) => {
  await using folder = await temporaryFolder();
  const { path, identity } = await openDataDir(folder.path, members);
  const notes = new MetadataWriter(path, identity.group);
  notes.add({ oldCopy: 'first' });
  // Wait without a turn of the event loop, so that the background write cannot get beyond its first step.
  await Promise.resolve();
  notes.add({ oldCopy: 'last' });
  notes.close();
  t.is(findIdentity(path)?.replica?.oldCopy, 'last');
  recordReplica(path, identity.group, { oldCopy: 'of the next process' });
  while (process.getActiveResourcesInfo().some((type) => /^(?:FSReq|CloseReq)/u.test(type)))
    await setImmediate();
  t.is(findIdentity(path)?.replica?.oldCopy, 'of the next process');
});

test('an update that failed to write is kept, and updates after close are ignored', async (t) => {
  await using folder = await temporaryFolder();
  const { path, identity } = await openDataDir(join(folder.path, 'away'), members);
  const back = join(folder.path, 'back');
  const notes = new MetadataWriter(back, identity.group);
  notes.add({ oldCopy: 'in time' });
  await setImmediate();
  renameSync(path, back);
  notes.close();
  notes.add({ oldCopy: 'too late' });
  notes.close();
  t.is(findIdentity(back)?.replica?.oldCopy, 'in time');
});

test('a postponed update is written after its delay or at close', async (t) => {
  await using folder = await temporaryFolder();
  const { path, identity } = await openDataDir(folder.path, members);
  const notes = new MetadataWriter(path, identity.group);
  for (const oldCopy of ['first', 'second']) {
    notes.addLater({ oldCopy });
    await eventually(async () => findIdentity(path)?.replica?.oldCopy === oldCopy);
  }
  notes.addLater({ oldCopy: 'last' });
  notes.close();
  t.is(findIdentity(path)?.replica?.oldCopy, 'last');
});

test('no update reaches the folder of another store', async (t) => {
  await using folder = await temporaryFolder();
  const { path, identity } = await openDataDir(folder.path, members);
  await t.throwsAsync(recordReplicaInPool(path, 'another', { lives: 1 }), { code: 'storeForeign' });
  t.throws(() => recordLaunch(path, 'another', 1), { code: 'storeForeign' });
  const notes = new MetadataWriter(path, 'another');
  notes.addLater({ lives: 1 });
  notes.close();
  t.deepEqual(findIdentity(path), identity);
});

test('regression: an update that waits for the thread pool does not reach a folder that has replaced its own', async (t) => {
  await using folder = await temporaryFolder();
  const own = await openDataDir(join(folder.path, 'own'), members);
  const volume = await openDataDir(join(folder.path, 'volume'), members);
  const files = readdirSync(volume.path);
  // Each of the pool's four threads gets enough work to outlast the two renames.
  const work = Array.from({ length: 4 }, () => promisify(pbkdf2)('', '', 300_000, 64, 'sha512'));
  const update = recordReplicaInPool(own.path, own.identity.group, { lives: 2 });
  renameSync(own.path, join(folder.path, 'hidden'));
  renameSync(volume.path, own.path);
  await Promise.all([t.throwsAsync(update, { code: 'storeForeign' }), ...work]);
  t.deepEqual(findIdentity(own.path), volume.identity);
  t.deepEqual(readdirSync(own.path), files);
});
