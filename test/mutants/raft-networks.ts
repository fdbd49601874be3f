/** Mutants of the timing of elections on long or lossy links, and in large groups. */
import type { MutantsByFile } from './mutant.js';

export const raftNetworks: MutantsByFile = {
  'raft/extensions/pacing.ts': [
    ['the backoff grows beyond T', 'Math.min(timeoutMs, options', 'Math.min(Infinity, options'],
    ['pitfall 27: the backoff never grows', 'options.retryJitterMs * growth', 'options.retryJitterMs'],
    ['a backoff of 0 becomes NaN', 'Math.min(failedRounds, maxDoublings)', 'failedRounds'],
    ['the backoff ignores slow replies', '(lastReplyMs ?? 0) * growth', '0'],
    ['a large group backs off like a small one', 'sizeFactor(state) * Math.min', 'Math.min'],
    ['pitfall 22: old voters stand first', '...(configuration.oldVoters ?? [])', ''],
    ['a large group starts all at once', '2 * excess', '0'],
    ['requests are repeated within a round trip', '1.125 * roundTripMs', '0'],
    ['a vote reply gets no time for its write', '2 * lastWriteMs', '0'],
  ],
  'raft/extensions/resend.ts': [
    ['the rule is not read', '!state.options.rules.resendVoteRequests', 'false'],
    ['a voter that has replied is asked again', 'if (hasVoted(ballot, to)) continue;', ''],
    ['the wait never grows', 'round.attempts += 1;', ''],
    ['a node that is cut off keeps repeating', 'state.failedRounds - promptRounds', '0'],
  ],
  'raft/extensions/distances.ts': [
    ['reported round trips are ignored', 'Number.isFinite(measuredMs)', 'false'],
    ['short links count as long', '2 * ms > successorSlotMs', 'true'],
    ['a dead voter counts towards a quorum', 'silentMs < state.timeoutMs', 'true'],
    ['noise swaps ranks', 'Math.max(a.jitterMs, b.jitterMs)', '0'],
    ['the node nearest to the leader goes first', ' + 2 * quorumMs', ''],
  ],
  'raft/extensions/survey.ts': [
    ['an earlier release is probed', '.filter(({ survey }) => survey !== null)', ''],
    ['a report outlives its incarnation', 'peer.survey?.incarnation !== incarnation', 'false'],
    ['a survey is never repeated', 'leadership.surveyAge > surveyInterval', 'false'],
    ['a changed link starts no survey', 'hasMoved(peer, options)', 'false'],
  ],
  'raft/extensions/first-election.ts': [
    ['both replicas abandon their pre-votes', 'rival < id', 'true'],
    ['a rival suppresses a replica again and again', ' && !hasYielded', ''],
    ['a loser does not wait for the winner', "2 * expectedReplyMs(state, 'vote')", '0'],
    ['a ranked successor waits for its rival', ' && contact === null', ''],
  ],
  'raft/extensions/slots.ts': [
    ['a late lease is not awaited', '(state.longLinks?.leewayMs ?? 0)', '0'],
    ['a rival postpones a campaign again and again', 'state.hasPostponed = true;', ''],
    ['an early successor backs off at random', 'failedRounds > 1', 'true'],
  ],
  'raft/extensions/succession.ts': [['lost entries cost no rank', '!isResending &&', '']],
  'raft/leader.ts': [['a writing leader keeps its ranks', 'rankSuccessors(turn.state, turn.time);', '']],
  'raft/transfer.ts': [['successors overtake a distant target', '  holdBackSuccessors(turn, target);\n', '']],
};
