/**
 * Handling of a leader whose state machine has halted at an unknown command or is stuck in a call. Such a
 * node still votes, stores entries and can be elected, because it may have the only up-to-date log. It cannot
 * serve clients, so it transfers leadership to any voter that can, even one whose service is unwilling to
 * lead.
 */
import { findReadySuccessor } from './succession.js';
import { beginTransfer } from '../transfer.js';
import type { Turn } from '../turn.js';

/** Starts a leadership transfer if this leader's state machine has halted. Called with every heartbeat. */
export function transferIfHalted(turn: Turn): void {
  const { state, time } = turn;
  const { haltedMs, service, timeoutMs, transfer } = state;
  if (haltedMs === null || transfer !== null || service.will === 'shuttingDown') return;
  // The leader applies a command first. Give the followers one election timeout to report that they halted
  // too.
  if (time.nowMs - haltedMs < timeoutMs) return;
  const successor = findReadySuccessor(state, time);
  if (successor !== undefined) beginTransfer(turn, successor, null, 'halted');
}
