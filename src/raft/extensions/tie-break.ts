/** The tie-break between nodes that campaign at about the same time, and would otherwise split the vote. */
import type { NodeId } from '../brands.js';
import { longestTimeout } from '../options.js';
import { closeRound, reportLoss } from '../roles.js';
import { armTimer, armTimerAt, type Turn } from '../turn.js';
import { expectedReplyMs } from './pacing.js';

/**
 * Gives a rival whose pre-vote this node has granted two round trips to win. Of two open pre-votes, that of the lower
 * id goes on. Each rival gets one chance, so that one that cannot win does not suppress this node.
 */
export function yieldTo(turn: Turn, rival: NodeId): void {
  const { state } = turn;
  const { id, options, round, timers, yieldedTo } = state;
  if (!options.rules.rankedSuccessors || yieldedTo.includes(rival)) return;
  const waitMs = Math.min(2 * expectedReplyMs(state, 'preVote'), longestTimeout(options));
  const { armed, clock, deadlineMs, delayMs } = timers.election;
  if (armed) armTimerAt(turn, 'election', deadlineMs + waitMs, delayMs + waitMs, clock);
  else if (round?.phase === 'preVote' && !round.isStaged && rival < id) {
    reportLoss(turn, closeRound(turn), 'votedForAnother', waitMs);
    armTimer(turn, 'election', waitMs);
  } else return;
  state.yieldedTo = [...yieldedTo, rival];
}
