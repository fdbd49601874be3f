/**
 * Leader failure detection. A follower times out only if heartbeats have been missing for long enough, and
 * not merely because the follower itself was stalled.
 */
import { detectionTimeout } from './slots.js';
import { heardAtMs } from './backdating.js';
import { starvedTimeoutLeftMs } from './starvation.js';
import { clockGrainMs } from '../time.js';
import { armTimerAt, type Turn } from '../turn.js';
import type { RaftState } from '../state.js';

/** By then a heartbeat is overdue on the running clock, which counts a quarter of an interval of each stall. */
const overdueHeartbeats = 1.25;

/** Resets the election timer, so that it counts from `fromMs` on the shared clock. It expires no earlier than now. */
export function resetElectionTimer(turn: Turn, fromMs: number): void {
  const delayMs = detectionTimeout(turn.state);
  armTimerAt(turn, 'election', Math.max(fromMs + delayMs, turn.time.nowMs), delayMs, 'now');
}

/**
 * Handles an expiry of the repeating timer. If the leader was heard within the election timeout, or this node's own
 * stall may explain the silence, it starts another whole period and returns true.
 */
export function repeatWhileHeard(turn: Turn): boolean {
  const { state, time } = turn;
  const leftMs = heardAtMs(state) + state.timeoutMs - time.nowMs;
  const isHeard = leftMs > clockGrainMs || stallGraceLeftMs(turn, state.timeoutMs) > 0;
  if (isHeard) resetElectionTimer(turn, time.nowMs);
  return isHeard;
}

/** Whether the election timer only checks on a leader, so that its expiry need not be a timeout. */
export function isTimerRepeating({ options, leaderId }: RaftState): boolean {
  return options.rules.repeatingTimer === true && leaderId !== null;
}

/**
 * Postpones an election timeout that this node's own stall may have caused. The shared clock keeps counting
 * during a stall, and a CPU quota or a paused machine stops all nodes at once. The node must therefore also
 * have run for `stallGraceMs` since the last heartbeat, or for its whole timeout if that is shorter. If it
 * has not, this arms the timer for the remainder and returns true. A retry backoff uses the running clock and
 * needs no grace period. A starved replica first waits for its longer timeout.
 */
export function deferAfterOwnStall(turn: Turn): boolean {
  const { delayMs } = turn.state.timers.election;
  const starvedMs = starvedTimeoutLeftMs(turn.state, turn.time);
  if (starvedMs > 0) {
    armTimerAt(turn, 'election', turn.time.nowMs + starvedMs, delayMs, 'now');
    return true;
  }
  const leftMs = stallGraceLeftMs(turn, delayMs);
  if (leftMs > 0) armTimerAt(turn, 'election', turn.time.runningMs + leftMs, delayMs, 'running');
  return leftMs > 0;
}

/**
 * Returns how much longer this node must run before it counts `timeoutMs` without a heartbeat against the leader. With a
 * long heartbeat interval, the usual wait for a heartbeat uses up the grace. Half of the grace therefore begins anew
 * after a long stall, unless the heartbeat was overdue by then.
 */
export function stallGraceLeftMs({ state, time }: Turn, timeoutMs: number): number {
  const { contact, options } = state;
  if (contact === null) return 0;
  const graceMs = Math.min(timeoutMs, options.stallGraceMs);
  const overdueMs = contact.runningMs + overdueHeartbeats * options.heartbeatMs;
  const resumedMs = Math.min(state.longStallEndMs ?? -Infinity, overdueMs);
  const leftMs = Math.max(contact.runningMs + graceMs, resumedMs + graceMs / 2) - time.runningMs;
  return leftMs > clockGrainMs ? leftMs : 0;
}

/** Whether a driver must pass a stall of this length on to the core, with the next input. */
export function isLongStall({ options, timeoutMs }: RaftState, stallMs: number): boolean {
  return options.rules.runningClock && stallMs > timeoutMs / 2;
}

/** Keeps only the first long stall since the last heartbeat, so that repeated stalls do not put off a failover. */
export function recordLongStall(state: RaftState, endMs: number): void {
  const { contact, longStallEndMs } = state;
  const isFirst = longStallEndMs === null || contact === null || longStallEndMs <= contact.runningMs;
  if (isFirst) state.longStallEndMs = endMs;
}
