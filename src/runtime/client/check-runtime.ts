/**
 * Refuses a runtime in which the threads cannot start, or do not share a clock. Leases and event times are compared
 * across threads.
 */
import { once } from 'node:events';
import { MessageChannel, Worker } from 'node:worker_threads';
import { sharedNowMs } from '../../base/time/clock.js';
import { ElectorateError } from '../../base/errors.js';
import { checkInstallation } from '../../base/installation.js';
import { packageFiles } from '../../base/package-files.js';
import { checkFlags } from '../../base/process/launch.js';

/** One quick round trip reveals a difference. The first ones also contain the start of the thread. */
const roundTrips = 20;

/**
 * Checks the installation and the flags, and on Bun and Deno that `process.hrtime` has the same origin in another thread. On Node.js it
 * reads the operating system's monotonic clock, so no start has to wait for a check.
 *
 * @throws {ElectorateError} `startFailed`
 */
export async function checkRuntime(): Promise<void> {
  checkInstallation();
  checkFlags();
  const { bun, deno } = process.versions;
  if ((bun === undefined && deno === undefined) || (await threadsShareClock())) return;
  throw new ElectorateError(
    'startFailed',
    `Cannot run on ${bun === undefined ? `Deno ${deno}` : `Bun ${bun}`}: \`process.hrtime\` has a different ` +
      'origin in each thread, so leader leases and timings would be wrong. Run this program with Node.js',
  );
}

async function threadsShareClock(): Promise<boolean> {
  const { port1, port2 } = new MessageChannel();
  const worker = new Worker(packageFiles.clockProbe(), {
    workerData: { port: port2 },
    transferList: [port2],
  });
  const failed = new Promise<never>((_, reject) => worker.on('error', reject));
  try {
    for (let trip = 0; trip < roundTrips; trip += 1) {
      const reply = once(port1, 'message');
      const beforeMs = sharedNowMs();
      port1.postMessage(null);
      const [thereMs] = (await Promise.race([reply, failed])) as [number];
      if (!(beforeMs <= thereMs && thereMs <= sharedNowMs())) return false;
    }
    return true;
  } finally {
    port1.close();
    await worker.terminate();
  }
}
