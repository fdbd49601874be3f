/**
 * Repeats unanswered vote requests within their round (§5.1), and TimeoutNow, so that a lost message costs about one
 * round trip instead of an election timeout. A repeated request equals the first, like a duplicate that the network made.
 */
import { hasVoted } from '../ballot.js';
import { otherVoters, storeOf } from '../configuration.js';
import type { OpenRound } from '../state.js';
import { armTimer, clearTimer, send, type Turn } from '../turn.js';
import { expectedReplyMs } from './pacing.js';

/** Sends the round's request to each voter that has not replied, and schedules the next attempt. */
export function requestVotes(turn: Turn, open: OpenRound): void {
  const { group, id: from, incarnation } = turn.state;
  const { ballot, isStaged, lastLog, phase, round, term, token } = open;
  for (const to of otherVoters(ballot.configuration, from)) {
    if (hasVoted(ballot, to)) continue;
    send(
      turn,
      storeOf(ballot.configuration, to),
      phase === 'preVote'
        ? {
            type: 'preVoteRequest',
            group,
            from,
            to,
            incarnation,
            term,
            round,
            lastLog,
            ...(isStaged && { isStaged }),
          }
        : { type: 'voteRequest', group, from, to, incarnation, term, round, lastLog, token },
    );
  }
  // The limit lets a long round notice soon that a partition has healed.
  const replyMs = expectedReplyMs(turn.state, phase);
  armResend(turn, Math.max(replyMs, Math.min(replyMs * 2 ** open.attempts, turn.state.timeoutMs)));
  open.attempts += 1;
}

/** Schedules the next attempt. */
export function armResend(turn: Turn, waitMs: number): void {
  if (turn.state.options.rules.resendVoteRequests) armTimer(turn, 'resend', waitMs);
}

export function handleResendTimeout(turn: Turn): void {
  const { round, timeoutNow, timers } = turn.state;
  if (round !== null) requestVotes(turn, round);
  if (timeoutNow === null) return;
  send(turn, undefined, timeoutNow);
  // A leader that was removed never campaigns, and may never hear of the next term.
  if (timers.resend.delayMs < turn.state.timeoutMs) armResend(turn, 2 * timers.resend.delayMs);
  else turn.state.timeoutNow = null;
}

/** Clears the timer once nothing is left to repeat. */
export function stopResendingIfDone(turn: Turn): void {
  const { state } = turn;
  if (state.round !== null || state.timeoutNow?.term !== state.currentTerm) state.timeoutNow = null;
  if (state.round === null && state.timeoutNow === null) clearTimer(turn, 'resend');
}
