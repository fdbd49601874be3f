/** `convert-store.js migrate|downgrade PATH` converts the store of replica `a` of `billing`, as a start or a downgrade does. */
import { openDiskStore } from '../../src/runtime/storage/disk-store.js';
import { downgradeStore } from '../../src/runtime/storage/downgrade.js';

const [direction, path = ''] = process.argv.slice(2);

if (direction === 'downgrade') await downgradeStore(path);
else {
  const marks = { recorded: 0, next: 7 };
  const store = await openDiskStore(path, { group: 'billing', node: 'a' }, { founded: true, marks });
  await store.close();
}
