/** Helpers for tests of a state machine's host and thread. */
import type { Machine } from '../../../src/runtime/machine/state-machine.js';

/** Takes a snapshot that must succeed. */
export async function snapshotOf(machine: Pick<Machine, 'snapshot'>): Promise<readonly Uint8Array[]> {
  const parts = await machine.snapshot();
  if ('failed' in parts) throw new Error(parts.failed);
  return parts;
}
