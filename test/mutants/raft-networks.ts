/** Mutants of the timing of elections on long or lossy links, and in large groups. */
import type { MutantsByFile } from './mutant.js';

export const raftNetworks: MutantsByFile = {
  'raft/extensions/pacing.ts': [
    ['the backoff has no limit', 'Math.min(maxBackoffMs(state), options', 'Math.min(Infinity, options'],
    ['pitfall 27: the backoff never grows', 'options.retryJitterMs * growth', 'options.retryJitterMs'],
    ['a backoff of 0 becomes NaN', 'Math.min(failedRounds, maxDoublings)', 'failedRounds'],
    ['the backoff ignores slow replies', '(roundTripMs ?? 0) * growth', '0'],
    ['a large group backs off like a small one', 'sizeFactor(state) * Math.min', 'Math.min'],
    ['a large group starts all at once', 'excess * state.timeoutMs', '0'],
    ['requests are repeated within a round trip', '1.125 * roundTripMs', '0'],
    ['a vote reply gets no time for its write', '2 * writeMsOf(', '0 * writeMsOf('],
  ],
  'raft/extensions/resend.ts': [
    ['the rule is not read', 'turn.state.options.rules.resendVoteRequests', 'true'],
    ['a lost TimeoutNow stays lost', 'send(turn, undefined, timeoutNow);', ''],
    ['TimeoutNow is repeated for ever', 'timers.resend.delayMs < turn.state.timeoutMs', 'true'],
    ['a voter that has replied is asked again', 'if (hasVoted(ballot, to)) continue;', ''],
    ['the wait never grows', 'open.attempts += 1;', ''],
  ],
  'raft/extensions/voter-entries.ts': [
    ['a voter sends entries without the rule', '!options.rules.voterSendsEntries', 'false'],
    ['a voter sends entries in a staged round', '|| isStaged ', ''],
    ['a voter sends entries to a conflicting log', 'termAt(log, base.index) !== base.term', 'false'],
    ['a voter sends entries at once', 'last.sinceMs < waitMs', 'last.sinceMs < 0'],
    ['a voter repeats a batch at a fixed rate', 'Math.min(last.copies + 1, 16)', '1'],
    ['a voter waits before each batch', 'base.index > last.index', 'false'],
    ['a voter’s term is not adopted with its entries', 'message.term > state.currentTerm', 'false'],
    ['a candidate appends a voter’s entries', "state.role !== 'follower'", 'false'],
    ['a leader’s follower appends a voter’s entries', 'state.leaderId !== null', 'false'],
    ['a voter’s entries count from any store', 'message.fromStore', 'undefined'],
    ['a voter’s entries follow any term', 'base.term !== termAt(state.log, base.index)', 'false'],
    ['a voter’s entries are not persisted', 'persistLog(turn, null, entries);', ''],
    ['a voter’s configuration is not applied', 'applyConfiguration(turn, configuration);', ''],
  ],
  'raft/extensions/distances.ts': [
    ['a new leader takes its links for short', 'heartbeatsAnswered < minSamples', 'false'],
    ['reported round trips are ignored', 'Number.isFinite(measuredMs)', 'false'],
    ['short links count as long', '2 * ms > options.successorSlotMs', 'true'],
    ['a dead voter counts towards a quorum', '< state.timeoutMs', '< Infinity'],
  ],
  'raft/extensions/survey.ts': [
    ['a follower is probed before its first report', '.filter(({ survey }) => survey !== null)', ''],
    ['a report outlives its incarnation', 'peer.survey?.incarnation !== incarnation', 'false'],
    ['a cut link keeps its round trip', 'sentMs > sinceMs', 'true'],
    ['a survey is never repeated', 'leadership.surveyAge > surveyInterval', 'false'],
    ['a changed link starts no survey', 'hasMoved(peer, options)', 'false'],
  ],
  'raft/extensions/tie-break.ts': [
    ['both rivals abandon their pre-votes', 'rival < id', 'true'],
    ['a rival suppresses a node again and again', 'yieldedTo.includes(rival)', 'false'],
    ['a staged round yields', '!round.isStaged', 'true'],
    ['a waiting voter ignores its rival', 'deadlineMs + waitMs', 'deadlineMs'],
  ],
  'raft/extensions/slots.ts': [
    ['a nearer successor overtakes a preferred one', 'a.quorumMs - b.quorumMs', '0'],
  ],
  'raft/extensions/succession.ts': [
    ['lost entries cost no rank', '!isResending &&', ''],
    ['noise swaps ranks', 'Math.max(a.distance.jitterMs, b.distance.jitterMs)', '0'],
    ['the node nearest to the leader goes first', '2 * Math.min(quorumMs', '0 * Math.min(quorumMs'],
    ['a slow disk costs no rank', 'leadMs = 2 *', 'leadMs = 0 *'],
    ['an exit costs no rank', 'peer.hasExited || ', ''],
  ],
  'raft/extensions/gaps.ts': [['a slow vote leaves the timeout short', 'voteMs > state.timeoutMs', 'false']],
  'raft/votes.ts': [['a stalled voter grants pre-votes', 'rules.lease && followsAnother', 'false']],
  'raft/replication/leader.ts': [
    ['a writing leader keeps its ranks', 'rankSuccessors(turn.state, turn.time);', ''],
  ],
  'raft/transfer.ts': [['successors overtake a distant target', '  holdBackSuccessors(turn, target);\n', '']],
};
