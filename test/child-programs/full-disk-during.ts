/**
 * Runs one node on a small disk, which fills up during one step of its store. The disk is freed once the node has
 * retried more often than `restart` allows. Prints its observations. Arguments: the step, and a folder on that disk.
 */
import { readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { segmentBytes } from '../../src/base/limits.js';
import { Cluster } from '../../src/index.js';
import { readLog } from '../../src/runtime/storage/wal/read-log.js';
import { segmentsOf } from '../cluster/failures/log-files.js';
import { eventually, Watch } from '../cluster/support.js';

const [step, folder = ''] = process.argv.slice(2);
const snapshotAfter = step === 'a snapshot' ? 5 : 10_000;
const options = {
  nodes: 1,
  dataDir: join(folder, 'data'),
  stateMachine: new URL('../../src/machine/map.js', import.meta.url),
  restart: { maxRestarts: 1 },
  snapshotAfter,
};
const store = join(options.dataDir, 'n1');
const cluster = await Cluster.start(options);
const watch = new Watch(cluster);

let proposed = 0;
const acknowledged: string[] = [];
async function write(bytes: number, signal = AbortSignal.timeout(30_000)): Promise<void> {
  proposed += 1;
  const key = `key/${proposed}`;
  await cluster.propose({ set: key, to: 'x'.repeat(bytes) }, { signal });
  acknowledged.push(key);
}

// After a long record, the whole preallocated space is unused. It holds the short records that cause a snapshot.
await write(200_000);
if (step === 'a rotation') while (readLog(store).tail.end < segmentBytes) await write(200_000);

// What stays free holds a record, but not the zeros after it, a new segment or a snapshot.
const ballast = join(folder, 'ballast');
const { bavail, bsize } = statfsSync(folder);
writeFileSync(ballast, Buffer.alloc(bavail * bsize - 64 * 1024));
const end = new AbortController();
// A refusal comes without an event loop turn, so the loop has to pause.
const pause = (): Promise<void> => setTimeout(20);
const writing = (async (): Promise<void> => {
  while (!end.signal.aborted) await write(step === 'preallocation' ? 8000 : 1, end.signal).catch(pause);
})();
const { reason } = await cluster.waitFor(step === 'a snapshot' ? 'snapshotFailed' : 'exited');
const hasSnapshot = readdirSync(store).includes('snapshot');
const segments = segmentsOf(store).length;
const attempt = step === 'a snapshot' ? 'snapshotFailed' : 'restarting';
while (watch.all(attempt).length < 3) await cluster.waitFor(attempt);
const hasExited = watch.all('exited').length > 0;
end.abort();
await writing;

rmSync(ballast);
await eventually(() =>
  write(1).then(
    () => true,
    () => false,
  ),
);
await cluster.stop();
await using reopened = await Cluster.start(options);
const kept = Object.keys((await reopened.read({ list: 'key/' } as never)) as object);
process.stdout.write(
  JSON.stringify({
    whileFull: { reason: /ENOSPC/u.exec(reason)?.[0], hasSnapshot, segments, hasExited },
    failed: watch.all('failed').length,
    lost: acknowledged.filter((key) => !kept.includes(key)),
    segments: segmentsOf(store).length,
  }),
);
