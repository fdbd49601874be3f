/** The records of a store in format 1 are read completely, or the store is refused and keeps its format. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { ClassicLevel } from 'classic-level';
import * as fc from 'fast-check';
import { openDiskStore } from '../../../src/storage/disk-store.js';
import { replaceContent } from '../../../src/storage/format-1/level-records.js';
import { ownerOf } from '../../../src/storage/store.js';
import { seeded } from '../../support/seeded.js';
import { freshFolder, reopened } from '../folders.js';
import { after, baseAt, batch, batchesFrom, command, nothing, owner, vote } from '../stores.js';
import { oldStore, readOldStore, saveSnapshot, storeWithHistory } from './old-stores.js';

test('a store in format 1 is read as the combined result of any sequence of writes', async (t) => {
  const choice = fc.record({ votes: fc.boolean(), cut: fc.nat(4), append: fc.nat(4), forget: fc.nat(3) });
  await fc.assert(
    fc.asyncProperty(fc.array(choice, { maxLength: 12 }), async (drawn) => {
      const batches = batchesFrom(drawn);
      const { hardState, base, entries } = batches.reduce(after, nothing);
      const { path } = await oldStore(t, batches);
      t.deepEqual(await readOldStore(path), { ...owner, mark: 0, hardState, base, entries });
    }),
    seeded(15),
  );
});

test('the migration keeps entries in order past 9, 10 and 100, and empties LevelDB', async (t) => {
  const entries = Array.from({ length: 120 }, (_, at) => command(at + 1, 1));
  const { path } = await oldStore(
    t,
    entries.map((entry) => batch({ hardState: vote(1, 'n2'), entries: [entry] })),
  );
  t.deepEqual(await reopened(path), { ...nothing, hardState: vote(1, 'n2'), entries });
  t.is(await readOldStore(path), null);
  t.deepEqual((await reopened(path)).entries, entries);
});

test('a store that is foreign, an older copy, lost or without its snapshot is not migrated', async (t) => {
  const written = batch({ hardState: vote(1, 'n2'), entries: [command(1, 1)], base: baseAt(1, 1) });
  const { path } = await oldStore(t, [written]);
  await t.throwsAsync(reopened(path), { code: 'storeLost', message: /snapshot is missing/u });
  saveSnapshot(path, baseAt(1, 1));
  await t.throwsAsync(openDiskStore(path, ownerOf('group', 'n2')), { code: 'storeForeign' });
  await t.throwsAsync(openDiskStore(path, owner, { marks: { recorded: 1, next: 2 } }), {
    message: /older copy/u,
  });
  const lost = await oldStore(t, [batch({ hardState: { ...vote(1, 'n1'), lost: true } })]);
  await t.throwsAsync(reopened(lost.path), { code: 'storeLost', message: /has lost entries/u });
  for (const refused of [path, lost.path]) t.false(existsSync(join(refused, 'wal')));
  t.deepEqual((await reopened(path)).base, baseAt(1, 1));
});

test('a store in format 1 with entries but no term is refused with storeLost', async (t) => {
  const { path } = await oldStore(t, [batch({ entries: [command(1, 1)] })]);
  await t.throwsAsync(reopened(path), { code: 'storeLost', message: /no term record/u });
});

test('a value with a wrong checksum, and a hole in the log, are refused with storeLost', async (t) => {
  const path = await storeWithHistory(t);
  const level = new ClassicLevel(path);
  const key = 'entries:0000000000000025';
  const value = (await level.get(key)) ?? '';
  await level.put(key, value.replace('value', 'valve'));
  await level.close();
  await t.throwsAsync(openDiskStore(path, owner), { code: 'storeLost', message: /0025` is damaged/u });

  await level.open();
  await level.del(key);
  await level.close();
  await t.throwsAsync(openDiskStore(path, owner), { code: 'storeLost', message: /not consecutive/u });
});

test.serial(
  'a write is passed to LevelDB operation by operation, because a crash during an array batch would leave garbage',
  async (t) => {
    const prototype: { batch: (...list: unknown[]) => unknown } = Object.getPrototypeOf(
      ClassicLevel.prototype,
    );
    const { batch: original } = prototype;
    t.teardown(() => {
      prototype.batch = original;
    });
    const lists: unknown[] = [];
    let batches = 0;
    prototype.batch = function handedOver(...list) {
      batches += 1;
      lists.push(...list);
      return original.apply(this, list);
    };
    await using level = new ClassicLevel(freshFolder(t));
    await replaceContent(level, { ...owner, ...nothing, mark: 0 });
    await replaceContent(level, null);
    t.is(batches, 2);
    t.deepEqual(lists, []);
  },
);
