/** The events that show when a node is unfit (`fitness.ts`), and when that has lengthened a wait (`unfit-waits.ts`). */
import type { CoreEvent } from '../events.js';
import type { Leadership, UnfitRecord } from '../state.js';
import { clockGrainMs } from '../time.js';
import { observe, type Turn } from '../turn.js';
import { fitLeaderLimitMs, heartbeatWhileWritingLimitMs } from './disks.js';
import { unfitnessOf } from './fitness.js';
import { usualQuorumCheckDueMs } from './follower-lease.js';
import { extraQuorumWaitMs } from './unfit-waits.js';

/** A leader reports its silence this many heartbeats ahead, because the very last one may come too late to be sent. */
const lastHeartbeats = 2;

/** Reports a new unfit period, or the early end of one. `before` is the node's record before the change. */
export function reportFitness(turn: Turn, before: UnfitRecord | null): void {
  const { state, time } = turn;
  if (state.unfit?.untilMs === before?.untilMs) return;
  const term = state.currentTerm;
  const unfitness = unfitnessOf(state, time);
  if (unfitness !== null)
    observe(turn, { type: 'becameUnfit', term, reason: unfitness.cause, forMs: unfitness.remainingMs });
  else if (before !== null && time.nowMs < before.untilMs) observe(turn, { type: 'becameFit', term });
}

/** Reports how much longer than a fit one this leader has waited for its quorum. Call this before it steps down. */
export function reportLateStepDown(turn: Turn): void {
  const { state, time } = turn;
  if (state.unfit === null) return;
  // During a hung write, the quorum check waits for that write on every leader.
  if (state.flushMs >= state.timeoutMs) return;
  const overdueMs = time.runningMs - usualQuorumCheckDueMs(state, time);
  // The period may have ended during the wait.
  const due = { nowMs: time.nowMs - overdueMs, runningMs: time.runningMs - overdueMs };
  reportUnfitWait(turn, 'quorum', Math.min(overdueMs, extraQuorumWaitMs(state, due)));
}

/**
 * Reports how much longer than a fit one this leader sends heartbeats during a hung write. It does so with one of the
 * last heartbeats, because it takes no further turn until the write ends.
 */
export function reportLateSilence(turn: Turn, leadership: Leadership, writingMs: number): void {
  const { state, time } = turn;
  if (state.options.rules.heartbeatsIgnoreDisk) return;
  const aheadMs = lastHeartbeats * state.options.heartbeatMs;
  // The end of the period also ends the wait.
  const limitMs = Math.min(
    heartbeatWhileWritingLimitMs(state, time),
    writingMs + (unfitnessOf(state, time)?.remainingMs ?? 0),
  );
  const isEnding = writingMs + aheadMs >= limitMs;
  if (isEnding && !leadership.hasReportedDiskWait)
    reportUnfitWait(turn, 'disk', limitMs - fitLeaderLimitMs(state));
  leadership.hasReportedDiskWait = isEnding;
}

/** Reports that a wait is `forMs` longer because this node is unfit, if it is longer at all. */
export function reportUnfitWait(
  turn: Turn,
  waitsFor: Extract<CoreEvent, { type: 'unfitWait' }>['waitsFor'],
  forMs: number,
): void {
  const { currentTerm, unfit } = turn.state;
  if (unfit === null || forMs < clockGrainMs) return;
  observe(turn, { type: 'unfitWait', term: currentTerm, reason: unfit.cause, waitsFor, forMs });
}
