/**
 * Repeats unanswered vote requests within their round (§5.1), so that a lost message costs about one round trip
 * instead of an election timeout. A repeated request equals the first, like a duplicate that the network made.
 */
import { hasVoted } from '../ballot.js';
import { otherVoters, storeOf } from '../configuration.js';
import type { OpenRound } from '../state.js';
import { armTimer, clearTimer, send, type Turn } from '../turn.js';
import { expectedReplyMs } from './pacing.js';

/** Sends the round's request to each voter that has not replied, and schedules the next attempt. */
export function requestVotes(turn: Turn, round: OpenRound): void {
  const { group, id: from, incarnation } = turn.state;
  const { ballot, lastLog, phase, term, token } = round;
  for (const to of otherVoters(ballot.configuration, from)) {
    if (hasVoted(ballot, to)) continue;
    const request = { group, from, to, incarnation, term, round: round.round, lastLog };
    send(
      turn,
      storeOf(ballot.configuration, to),
      phase === 'preVote'
        ? { type: 'preVoteRequest', ...request }
        : { type: 'voteRequest', ...request, token },
    );
  }
  const { state } = turn;
  if (!state.options.rules.resendVoteRequests) return;
  // A node that is cut off fails round after round, and soon repeats nothing.
  const doublings = Math.min(round.attempts + Math.max(0, state.failedRounds - promptRounds), maxDoublings);
  round.attempts += 1;
  armTimer(turn, 'resend', Math.min(expectedReplyMs(state, phase) * 2 ** doublings, maxWaitMs));
}

/** The number of failed rounds after which the first wait of a round starts to double too. */
const promptRounds = 4;
const maxDoublings = 20;
const maxWaitMs = 2 ** 30;

export function handleResendTimeout(turn: Turn): void {
  if (turn.state.round !== null) requestVotes(turn, turn.state.round);
}

/** Clears the timer once no round is open. Called after every turn. */
export function stopResending(turn: Turn): void {
  if (turn.state.round === null) clearTimer(turn, 'resend');
}
