/**
 * The lock that the service's own thread holds for as long as it may act. A new process tells its peers that the jobs of
 * its folder's earlier terms have stopped, and only this lock proves that. The store's lock does not: it ends with the
 * supervisor's thread, while the service may be blocked in the middle of its job.
 */
import { ElectorateError } from '../base/errors.js';
import { serviceLockName } from '../runtime/data-dir/identity.js';
import { lockFile } from '../runtime/storage/store-lock.js';

/**
 * Locks the data folder for the calling thread. The replica must have reserved its store, so that no other start competes.
 *
 * @throws {ElectorateError} `storeLocked` or `dataDirUnusable`
 */
export function lockService(dataDir: string): Disposable {
  const lock = lockFile(dataDir, serviceLockName);
  if (lock !== null) return lock;
  throw new ElectorateError(
    'storeLocked',
    `Cannot use ${dataDir}: the service of its previous replica has not ended, and may still run the job. End that process`,
    { details: { path: dataDir } },
  );
}
