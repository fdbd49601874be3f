/** A store is private to its owner, whoever owns the folder above it. */
import { chmodSync, chownSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openStoreFolder } from '../../../src/runtime/storage/store-folder.js';
import { temporaryFolder } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';

const modeOf = (path: string): string => (statSync(path).mode & 0o777).toString(8);

for (const [owner, dataDirMode, expected] of [
  ['the same user', 0o700, '700'],
  ['the same user', 0o750, '750'],
  ['the same user', 0o777, '700'],
  ['another user', 0o777, '700'],
  ['another user', 0o770, '700'],
] as const)
  testRequiring(owner === 'another user' ? 'root' : 'posix')(
    `a store has mode ${expected} in a folder of ${owner} with mode ${dataDirMode.toString(8)}`,
    async (t) => {
      await using dataDir = await temporaryFolder();
      chmodSync(dataDir.path, dataDirMode);
      if (owner === 'another user') chownSync(dataDir.path, 65_534, 65_534);
      const store = join(dataDir.path, 'n1');
      openStoreFolder(store);
      t.is(modeOf(store), expected, 'a new store');
      chmodSync(store, 0o755);
      openStoreFolder(store);
      t.is(modeOf(store), expected, 'a store that was readable');
    },
  );

testRequiring('posix')("another program's folder keeps its mode when it is refused as a store", async (t) => {
  await using dataDir = await temporaryFolder();
  const store = join(dataDir.path, 'n1');
  mkdirSync(store);
  chmodSync(store, 0o755);
  writeFileSync(join(store, 'notes.txt'), '');
  t.throws(() => openStoreFolder(store), { code: 'storeForeign' });
  t.is(modeOf(store), '755');
});
