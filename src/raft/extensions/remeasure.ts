/**
 * A node reports the duration of its last write (`disks.ts`), and a slow one keeps a preferred node from getting the
 * lead. In a group that does not write, that report would last for ever. It must not simply expire, because a disk that
 * stays slow would then cause one election after another. The node measures its disk again instead.
 */
import type { NodeId } from '../brands.js';
import { priorityOf } from '../options.js';
import { rewriteHardState, type Turn } from '../turn.js';

/** The age, in election timeouts, at which a slow report is measured again. */
const staleReportTimeouts = 20;

/** Called after the reply to a heartbeat, on a follower whose last write took an election timeout or more. */
export function remeasureDisk(turn: Turn, leader: NodeId): void {
  const { state, time } = turn;
  if (priorityOf(state.options, state.id) <= priorityOf(state.options, leader)) return;
  state.slowSinceMs ??= time.nowMs;
  if (time.nowMs - state.slowSinceMs >= staleReportTimeouts * state.timeoutMs) rewriteHardState(turn);
}
