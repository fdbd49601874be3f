/**
 * Maps the implementation's states, entries and messages to those of `spec/Electorate.tla`. A missing store
 * is the empty string.
 */
import type { Configuration } from '../../../src/raft/configuration.js';
import { lastPositionOf, type Entry, type Proposal } from '../../../src/raft/log.js';
import type { Message, Probe, SnapshotPart } from '../../../src/raft/messages.js';
import type { RaftState } from '../../../src/raft/state.js';
import type { Time } from '../../../src/raft/time.js';
import type { Disk } from '../../../src/lab/core-simulator/node.js';
import type { Fields } from './values.js';

export function configOf(configuration: Configuration): Fields {
  const { voters, oldVoters, learners, places, firstTerm = 0 } = configuration;
  const stores = Object.fromEntries(Object.entries(places ?? {}).map(([id, { store }]) => [id, store]));
  return { voters: new Set(voters), old: new Set(oldVoters), learners: new Set(learners), stores, firstTerm };
}

export function diskOf(disk: Disk): Fields {
  const { currentTerm, votedFor } = disk.hardState;
  const { index, term } = lastPositionOf(disk);
  return { term: currentTerm, vote: votedFor ?? '', last: { index, term } };
}

export function stateOf(state: RaftState): Fields {
  const members = state.leadership?.peers.filter(({ removedUntilMs }) => removedUntilMs === null) ?? [];
  return {
    role: state.role,
    term: state.currentTerm,
    vote: state.votedFor ?? '',
    last: { ...lastPositionOf(state.log) },
    commit: state.commitIndex,
    follows: state.role === 'leader' ? '' : (state.leaderId ?? ''),
    phase: state.round?.phase ?? '',
    matches: new Set(members.map(({ id, matchIndex }) => [id, matchIndex])),
  };
}

/**
 * Numbers the commands and clock readings of one history in order of appearance, because TLC has only 32-bit
 * integers.
 */
export class Abstraction {
  readonly #numbers = new Map<string, number>();

  /** Every attempt of a command has the same number. */
  command(proposal: Proposal): number {
    return this.#number(JSON.stringify(proposal));
  }

  /** Later readings of one clock have higher numbers. `id` is the node's store, or its name if it has none. */
  stamp(id: string, { nowMs }: Time): number {
    return this.#number(`${id} ${nowMs}`);
  }

  message(message: Exclude<Message, SnapshotPart | Probe>): Fields {
    const { from, to, term, incarnation: life, fromStore = '', toStore = '' } = message;
    return { from, fromStore, to, toStore, term, life, ...this.#body(message) };
  }

  #body(message: Exclude<Message, SnapshotPart | Probe>): Fields {
    if (message.type === 'preVoteReply' && message.missing !== undefined) {
      const { base, entries } = message.missing;
      return { type: 'entries', prev: { ...base }, entries: entries.map((entry) => this.#entry(entry)) };
    }
    switch (message.type) {
      case 'preVoteRequest':
      case 'voteRequest':
        return {
          type: message.type === 'voteRequest' ? 'vote' : 'preVote',
          round: [message.round.incarnation, message.round.counter],
          last: { ...message.lastLog },
          token: message.type === 'voteRequest' ? (message.token?.term ?? 0) : 0,
        };
      case 'preVoteReply':
      case 'voteReply':
        return {
          type: message.type,
          round: [message.round.incarnation, message.round.counter],
          ok: message.granted,
        };
      case 'appendEntries':
        return {
          type: 'append',
          prev: { ...message.prevLog },
          entries: message.entries.map((entry) => this.#entry(entry)),
          commit: message.leaderCommit,
          stamp: this.stamp(message.fromStore ?? message.from, message.sent),
        };
      case 'appendEntriesReply':
        return {
          type: 'appendReply',
          asked: message.requestTerm,
          ok: message.success,
          match: message.success && message.entryCount > 0 ? message.prevLogIndex + message.entryCount : 0,
          stamp: this.stamp(message.toStore ?? message.to, message.sent),
        };
      case 'snapshotPartReply':
        return {
          type: 'appendReply',
          asked: message.term,
          ok: true,
          match: message.installed ? message.position.index : 0,
          stamp: 0,
        };
      case 'timeoutNow':
        return { type: 'timeoutNow' };
    }
  }

  #entry({ term, payload }: Entry): Fields {
    return payload.type === 'configuration'
      ? { term, config: configOf(payload.configuration) }
      : { term, command: this.command(payload) };
  }

  #number(key: string): number {
    const number = this.#numbers.get(key) ?? this.#numbers.size + 1;
    this.#numbers.set(key, number);
    return number;
  }
}
