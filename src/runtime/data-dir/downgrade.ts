/** Converts the stores of stopped data folders back to format 1, for a rollback to version 0.1.0. */
import { readdirSync } from 'node:fs';
import { ElectorateError } from '../../base/errors.js';
import { isNodeId } from '../../base/options/members.js';
import { downgradeStore } from '../storage/downgrade.js';
import { openFailure } from '../storage/open-failure.js';
import { readStoppedStore } from '../storage/stopped-store.js';
import { hasStore, refuseTemporaryInUse, storePathOf } from './data-dir.js';
import { requireIdentity } from './identity.js';
import { restoreOwner } from './ownership.js';

/**
 * Verifies every store of the `dataDir` of a cluster or replica, and returns their paths. Changes nothing.
 *
 * @throws {ElectorateError} `invalidOption`, `storeLocked`, `storeForeign`, `storeLost` or `dataDirUnusable`
 */
export async function findStoppedStores(dataDir: string): Promise<string[]> {
  refuseTemporaryInUse(dataDir);
  const { group, nodes, removed, replica } = requireIdentity(dataDir, 'a cluster or a replica');
  const found: string[] = [];
  // The identity file does not list a node whose process ended while the node was being added.
  for (const id of readdirSync(dataDir).filter(isNodeId).toSorted()) {
    const path = storePathOf(dataDir, id);
    if (!hasStore(path)) continue;
    const store = await readStoppedStore(path).catch(withRemedy);
    await store.close();
    const { content } = store;
    // A replica's store has the name of its group, which the identity file does not record.
    if (content === null || (content.node === id && (replica !== null || content.group === group)))
      found.push(path);
    else if (nodes.includes(id) || removed.includes(id)) {
      const owner = JSON.stringify({ group: content.group, node: content.node });
      withRemedy(openFailure('storeForeign', path, `it belongs to ${owner}`));
    }
  }
  return found;
}

/** Converts one of those stores. Resolves with false if it was in format 1 already. */
export async function downgradeKeepingOwner(path: string): Promise<boolean> {
  try {
    return await downgradeStore(path);
  } finally {
    restoreOwner(path);
  }
}

function withRemedy(error: unknown): never {
  if (!(error instanceof ElectorateError)) throw error;
  const { code, message, details } = error;
  const remedy = code === 'storeLocked' ? 'Stop its cluster or replica first. ' : '';
  throw new ElectorateError(code, `${message}. ${remedy}Nothing was changed`, { details, cause: error });
}
