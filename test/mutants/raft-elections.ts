/** Mutants of elections: pre-vote, vote and the order of successors. */
import type { MutantsByFile } from './mutant.js';

export const raftElections: MutantsByFile = {
  'raft/ballot.ts': [
    ['half is a quorum', 'Math.floor(voters / 2) + 1', 'Math.ceil(voters / 2)'],
    ['a peer replies twice', 'if (hasVoted(ballot, from)) return false;', ''],
    [
      'pitfall 22: the new configuration alone decides',
      'configuration.oldVoters === null || holds(configuration.oldVoters)',
      'true',
    ],
    [
      'pitfall 22: the new configuration alone commits',
      'return configuration.oldVoters === null\n',
      'return true\n',
    ],
    ['pitfall 22: the better half commits', 'Math.min(reached', 'Math.max(reached'],
    ['pitfall 17: whoever replies is counted', 'return count;', 'return members.length;'],
    ['a round is lost one refusal early', 'ballot.refused) >= quorumSize', 'ballot.refused) > quorumSize'],
    [
      'pitfall 3: the oldest contact, the least match',
      'descending[quorumSize(voters.length) - 1]',
      'descending[voters.length - 1]',
    ],
    [
      'one voter less than a quorum is enough',
      'descending[quorumSize(voters.length) - 1]',
      'descending[Math.max(0, quorumSize(voters.length) - 2)]',
    ],
  ],
  'raft/extensions/apply-lag.ts': [
    ['a leader that falls behind under load gives up', 'state.leadership === null;', 'true;'],
    [
      'a replaying leader hands over to a replaying peer',
      'successor?.unapplied === 0',
      'successor !== undefined',
    ],
    ['a chosen leader passes leadership on', ' || !state.yieldsLeadership', ''],
  ],
  'raft/extensions/succession.ts': [
    [
      'replicas: hands over to a node that is no voter any more',
      'configuration.voters.includes(id)',
      'configuration',
    ],
    [
      'replicas: hands over to a silent node',
      '!isUnresponsive(state, time, { contact: heard, distance })',
      'true',
    ],
    ['replicas: unwilling ones are ranked like the others', 'a.isWilling !== b.isWilling', 'false'],
    [
      'a node far behind is preferred',
      'isUpToDate(state, peer) ? priorityOf(state, peer.id) : -Number.MAX_VALUE',
      'priorityOf(state, peer.id)',
    ],
    ['priorities are not read', 'if (preference !== 0) return preference > 0;', ''],
    ['a node that replays ranks like the others', '(a.unapplied === 0) !== (b.unapplied === 0)', 'false'],
    ['the longer replay goes first', 'a.unapplied < b.unapplied', 'a.unapplied > b.unapplied'],
    ['rule rankedSuccessors is not read', '  if (!state.options.rules.rankedSuccessors) return;\n', ''],
    [
      'pitfall 21: the silent are ranked like the others',
      '  if (silent !== isUnresponsive(state, time, b)) return !silent;\n',
      '',
    ],
    ['who has never replied is not silent', 'contact === null || time', 'contact !== null && time'],
    ['silent only beyond T', 'contact.nowMs >= timeoutMs', 'contact.nowMs > timeoutMs'],
    ['the shorter log goes first', 'a.matchIndex > b.matchIndex', 'a.matchIndex < b.matchIndex'],
    ['pitfall 17: learners are ranked', '    if (!isVoter(configuration, peer.id)) continue;\n', ''],
  ],
  'raft/extensions/slots.ts': [
    [
      'all stand in the first slot',
      'leewayMs(options.successorSlotMs) + successorWaitMs',
      'leewayMs(options.successorSlotMs)',
    ],
    [
      'a short timeout shrinks the eighth of a slot',
      'timeoutMs + leewayMs(',
      'timeoutMs + Math.min(1, timeoutMs / 50) * leewayMs(',
    ],
    ['who is first stands at T sharp', 'leewayMs(options.successorSlotMs) + ', ''],
    [
      'the slot does not follow the round trips',
      'Math.max(options.successorSlotMs, measuredMs)',
      'options.successorSlotMs',
    ],
    ['the slot grows beyond a quarter of T', '0), timeoutMs / 4)', '0), timeoutMs)'],
    [
      'a short round trip lowers the slot as much as a long one raises it',
      '1 + 9 * estimateStep',
      '1 + estimateStep',
    ],
    ['brand-new nodes draw their first timeout', 'if (!rules.rankedSuccessors) return', 'if (true) return'],
    ['brand-new nodes never draw', 'if (!rules.rankedSuccessors) return', 'if (false) return'],
    ['pitfall 13: without a rank no jitter', '? drawElectionTimeout(state)', '? timeoutMs'],
  ],
  'raft/election.ts': [
    ['a script makes a replica break its lease', 'state.isReplica || !isVotingMember', '!isVotingMember'],
    ['a requested campaign keeps the lease', 'dropFollowerLease(turn.state);', ''],
    // Start.
    ['pitfall 4: a restart forgets the lease', 'rules.lease && rules.restartWait', 'false'],
    ['rule restartWait is not read', ' && rules.restartWait', ''],
    ['a sole voter waits for its timeout', 'if (soleVoter) {', 'if (false) {'],
    ['every start is prompt', 'state.currentTerm === 0 && lastLog.index === 0', 'true'],
    ['no start is prompt', 'rules.promptStart && isBrandNew', 'false'],
    ['rule promptStart is not read', 'rules.promptStart && isBrandNew', 'isBrandNew'],
    [
      'a brand-new learner gets a timer',
      "if (isVotingMember(state)) armTimer(turn, 'election', firstTimeout",
      "if (true) armTimer(turn, 'election', firstTimeout",
    ],
    // Election timeout.
    [
      'pitfall 1: what waits in the mailbox is no contact',
      'if (waitingContact !== null && ',
      'if (false && ',
    ],
    ['waiting contact counts without a leader', 'state.leaderId !== null && isNewer', 'isNewer'],
    ['waiting contact counts though older', ' && isNewer(waitingContact, state.contact)', ''],
    ['waiting contact extends no promise', '    extendFollowerLease(state, state.contact);\n', ''],
    [
      'waiting contact arms nothing',
      '    resetElectionTimer(turn, state.contact);\n    return;',
      '    return;',
    ],
    [
      'waiting contact counts from its handling',
      'resetElectionTimer(turn, state.contact)',
      'resetElectionTimer(turn, time)',
    ],
    ['pitfall 1: a standstill is a silence', '  if (deferAfterOwnStall(turn)) return;\n', ''],
    [
      'a near miss in the mailbox is not reported',
      '    recordHeartbeatGap(turn, state.leaderId, waitingContact);\n',
      '',
    ],
    ['campaigns inside its own lease', 'if (leaseMs > 0) {', 'if (false) {'],
    [
      'a leader that is given up is still followed',
      '      timeoutMs: state.timers.election.delayMs,\n    });\n    state.leaderId = null;',
      '      timeoutMs: state.timers.election.delayMs,\n    });',
    ],
    ['rule preVote is not read', 'if (turn.state.options.rules.preVote) open', 'if (true) open'],
    ['no pre-vote', 'if (turn.state.options.rules.preVote) open', 'if (false) open'],
    // Ends of rounds.
    [
      'pitfall 26: a pre-vote that timed out arms nothing',
      "reportLoss(turn, lost, 'timedOut', armRetryWait(turn));",
      "reportLoss(turn, lost, 'timedOut', 0);",
    ],
    ['rule earlyLoss is not read in a pre-vote', '  if (!turn.state.options.rules.earlyLoss) return;\n', ''],
    ['a lost pre-vote stays open', 'isImpossible = isLost(round.ballot)', 'isImpossible = false'],
    ['a late lease makes a pre-vote wait for the lost leader', "reason !== 'leaseLive'", 'true'],
    ['any refusal ends a pre-vote that only the lost leader could win', "reason !== 'leaseLive'", 'false'],
    [
      'pitfall 26: a lost pre-vote is closed without a retry',
      '?? armRetryWait(turn);\n  reportLoss(turn, round, isImpossible',
      '?? 0;\n  reportLoss(turn, round, isImpossible',
    ],
    ['a lost pre-vote is not closed', '  closeRound(turn);\n  const retryInMs', '  const retryInMs'],
    [
      'rule earlyLoss is not read in a vote',
      '} else if (turn.state.options.rules.earlyLoss && isLost',
      '} else if (isLost',
    ],
    [
      'a lost vote waits for its timer',
      '} else if (turn.state.options.rules.earlyLoss && isLost',
      '} else if (false && isLost',
    ],
    ['rule stepDownOnVoteTimeout is not read', 'if (rules.stepDownOnVoteTimeout) {', 'if (true) {'],
    [
      'rule stepDownOnVoteTimeout is not read after a split vote',
      'options.rules.stepDownOnVoteTimeout) {\n    becomeFollower',
      'true) {\n    becomeFollower',
    ],
    [
      'a split vote waits for the dead until its timer',
      '!round.waitBegun && dependsOnUnresponsivePeers(turn.state, round)',
      'false',
    ],
    [
      'a split vote draws its wait with every reply',
      '!round.waitBegun && dependsOnUnresponsivePeers',
      'dependsOnUnresponsivePeers',
    ],
    [
      'a split vote stays open beyond its timeout',
      'if (time.runningMs + waitMs >= state.timers.vote.deadlineMs) return;',
      '',
    ],
    ['pitfall 27: a split vote does not raise the wait', '    state.failedRounds += 1;\n', ''],
    [
      'a split vote does not wait for who replied to the pre-vote',
      'state.responsive.every((id) => hasVoted(round.ballot, id))',
      'true',
    ],
    ['its rules are not read by a split vote', 'if (!preVote || !earlyLoss || !retryWait) return false;', ''],
    [
      'who replies is not remembered',
      'if (!state.responsive.includes(message.from)) state.responsive.push(message.from);',
      '',
    ],
    [
      'a wait that has begun begins again when the vote is lost',
      'round.waitBegun ? state.timers.vote.deadlineMs - turn.time.runningMs : null',
      'null',
    ],
    ['a candidate that lost stays candidate', 'if (rules.stepDownOnVoteTimeout) {', 'if (false) {'],
    [
      'pitfall 2: the round that was lost stays open',
      '  state.round = null;\n  if (rules.retryWait) {',
      '  if (rules.retryWait) {',
    ],
    ['rule retryWait is not read by a candidate', '  if (rules.retryWait) {', '  if (true) {'],
    [
      'a candidate without retry wait stands at once',
      "if (reason === 'timedOut') becomeCandidate",
      'becomeCandidate',
    ],
    // Answers.
    [
      'pitfall 8: a higher term in a reply is ignored',
      'if (message.term > state.currentTerm) {',
      'if (false) {',
    ],
    [
      'pitfall 9: a stale round spreads no term',
      'if (message.term > state.currentTerm) {',
      'if (message.term > state.currentTerm && message.round.counter === state.round?.round.counter) {',
    ],
    [
      'pitfall 8: a reply from a lower term is ignored',
      '  const { round } = state;\n',
      '  const { round } = state;\n  if (message.term < state.currentTerm) return null;\n',
    ],
    ['pitfall 2: a vote’s reply counts in a pre-vote', 'round.phase !== phase || ', ''],
    ['pitfall 2: the reply to another term counts', ' || message.requestTerm !== round.term', ''],
    ['pitfall 2: the reply of another round counts', 'message.round.counter !== round.round.counter || ', ''],
    [
      'pitfall 2: the reply of another incarnation’s round counts',
      ' || message.round.incarnation !== round.round.incarnation',
      '',
    ],
    [
      'a second reply is handled',
      'if (!recordVote(round.ballot, message.from, message.granted)) return null;',
      'recordVote(round.ballot, message.from, message.granted);',
    ],
    // Exit notice.
    [
      'exit token: the vote request has none',
      '{ leaderId, term: turn.state.currentTerm, counter: 0 }',
      'null',
    ],
    [
      'exit token: it is for a later term',
      'term: turn.state.currentTerm, counter: 0',
      'term: (turn.state.currentTerm + 1) as never, counter: 0',
    ],
    [
      'exit token: a node without a notice sends it',
      'const { noticedLeader } = turn.state;',
      'const { termLeader: noticedLeader } = turn.state;',
    ],
    [
      'exit token: a later successor never sends it',
      "(message.reason === 'leaseLive' || ",
      "(message.reason === 'staleTerm' || ",
    ],
    [
      'exit token: a wrong notice leaves the node without a leader',
      " || message.reason === 'leaderActive')",
      ')',
    ],
    [
      'exit token: any lost pre-vote raises the term',
      "message.reason === 'leaderActive')",
      'message.reason !== null)',
    ],
    ['rule exitNotice is not read', '!state.options.rules.exitNotice || ', ''],
    ['a notice is taken by a leader', " || state.role !== 'follower') return;", ') return;'],
    ['a notice of any node is taken', '  if (state.leaderId !== notice.node) return;\n', ''],
    ['a notice of another life is taken', 'state.leaderIncarnation !== notice.incarnation || ', ''],
    ['a notice of another term is taken', ' || state.currentTerm !== notice.term', ''],
    ['a notice leaves the promise', '  dropFollowerLease(state);\n', ''],
    ['a dead leader’s last words refresh the timer', '  state.noticedLeader = notice.node;\n', ''],
    [
      'a dead leader is still followed',
      "  state.leaderId = null;\n  observe(turn, { type: 'exitNoticed'",
      "  observe(turn, { type: 'exitNoticed'",
    ],
    ['a learner campaigns on a notice', '  if (!isVotingMember(state)) return;\n', ''],
    [
      'a noticed node waits out its timeout',
      "armTimer(turn, 'election', waitAfterExitNoticeMs(state));",
      'armElectionTimer(turn);',
    ],
    [
      'the first in line takes the silence of the living for their reply',
      '    state.responsive = otherVoters(configuration, state.id).filter((id) => id !== notice.node);\n',
      '',
    ],
    [
      'who is first in line waits for its notice’s timer',
      'if (state.successorWaitMs === 0) {',
      'if (false) {',
    ],
    [
      'pitfall 19: a noticed node without a rank stands at once',
      'successorWaitMs ?? drawBetween(random, 0, options.retryJitterMs)',
      'successorWaitMs ?? 0',
    ],
    ['ranks are not read after a notice', 'return successorWaitMs ??', 'return'],
    [
      'identity rule 2: a vote counts by name',
      '!matchesStore(round.ballot.configuration, message.from, message.fromStore)',
      'false',
    ],
    [
      'identity rule 4: an exit notice counts by name',
      '!isSameStore(state.leaderStore, notice.fromStore)',
      'false',
    ],
  ],
  'raft/votes.ts': [
    ['a token passes no promise', '  if (isReleased) dropFollowerLease(state);\n', ''],
    ['pitfall 20: a late token passes later promises', ' && state.currentTerm <= request.token.term', ''],
    ['an old leader stands in the way of a token', '!isReleased && ', ''],
    // Pre-vote.
    [
      'pitfall 17: a stranger gets a pre-vote',
      "  if (isUnknownCandidate(state, request)) return 'notInConfiguration';\n  // The requested",
      '  // The requested',
    ],
    [
      'a pre-vote for a term that is taken',
      'request.term <= state.currentTerm',
      'request.term < state.currentTerm',
    ],
    ['a pre-vote for any term', "  if (request.term <= state.currentTerm) return 'staleTerm';\n", ''],
    [
      'an active leader grants a pre-vote',
      "    if (rules.lease && isLeaderActive(state, time)) return 'leaderActive';\n",
      '',
    ],
    [
      'rule lease is not read by a leader asked for a pre-vote',
      'if (rules.lease && isLeaderActive',
      'if (isLeaderActive',
    ],
    [
      'a pre-vote leaves the quorum check that is due',
      'if (rules.quorumCheck && !isLeaderActive(state, time))',
      'if (false)',
    ],
    [
      'rule quorumCheck is not read by a leader asked for a pre-vote',
      'if (rules.quorumCheck && !isLeaderActive',
      'if (!isLeaderActive',
    ],
    [
      'pitfall 26: deposed by a pre-vote, and no timer',
      "becomeFollower(turn, 'quorumLost', 'electionTimer')",
      "becomeFollower(turn, 'quorumLost', 'callerArms')",
    ],
    [
      'a pre-vote inside the lease',
      "  // (dissertation §4.2.3).\n  if (isBlockedByFollowerLease(state, request, time)) return 'leaseLive';\n",
      '',
    ],
    [
      'pitfall 16: a pre-vote for an older log',
      "  // A leader must hold every committed entry (§5.4.1).\n  if (isOlder(request.lastLog, lastPositionOf(state.log))) return 'staleLog';\n",
      '',
    ],
    [
      'a pre-vote raises the term',
      '  const reason = refusePreVote(turn, request);\n',
      '  const reason = refusePreVote(turn, request);\n  if (request.term > state.currentTerm) adoptTerm(turn, request.term, request.from);\n',
    ],
    [
      'a granted pre-vote re-arms the timer',
      '  const reason = refusePreVote(turn, request);\n',
      '  const reason = refusePreVote(turn, request);\n  if (reason === null) armElectionTimer(turn);\n',
    ],
    ['a leader that refuses a stale term resumes nothing', "reason === 'staleTerm' || ", ''],
    ['an active leader that refuses resumes nothing', " || reason === 'leaderActive'", ''],
    ['a leader reassures without a heartbeat', '  sendHeartbeat(turn, peer);\n', ''],
    ['a leader reassures without what is lacking', '  resume(turn, peer);\n', ''],
    // Vote.
    [
      'pitfall 17: a stranger gets a vote',
      "  if (isUnknownCandidate(state, request)) return 'notInConfiguration';\n  if (request.term <",
      '  if (request.term <',
    ],
    ['a vote of an earlier term', "  if (request.term < state.currentTerm) return 'staleTerm';\n", ''],
    [
      'an active leader yields to a vote',
      "if (!isReleased && state.options.rules.lease && state.role === 'leader' && isLeaderActive(state, time))",
      'if (false)',
    ],
    [
      'rule lease is not read by a leader asked for a vote',
      "state.options.rules.lease && state.role === 'leader'",
      "state.role === 'leader'",
    ],
    [
      'a vote inside the lease',
      "  if (isBlockedByFollowerLease(state, request, time)) return 'leaseLive';\n  // Adopt the term",
      '  // Adopt the term',
    ],
    [
      'a refused vote raises the term inside the lease',
      "  if (request.term < state.currentTerm) return 'staleTerm';\n",
      "  if (request.term < state.currentTerm) return 'staleTerm';\n  if (request.term > state.currentTerm) adoptTerm(turn, request.term, request.from);\n",
    ],
    [
      'the term of a vote request is not adopted',
      '  if (request.term > state.currentTerm) adoptTerm(turn, request.term, request.from);\n',
      '',
    ],
    [
      'pitfall 6: the log is judged before the term',
      '  // Adopt the term',
      "  if (isOlder(request.lastLog, lastPositionOf(state.log))) return 'staleLog';\n  // Adopt the term",
    ],
    [
      'two votes in one term',
      "  if (state.votedFor !== null && state.votedFor !== request.from) return 'votedForAnother';\n",
      '',
    ],
    [
      'a vote is not repeated to the same candidate',
      'state.votedFor !== null && state.votedFor !== request.from',
      'state.votedFor !== null',
    ],
    [
      'exit token: a voter with a newer log waits for its timeout',
      "reason === 'staleLog' && request.token !== null",
      'false',
    ],
    [
      'exit token: any stale candidate makes a voter campaign',
      "'staleLog' && request.token !== null",
      "'staleLog'",
    ],
    [
      'pitfall 16: a vote for an older log',
      "  // without a leader (pitfall 7).\n  if (isOlder(request.lastLog, lastPositionOf(state.log))) return 'staleLog';\n",
      '',
    ],
    [
      'pitfall 7: a refusal re-arms the timer',
      '  const reason = refuseVote(turn, request);\n',
      '  const reason = refuseVote(turn, request);\n  if (reason !== null) armElectionTimer(turn);\n',
    ],
    ['a repeated vote is a new one', 'reason === null && state.votedFor === null', 'reason === null'],
    [
      'a vote leaves the own pre-vote open',
      "    if (state.round !== null) reportLoss(turn, closeRound(turn), 'votedForAnother', null);\n",
      '',
    ],
    ['a vote is forgotten', '    state.votedFor = request.from;\n', ''],
    ['pitfall 5: a vote is not written', '    state.hardStateDirty = true;\n', ''],
    ['a vote does not re-arm the timer', '    armElectionTimer(turn);\n', ''],
    // Both.
    ['a node without a configuration refuses all', 'configuration.voters.length === 0 || ', ''],
    [
      'pitfall 30: a candidate unknown here is refused whatever it knows',
      'return !isOlder(position, request.lastLog);',
      'return true;',
    ],
    [
      'pitfall 17: a candidate as old as my configuration may know a later one',
      'return !isOlder(position, request.lastLog);',
      'return isOlder(request.lastLog, position);',
    ],
    [
      'pitfall 8: replies carry the prospective term',
      '    term: state.currentTerm,\n',
      '    term: request.term,\n',
    ],
    ['replies do not echo the term', 'requestTerm: request.term', 'requestTerm: state.currentTerm'],
    [
      'replies do not echo the round',
      '    round: request.round,\n    granted',
      '    round: { incarnation: state.incarnation, counter: state.roundCounter },\n    granted',
    ],
    [
      'refusals do not say how long the lease runs',
      "reason === 'leaseLive' ? followerLeaseLeftMs(state, time) : null",
      'null',
    ],
    [
      'a learner gives no vote',
      '  if (request.term < state.currentTerm) return',
      "  if (configurationInForce(state.log).configuration.learners.includes(state.id)) return 'notInConfiguration';\n  if (request.term < state.currentTerm) return",
    ],
    ['identity rule 2: a replaced store is a known candidate', 'isNamed && ', ''],
    [
      'identity rule 4: one vote goes to two stores of a name',
      'state.votedForStore !== request.fromStore',
      'false',
    ],
    [
      'identity rule 4: a repeated request is granted after a restart',
      'state.votedForStore !== request.fromStore',
      '(state.votedForStore ?? request.fromStore) !== request.fromStore',
    ],
  ],
};
