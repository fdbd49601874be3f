/** A disk that is temporarily full. `processes.system.test.ts` has the plain case of a cluster. */
import { fileURLToPath } from 'node:url';
import { mounting, onSmallDisk, testFullDisk } from './small-disk.js';
import { temporaryFolder } from '../support.js';

testFullDisk('replicas');

for (const step of ['preallocation', 'a rotation', 'a snapshot']) {
  mounting(`a node recovers by itself from a disk that fills up during ${step}`, async (t) => {
    const during = fileURLToPath(new URL('../../child-programs/full-disk-during.js', import.meta.url));
    t.deepEqual(JSON.parse(await onSmallDisk(process.execPath, during, step)), {
      whileFull: { reason: 'ENOSPC', hasSnapshot: false, segments: 1, hasExited: step !== 'a snapshot' },
      failed: 0,
      lost: [],
      segments: step === 'a rotation' ? 2 : 1,
    });
  });
}

mounting('a replica whose disk was full when its group formed joins once there is free space', async (t) => {
  await using roomy = await temporaryFolder();
  const early = fileURLToPath(new URL('../../child-programs/full-disk-early.js', import.meta.url));
  t.regex(await onSmallDisk(process.execPath, early, roomy.path), /^free disk space: /u);
});

mounting('a snapshot that does not fit leaves no partial file that keeps the disk full', async (t) => {
  const script = `
    import { readdirSync } from 'node:fs';
    import { SnapshotFile } from '${new URL('../../../src/runtime/storage/snapshot-file.js', import.meta.url).href}';
    const file = new SnapshotFile(process.argv[1] + '/snapshot', null);
    try {
      file.append(new Uint8Array(9_000_000));
    } catch ({ code }) {
      console.log(code, readdirSync(process.argv[1]));
    }`;
  t.is(await onSmallDisk(process.execPath, '--input-type=module', '-e', script), 'ENOSPC []\n');
});
