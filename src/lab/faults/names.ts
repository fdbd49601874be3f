/** The names of the faults. Results and reports need them without the implementations in `faults.ts`. */

/** The fault names, as used by `--fault`. */
export const faultNames = [
  'crash',
  'kill',
  'transfer',
  'shutdown',
  'remove',
  'hang',
  'isolate',
  'cut-out',
  'cut-in',
  'disk-stall',
  'start',
] as const;

/**
 * The name of a fault that is injected into the leader. The `fault` option of `CellOptions` describes each
 * one.
 */
export type FaultName = (typeof faultNames)[number];

/** The fault that cost a leader its leadership. The names beyond {@link FaultName} occur only in recordings. */
export type LossName = FaultName | 'restart' | 'partition' | 'links' | 'slow-disk' | 'burden' | 'followers';
