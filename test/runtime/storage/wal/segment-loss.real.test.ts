/** The check for a replaced segment, on file systems that this machine may not have. */
import fs, { closeSync, openSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import test from 'ava';
import { lossCheckOf } from '../../../../src/runtime/storage/wal/segment-loss.js';
import { temporaryFolder } from '../../../cluster/support.js';

// Each row has what `stat` adds to the numbers of `fstat` when the file is opened, and at the check.
for (const [what, atOpen, atCheck, isLost] of [
  ['an unchanged file', {}, {}, false],
  ['another inode', {}, { ino: 1n }, true],
  ['the same inode number on another device', {}, { dev: 1n }, true],
  ['a device number that never agreed', { dev: 1n }, { dev: 2n }, false],
  ['another inode where device numbers never agreed', { dev: 1n }, { dev: 1n, ino: 1n }, true],
  ['an inode number that never agreed', { ino: 1n }, { ino: 2n }, false],
] as const)
  test.serial(`${what} is ${isLost ? 'a' : 'no'} loss`, async (t) => {
    await using folder = await temporaryFolder();
    const path = join(folder.path, 'segment');
    const file = openSync(path, 'w');
    const { dev, ino } = fs.fstatSync(file, { bigint: true });
    const { statSync } = fs;
    let added: { dev?: bigint; ino?: bigint } = atOpen;
    Object.assign(fs, { statSync: () => ({ dev: dev + (added.dev ?? 0n), ino: ino + (added.ino ?? 0n) }) });
    syncBuiltinESMExports();
    try {
      const check = lossCheckOf(file, path);
      added = atCheck;
      t.is(check()?.includes('was replaced') ?? false, isLost);
    } finally {
      Object.assign(fs, { statSync });
      syncBuiltinESMExports();
      closeSync(file);
    }
  });
