/** Mutants of configurations and membership changes. */
import type { MutantsByFile } from './mutant.js';

export const raftMembership: MutantsByFile = {
  'raft/configuration.ts': [
    ['pitfall 22: old voters are no voters', ' || (configuration.oldVoters?.includes(id) ?? false)', ''],
    ['pitfall 22: old voters are not asked', 'const id of configuration.oldVoters ?? []', 'const id of []'],
    [
      'a voter of both halves is asked twice',
      'oldVoters ?? []) {\n    if (id !== self && !others.includes(id))',
      'oldVoters ?? []) {\n    if (id !== self)',
    ],
    ['learners get no entries', 'const id of configuration.learners', 'const id of []'],
    ['a learner without voters is a sole voter', '!isVoter(configuration, id) || ', ''],
    ['a removed learner is the same configuration', 'isSameSet(a.learners, b.learners) &&', ''],
    [
      'identity rule 1: a new store takes itself for the sole voter',
      ' || !matchesStore(configuration, id, store)',
      '',
    ],
    ['identity rule 5: another store of a learner is no change', ' && places[id].store === store', ''],
  ],
  'raft/membership.ts': [
    [
      'a new quorum that replies gets only one round',
      'return maxRounds * Math.max(roundMs, ...pacesMs);',
      'return roundMs;',
    ],
    ['the wait for a new quorum ignores its disks', 'Math.max(roundMs, ...pacesMs)', 'roundMs'],
    ['a settled leader ignores a change', 'leadership.isChanging = true;', ''],
    ['a leader settles before it drops a removed peer', 'peer.removedUntilMs !== null', 'false'],
    ['a new address is no change', 'hasPlaces(configuration, target)', 'true'],
    ['a change that is given up moves a member', '...places, ...unmoved', '...unmoved, ...places'],
    ['slow link: a new voter behind it is given up', '?.linkPatienceMs ?? 0)', '?.linkPatienceMs ?? 0) * 0'],
    ['a group with slow disks gets no new voter', '2 * quorumWriteTimeoutMs(state)', '0'],
    ['§4.2.1: a new voter with a large state is given up', ' || isInstalling(state, time, peer)', ''],
    [
      '§4.1 a change begins before the last one has ended',
      "  if (!mayStartChange(state)) return reply(turn, requestId, { type: 'changeInProgress' });\n",
      '',
    ],
    ['§4.1 a leader changes a configuration that may be an old one', '!leadership.ready || ', ''],
    [
      'a client overwrites voters that it does not know',
      '!isSameSet(configuration.voters, known.voters)',
      'false',
    ],
    ['§4.1 too few are left to decide', 'isSame || hasLiveQuorum(turn, leadership, catchUp)', 'true'],
    ['§4.1 a node that has died since counts as one that replies', ' || contact.runningMs < sinceMs', ''],
    [
      '§4.3 the new voters decide alone at once',
      'oldVoters: isSame ? null : configuration.voters',
      'oldVoters: null',
    ],
    [
      '§4.3 the joint configuration ends before it is committed',
      '  if (position.index > state.commitIndex) return;\n',
      '',
    ],
    [
      '§4.2.2 a leader that is left out leads on',
      '  if (!isVoter(configuration, state.id)) stopLeading(turn, leadership);\n',
      '',
    ],
    [
      '§4.2.1 who could not catch up stays a learner',
      'configuration.learners.filter((id) => !added.includes(id))',
      'configuration.learners',
    ],
    ['§4.2.3 a removed node is not told', '    leadership.peers.push(peer);\n', ''],
    ['§4.2.3 a removed node that is dead is told for ever', 'peer.removedUntilMs ?? Infinity', 'Infinity'],
    ['identity rule 5: a voter’s store changes', '.some(isReplaced)', '.some(() => false)'],
    [
      'identity rule 5: a removed leader takes a change',
      'if (!isVoter(configuration, state.id)) return reply',
      'if (false) return reply',
    ],
    ['identity rule 5: a learner keeps its old store', 'newVoters.filter(isReplaced)', '[]'],
    [
      'identity rule 5: an outgoing voter loses its store',
      '...withOutgoingPlaces(target, configuration)',
      '...target',
    ],
  ],
};
