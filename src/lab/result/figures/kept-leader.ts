/** Recognizes a case that ended because a leader outlasted the stall of its disk. No side effects. */
import type { CellResult } from '../format/result.js';
import { measuredFaults } from './latency.js';

/** A leader has outlasted a stall of its disk after this many election timeouts. */
export const keptTimeouts = 10;

/** Whether a leader of this case outlasted its fault. */
export function hasKeptLeader({
  cell,
  elections,
  throughput,
}: Pick<CellResult, 'cell' | 'elections' | 'throughput'>): boolean {
  return cell.fault === 'disk-stall' && (elections.some(isKept) || throughput.some(isKept));
}

/** Counts the faults that left the cluster without a leader. `summary.unelected` includes those that a leader outlasted. */
export function countLeaderless(measured: CellResult): number {
  const { unelected } = measured.summary;
  return unelected === 0 ? 0 : unelected - measuredFaults(measured).filter(isKept).length;
}

function isKept({ keptLeader }: { readonly keptLeader?: boolean | undefined }): boolean {
  return keptLeader === true;
}
