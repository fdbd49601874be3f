/** Tests a disk that is temporarily full: a small in-memory file system mounted only by the process under test. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { temporaryFolder } from './support.js';
import { testRequiring } from '../support/requirements.js';

const program = fileURLToPath(new URL('../child-programs/full-disk.js', import.meta.url));

/** Runs a command with the folder of the disk as its last argument, and returns what it prints. */
async function onSmallDisk(...command: string[]): Promise<string> {
  await using folder = await temporaryFolder();
  const script = 'mount -t tmpfs -o size=8m tmpfs "$0" && exec "$@" "$0"';
  const unshare = ['--user', '--map-root-user', '--mount', 'sh', '-c', script, folder.path, ...command];
  return (await promisify(execFile)('unshare', unshare, { timeout: 90_000, killSignal: 'SIGKILL' })).stdout;
}

const isPresent = await onSmallDisk('true').then(
  () => true,
  () => false,
);
const mounting = testRequiring('linux', { trait: 'mounts in a user namespace', isPresent });

for (const kind of ['cluster', 'replicas']) {
  mounting(`${kind}: nodes recover by themselves from a full disk, with all committed entries`, async (t) => {
    t.deepEqual(JSON.parse(await onSmallDisk(process.execPath, program, kind)), {
      refusal: 'outcomeUnknown',
      kept: { 'kept/before': 1, 'kept/after': 2 },
    });
  });
}

for (const step of ['preallocation', 'a rotation', 'a snapshot']) {
  mounting(`a node recovers by itself from a disk that fills up during ${step}`, async (t) => {
    const during = fileURLToPath(new URL('../child-programs/full-disk-during.js', import.meta.url));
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
  const early = fileURLToPath(new URL('../child-programs/full-disk-early.js', import.meta.url));
  t.regex(await onSmallDisk(process.execPath, early, roomy.path), /^free disk space: /u);
});

mounting('a snapshot that does not fit leaves no partial file that keeps the disk full', async (t) => {
  const script = `
    import { readdirSync } from 'node:fs';
    import { SnapshotFile } from '${new URL('../../src/storage/snapshot-file.js', import.meta.url).href}';
    const file = new SnapshotFile(process.argv[1] + '/snapshot', null);
    try {
      file.append(new Uint8Array(9_000_000));
    } catch ({ code }) {
      console.log(code, readdirSync(process.argv[1]));
    }`;
  t.is(await onSmallDisk(process.execPath, '--input-type=module', '-e', script), 'ENOSPC []\n');
});
