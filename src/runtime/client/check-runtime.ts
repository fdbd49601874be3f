/** Refuses a runtime in which the threads cannot start, or do not share a clock. */
import { ElectorateError } from '../../base/errors.js';
import { checkInstallation } from '../../base/installation.js';
import { checkFlags } from '../../base/process/launch.js';

/** @throws {ElectorateError} `startFailed` */
export function checkRuntime(): void {
  checkInstallation();
  checkFlags();
  const { bun, deno } = process.versions;
  if (bun === undefined && deno === undefined) return;
  throw new ElectorateError(
    'startFailed',
    `Cannot run on ${bun === undefined ? `Deno ${deno}` : `Bun ${bun}`}: \`process.hrtime\` has a different ` +
      'origin in each thread, so leader leases and timings would be wrong. Run this program with Node.js',
  );
}
