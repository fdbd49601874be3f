/** Finds the measurements that ran a model of 1.1.0, beside one that ran the corrected model. No side effects. */
import { formerHashicorpHeartbeatMs } from '../../base/options/designs.js';
import { dependsOnDisks, ranOlderModel } from '../result/model-scope.js';
import type { CellResult } from '../result/result.js';

/** Returns an older measurement whose figures the corrections can change by any amount. */
export function unlikeModelIn(measured: readonly CellResult[]): CellResult | undefined {
  const older = olderModelIn(measured);
  if (older === undefined) return undefined;
  const { contention, linkLoss = 0 } = older.cell;
  const missesHeartbeats = (contention ?? 'none') !== 'none' || linkLoss > 0;
  return dependsOnDisks(older.cell) || (missesHeartbeats && slowerHeartbeatIn(measured)) ? older : undefined;
}

/** Returns an older measurement of `hashicorp` that had the former default heartbeat, if another has a shorter one. */
export function slowerHeartbeatIn(measured: readonly CellResult[]): CellResult | undefined {
  const older = olderModelIn(measured);
  if (older?.cell.cluster.design !== 'hashicorp') return undefined;
  const { heartbeatMs, electionTimeoutMs } = older.cell.cluster;
  const wasDefault = heartbeatMs === formerHashicorpHeartbeatMs(electionTimeoutMs);
  return wasDefault && measured.some(({ cell }) => cell.cluster.heartbeatMs < heartbeatMs)
    ? older
    : undefined;
}

/** Two different designs are the change under test, whichever releases ran them. */
function olderModelIn(measured: readonly CellResult[]): CellResult | undefined {
  const designs = new Set(measured.map(({ cell }) => cell.cluster?.design));
  return designs.size > 1 || measured.every(ranOlderModel) ? undefined : measured.find(ranOlderModel);
}
