/** The disk store when its open segment is deleted or replaced. */
import { copyFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { segmentBytes } from '../../src/base/limits.js';
import { openDiskStore } from '../../src/storage/disk-store.js';
import { segmentName } from '../../src/storage/wal/segment.js';
import { eventually } from '../cluster/support.js';
import { collectWarnings } from '../cluster/warnings.js';
import { freshFolder } from './folders.js';
import { batch, command, owner, vote } from './stores.js';

const lost = /000000000001\.wal was (?:deleted|replaced) while.*"Damaged files" in docs.storage\.md/u;
const write = batch({ hardState: vote(1, 'n2') });
const segmentOf = (path: string): string => join(path, 'wal', segmentName(1));

test.serial('regression: writes fail soon after the open segment is deleted', async (t) => {
  collectWarnings(t);
  const path = freshFolder(t);
  const store = await openDiskStore(path, owner);
  t.teardown(() => store.close());
  rmSync(segmentOf(path));
  await eventually(() =>
    store.write(write).then(
      () => false,
      () => true,
    ),
  );
  await t.throwsAsync(store.write(write), { code: 'storeFailed', message: lost });
});

test.serial('a new segment does not hide that the full one was replaced by a copy', async (t) => {
  collectWarnings(t);
  const path = freshFolder(t);
  const store = await openDiskStore(path, owner);
  t.teardown(() => store.close());
  await store.write(batch({ ...write, entries: [command(1, 1, 'v'.repeat(segmentBytes))] }));
  copyFileSync(segmentOf(path), join(path, 'copy'));
  // Windows cannot rename a file over one that is open.
  renameSync(segmentOf(path), join(path, 'original'));
  renameSync(join(path, 'copy'), segmentOf(path));
  await t.throwsAsync(store.write(write), { code: 'storeFailed', message: lost });
});

test.serial('regression: a close warns of a deleted segment', async (t) => {
  const warnings = collectWarnings(t);
  const path = freshFolder(t);
  const store = await openDiskStore(path, owner);
  rmSync(segmentOf(path));
  await store.close();
  await eventually(async () => warnings.length > 0);
  t.regex(warnings[0] ?? '', lost);
});
