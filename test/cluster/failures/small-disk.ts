/** A disk that can fill up: a small in-memory file system mounted only by the process under test. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { temporaryFolder } from '../support.js';
import { testRequiring } from '../../support/requirements.js';

const program = fileURLToPath(new URL('../../child-programs/full-disk.js', import.meta.url));

/** Runs a command with the folder of the disk as its last argument, and returns what it prints. */
export async function onSmallDisk(...command: string[]): Promise<string> {
  await using folder = await temporaryFolder();
  const script = 'mount -t tmpfs -o size=8m tmpfs "$0" && exec "$@" "$0"';
  const unshare = ['--user', '--map-root-user', '--mount', 'sh', '-c', script, folder.path, ...command];
  return (await promisify(execFile)('unshare', unshare, { timeout: 90_000, killSignal: 'SIGKILL' })).stdout;
}

const isPresent = await onSmallDisk('true').then(
  () => true,
  () => false,
);

/** Declares a test that needs a small disk. */
export const mounting: ReturnType<typeof testRequiring> = testRequiring('linux', {
  trait: 'mounts in a user namespace',
  isPresent,
});

/** Declares the test of three nodes whose disk is full for a while. */
export function testFullDisk(kind: 'cluster' | 'replicas'): void {
  mounting(`${kind}: nodes recover by themselves from a full disk, with all committed entries`, async (t) => {
    t.deepEqual(JSON.parse(await onSmallDisk(process.execPath, program, kind)), {
      refusal: 'outcomeUnknown',
      kept: { 'kept/before': 1, 'kept/after': 2 },
    });
  });
}
