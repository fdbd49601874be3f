/**
 * Records which ports and folders the replicas of this thread use. A start that needs one of them fails at once, because
 * waiting helps only if its holder is stopping.
 */
import { realpathSync } from 'node:fs';
import { ElectorateError } from '../base/errors.js';
import { formatAddress, overlap, type Address } from '../base/options/address.js';
import { unusable } from '../runtime/data-dir/data-dir.js';
import type { ResolvedReplicaOptions } from './options.js';

/** Other copies and versions of this package read these fields, so none may be removed or changed. */
interface Claim {
  readonly id: string;
  readonly group: string;
  readonly addresses: readonly Address[];
  /** The real path of `dataDir`, which is the same for all its spellings. */
  readonly folder: string;
  isStopping(): boolean;
}

/** A hot reload may load this module again, even with another `globalThis`, so the claims are kept on `process`. */
const claimsKey = Symbol.for('electorate.claims');

/**
 * Claims the ports and the existing folder of a replica. Returns a function that releases them.
 *
 * @throws {ElectorateError} `startFailed` for a port and `storeLocked` for the folder, if a replica that is not stopping
 * has claimed it. `dataDirUnusable` if the folder cannot be reached.
 */
export function claimResources(options: ResolvedReplicaOptions, isStopping: () => boolean): () => void {
  const { id, group, listen, monitorAt, dataDir } = options;
  const addresses = [listen, monitorAt ?? []].flat();
  const claim: Claim = { id, group, addresses, folder: realPathOf(dataDir), isStopping };
  const holder: NodeJS.Process & { [claimsKey]?: Set<Claim> } = process;
  const claims = (holder[claimsKey] ??= new Set());
  for (const other of claims) if (!other.isStopping()) refuseOverlap(claim, other);
  claims.add(claim);
  return () => void claims.delete(claim);
}

function realPathOf(dataDir: string): string {
  try {
    return realpathSync(dataDir);
  } catch (error) {
    throw unusable(dataDir, error);
  }
}

function refuseOverlap(claim: Claim, running: Claim): void {
  const address = running.addresses.find((held) => claim.addresses.some((wanted) => overlap(held, wanted)));
  if (address === undefined && claim.folder !== running.folder) return;
  const { id, group, folder } = running;
  const resource = address === undefined ? `folder ${folder}` : `address ${formatAddress(address)}`;
  throw new ElectorateError(
    address === undefined ? 'storeLocked' : 'startFailed',
    `Replica ${id} of group ${group} is already running in this process, and uses the ${resource}. ` +
      'Call its `stop()` first, or keep using it. See "Start" in docs/replicas/replicas.md',
    { details: address === undefined ? { path: folder } : { ...address } },
  );
}
