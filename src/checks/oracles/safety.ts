/**
 * Checks Raft's safety properties while a world runs. After each step, the node that stepped is compared with
 * everything seen so far. Every 64th step, and at the end, all nodes are checked in full. Entries are
 * compared by identity, because a world never copies them and prefilled disks share them. Checks count nodes
 * rather than member names: where nodes are stores (`stores.ts`), only the store that a configuration lists
 * counts.
 */
import { isQuorum } from '../../raft/ballot.js';
import { asNodeId, type NodeId } from '../../raft/brands.js';
import { isSameSet, isVoter, type Configuration } from '../../raft/configuration.js';
import type { Effect, ObserveEffect, Outcome, PersistEffect } from '../../raft/effects.js';
import type { Input } from '../../raft/inputs.js';
import { brokenInvariants } from './node-invariants.js';
import {
  configurationInForce,
  entriesFrom,
  entryAt,
  lastIndexOf,
  termAt,
  type Entry,
} from '../../raft/log.js';
import type { Message } from '../../raft/messages.js';
import type { RaftState } from '../../raft/state.js';
import type { Time } from '../../raft/time.js';
import { checkFlushed } from './flush-check.js';
import { LeaseChecker } from './lease-checker.js';
import { brokenModelRule } from './model-rules.js';
import { applyEntry, newMachine, type Machine } from '../../lab/core-simulator/machine.js';
import type { SimulatedNode } from '../../lab/core-simulator/node.js';
import type { WorldObserver } from '../../lab/core-simulator/observer.js';
import { byNode } from '../../lab/core-simulator/stores.js';
import { checkTimers } from './timer-checks.js';
import { fail, SafetyViolation } from './violation.js';

/** The checker's record of one node across all its restarts. */
interface NodeRecord {
  /** The node's vote in each term. */
  readonly votes: (NodeId | undefined)[];
  /** The store to which the node sent its vote in each term. */
  readonly votedStores: (string | undefined)[];
  /** The nodes that voted for this node in each term. */
  readonly voters: NodeId[][];
  incarnation: number;
  term: number;
  commit: number;
  logLength: number;
  wasLeaderOf: number;
  /**
   * The configuration, in node IDs, at the node's last event. A later one may already be in effect at the end
   * of the step.
   */
  inForce: Configuration;
}

/** An entry as it was first seen, with the term of the preceding entry. */
interface SeenEntry {
  readonly entry: Entry;
  readonly previousTerm: number;
}

export class SafetyChecker {
  /** The entries that any node has committed, from index 1. */
  readonly committed: Entry[];
  /** The term in which each entry of `committed` was committed. */
  readonly #committedIn: number[];
  readonly #leases = new LeaseChecker();
  #steps = 0;
  /** The nodes, in the order of their first step. */
  readonly #nodes: SimulatedNode[] = [];
  readonly #records: NodeRecord[] = [];
  readonly #leaders: (NodeId | undefined)[] = [];
  /** Every entry seen, by index and then term, for checking the Log Matching property one entry at a time. */
  readonly #seenEntries: Map<number, SeenEntry>[] = [];
  /** The expected state of the state machine at each applied index. */
  readonly #machines: Machine[] = [newMachine()];
  /** The applied commands that had a ticket. Clients never write the same value twice. */
  readonly #applied = new Set<string>();
  /** The last configuration that was committed. */
  #members: Configuration | null = null;
  readonly #acknowledged: { readonly index: number; readonly term: number }[] = [];

  /** @param committed entries that were committed before the world started, each in its own term */
  constructor(committed: readonly Entry[] = []) {
    this.committed = [...committed];
    this.#committedIn = committed.map(({ term }) => term);
  }

  /** Returns the observer to pass to the world. Its methods throw {@link SafetyViolation}. */
  observer(): Required<WorldObserver> {
    return {
      stepped: (node, input, time, effects) => this.#afterStep(node, input, time, effects),
      observed: (node, effect) => this.#afterEvent(node, effect),
      written: (node, write) => this.#afterWrite(node, write),
      replied: (_node, _requestId, outcome) => this.#afterReply(outcome),
      sent: (node, message) => {
        checkFlushed(node, message);
        this.#checkVotedStore(node, message);
      },
    };
  }

  /** Checks every node in full, and that every acknowledged write is still committed. */
  checkAll(): void {
    for (const node of this.#nodes) this.#checkNode(node);
    for (const { index, term } of this.#acknowledged) {
      if (this.committed[index - 1]?.term !== term) fail('durability', `${term}@${index} was acknowledged`);
    }
  }

  #afterStep(node: SimulatedNode, input: Input, time: Time, effects: readonly Effect[]): void {
    const { state } = node;
    const record = this.#recordOf(node);
    if (record.incarnation !== state.incarnation) {
      // A sole voter is elected in the turn that writes its term. If a crash undid that write, no entry of
      // the term left the node, so forget those entries and that leader.
      if (record.wasLeaderOf > node.disk.hardState.currentTerm) {
        for (const byTerm of this.#seenEntries) byTerm?.delete(record.wasLeaderOf);
        this.#leaders[record.wasLeaderOf] = undefined;
      }
      beginIncarnation(record, state);
    }
    // Refresh the configuration here, because no event reports a change that affects only store IDs.
    if (state.role !== 'follower' && record.wasLeaderOf !== state.currentTerm)
      record.inForce = inForceByNode(state);
    if (input.type === 'message') recordVote(input.message, record);
    for (const effect of effects) if (effect.type === 'persist') this.#checkAppend(node, effect);
    if (
      input.type === 'message' &&
      input.message.type === 'preVoteReply' &&
      input.message.missing !== undefined
    )
      checkVoterEntries(state, effects);
    this.#checkMonotonicity(node, record);
    if (state.role === 'leader') this.#checkLeader(node, record);
    this.#leases.afterStep(node, input, time, effects);
    checkTimers(state, input, time);
    const broken = brokenModelRule(state.options, input, effects);
    if (broken !== null) fail('design', `${node.id}: ${broken}`);
    this.#steps += 1;
    if (this.#steps % 64 !== 0) return;
    // Skip the node that just stepped, because its effects have not run yet.
    for (const each of this.#nodes) if (each !== node) this.#checkNode(each);
  }

  #afterEvent(node: SimulatedNode, { event }: ObserveEffect): void {
    const record = this.#recordOf(node);
    if (event.type === 'configurationInForce') record.inForce = byNode(event.configuration);
    else if (event.type === 'elected') {
      const isStore = node.id !== node.state.id;
      const votes = isStore ? [node.id, ...(record.voters[event.term] ?? [])] : event.votes;
      if (!isQuorum(record.inForce, votes))
        fail('election by quorum', `${node.id} is elected by ${votes.join(' ')}`);
      this.#checkCompleteness(node.state);
    } else if (event.type === 'committed') this.#checkCommit(node, event.index);
    else if (event.type === 'storeLost')
      fail('acknowledgement', `${node.id} reports that it lost acknowledged entry ${event.index}`);
    else if (event.type === 'invariantViolated') throw new SafetyViolation(event.rule, event.detail);
  }

  /**
   * Checks that a node votes at most once per term, across restarts, and that its durable term never
   * decreases.
   */
  #afterWrite(node: SimulatedNode, { hardState }: PersistEffect): void {
    if (hardState === null) return;
    const { currentTerm, votedFor } = hardState;
    const { votes } = this.#recordOf(node);
    const earlier = votes[currentTerm];
    if (currentTerm < votes.length - 1) {
      fail('terms', `${node.id} wrote ${currentTerm} after ${votes.length - 1}`);
    }
    if (earlier !== undefined && earlier !== votedFor) {
      fail('one vote', `${node.id} voted for ${earlier} and ${votedFor} in term ${currentTerm}`);
    }
    votes[currentTerm] = votedFor ?? undefined;
  }

  /**
   * Checks that a node votes for only one store per term. The disk records only the candidate's name, which
   * two stores may share.
   */
  #checkVotedStore(node: SimulatedNode, message: Message): void {
    if (message.type !== 'voteReply' || !message.granted || message.toStore === undefined) return;
    const { term, toStore } = message;
    const earlier = (this.#recordOf(node).votedStores[term] ??= toStore);
    if (earlier !== toStore)
      fail('one vote', `${node.id} voted for ${earlier} and ${toStore} in term ${term}`);
  }

  #afterReply(outcome: Outcome): void {
    if (outcome.type !== 'committed') return;
    const { index, term } = outcome;
    if (this.committed[index - 1]?.term !== term)
      fail('acknowledgement', `${term}@${index} is not committed`);
    this.#acknowledged.push(outcome);
  }

  #checkMonotonicity({ id, state }: SimulatedNode, record: NodeRecord): void {
    const { currentTerm, commitIndex } = state;
    if (currentTerm < record.term) fail('terms', `${id} went from ${record.term} to ${currentTerm}`);
    if (commitIndex < record.commit) fail('commit', `${id} went from ${record.commit} to ${commitIndex}`);
    record.term = currentTerm;
    record.commit = commitIndex;
  }

  /**
   * Checks that there is at most one leader per term (§5.2), and that a leader never removes entries from its
   * log (§5.3).
   */
  #checkLeader({ id, state }: SimulatedNode, record: NodeRecord): void {
    const { currentTerm, log } = state;
    const known = this.#leaders[currentTerm];
    if (known !== undefined && known !== id) {
      fail('election safety', `${known} and ${id} both lead term ${currentTerm}`);
    }
    this.#leaders[currentTerm] = id;
    const length = lastIndexOf(log);
    if (record.wasLeaderOf === currentTerm && length < record.logLength) {
      fail('leader append-only', `${id} went from ${record.logLength} to ${length} entries`);
    }
    record.wasLeaderOf = currentTerm;
    record.logLength = length;
  }

  /**
   * Checks Log Matching (§5.3): an index and term identify the same entry, with the same predecessor, on
   * every node.
   */
  #checkAppend({ id, state, disk }: SimulatedNode, { entries, truncateFrom, base }: PersistEffect): void {
    if (truncateFrom !== null) {
      // Entries that a snapshot replaces do not count as removed.
      const index = Math.max(truncateFrom, (base?.position.index ?? 0) + 1);
      const removed = entryAt(disk, index);
      const isCommitted = removed !== undefined && removed === this.committed[index - 1];
      // A lagging node may lose its copy to a delayed message from a leader older than the commit. No quorum
      // depends on that copy.
      if (isCommitted && (this.#committedIn[index - 1] ?? 0) <= state.currentTerm) {
        fail('durability', `${id} removes committed entry ${index}`);
      }
    }
    for (const entry of entries) {
      const previousTerm = termAt(state.log, entry.index - 1) ?? 0;
      const byTerm = (this.#seenEntries[entry.index] ??= new Map<number, SeenEntry>());
      const seen = byTerm.get(entry.term);
      if (seen === undefined) byTerm.set(entry.term, { entry, previousTerm });
      else if (seen.entry !== entry || seen.previousTerm !== previousTerm) {
        fail(
          'log matching',
          `${id} has a different entry ${entry.term}@${entry.index}, or a different entry before it`,
        );
      }
    }
  }

  /**
   * Checks Leader Completeness (§5.4.3): a new leader has every entry that was committed in earlier terms.
   */
  #checkCompleteness({ id, currentTerm, log }: RaftState): void {
    let last = this.committed.length;
    // A leader that delayed votes elected for an old term need not have entries committed in later terms.
    while (last > 0 && (this.#committedIn[last - 1] ?? 0) > currentTerm) last -= 1;
    if (last > log.base.index && entryAt(log, last) !== this.committed[last - 1]) {
      fail('leader completeness', `${id}, elected in term ${currentTerm}, lacks committed entry ${last}`);
    }
  }

  /** Checks the commit rule (§5.4.2) and State Machine Safety (§5.4.3). */
  #checkCommit(node: SimulatedNode, index: number): void {
    const { id, state } = node;
    const { log } = state;
    this.#checkAgreement(node, index);
    if (index <= this.committed.length) return;
    const entry = entryAt(log, index);
    // Use the recorded leader rather than the role, because the leader may have stepped down in the same
    // turn.
    if (this.#leaders[state.currentTerm] !== id)
      fail('commit', `${id} commits ${index} before any leader did`);
    if (entry?.term !== state.currentTerm) {
      fail(
        'commit by own term',
        `${id} of term ${state.currentTerm} commits ${entry?.term}@${index} by counting`,
      );
    }
    const holders = this.#nodes.filter(({ disk }) => entryAt(disk, index) === entry).map((each) => each.id);
    if (!isQuorum(this.#recordOf(node).inForce, holders)) {
      fail('commit by quorum', `${id} commits ${index}, which only ${holders.join(' ')} hold`);
    }
    for (let at = this.committed.length; at < index; at += 1) this.#committedIn.push(state.currentTerm);
    for (const each of entriesFrom(log, this.committed.length + 1, index - this.committed.length)) {
      this.committed.push(each);
      if (each.payload.type === 'configuration') this.#checkMembers(byNode(each.payload.configuration));
    }
  }

  /** Checks that voters change only through a joint configuration (§4.3). */
  #checkMembers(next: Configuration): void {
    const last = this.#members;
    this.#members = next;
    if (last === null) return;
    const isAllowed =
      next.oldVoters === null
        ? isSameSet(next.voters, last.voters)
        : isSameSet(next.oldVoters, last.oldVoters ?? last.voters) &&
          (last.oldVoters === null || isSameSet(next.voters, last.voters));
    if (!isAllowed) fail('joint consensus', `${JSON.stringify(next)} follows ${JSON.stringify(last)}`);
    // A new voter must first catch up as a learner (§4.2.1).
    const unprepared = next.voters.find((id) => !isVoter(last, id) && !last.learners.includes(id));
    if (unprepared !== undefined)
      fail('catch-up', `${unprepared} became a voter without first being a learner`);
  }

  /**
   * Checks that the node's log matches the committed log up to `index`. Given Log Matching, comparing the
   * last entry is enough.
   */
  #checkAgreement({ id, state }: SimulatedNode, index: number): void {
    const last = Math.min(index, this.committed.length);
    if (last > state.log.base.index && entryAt(state.log, last) !== this.committed[last - 1]) {
      fail('state-machine safety', `${id} commits another entry ${last}`);
    }
  }

  #checkNode(node: SimulatedNode): void {
    const { id, state, disk, up, suspended } = node;
    if (!up || !state.started) return;
    const broken = brokenInvariants(state);
    if (broken.length > 0) fail('node', `${id}: ${broken.join('; ')}`);
    this.#checkAgreement(node, state.commitIndex);
    this.#checkMachine(node);
    if (suspended !== null || !state.participating) return;
    const { hardState } = disk;
    if (
      hardState.currentTerm !== state.currentTerm ||
      hardState.votedFor !== state.votedFor ||
      disk.base.index !== state.log.base.index ||
      disk.entries.length !== state.log.entries.length ||
      disk.entries.at(-1) !== state.log.entries.at(-1)
    ) {
      fail('disk', `${id} has a term, vote or log in memory that differs from its disk between turns`);
    }
  }

  /** Checks that a node's state machine has applied the committed entries in order, each exactly once. */
  #checkMachine({ id, machine }: SimulatedNode): void {
    for (let at = this.#machines.length; at <= machine.index; at += 1) {
      const before = this.#machines[at - 1];
      const entry = this.committed[at - 1];
      if (before === undefined || entry === undefined)
        return fail('applied', `${id} applied ${at} before it was committed`);
      const after = applyEntry(before, entry);
      this.#machines.push(after);
      if (entry.payload.type !== 'command' || entry.payload.ticket === undefined) continue;
      if (after.registers === before.registers) continue;
      const { json } = entry.payload;
      if (this.#applied.has(json)) fail('exactly once', `${json} is applied again at ${at}`);
      this.#applied.add(json);
    }
    if (machine.digest !== this.#machines[machine.index]?.digest)
      fail('applied', `${id} applied different entries up to index ${machine.index}`);
  }

  #recordOf(node: SimulatedNode): NodeRecord {
    const { index, state } = node;
    if (this.#records[index] === undefined) this.#nodes.push(node);
    return (this.#records[index] ??= {
      votes: [],
      votedStores: [],
      voters: [],
      incarnation: state.incarnation,
      term: 0,
      commit: 0,
      logLength: 0,
      wasLeaderOf: 0,
      inForce: inForceByNode(state),
    });
  }
}

/** Checks that a voter's entries only extend the log of a follower without a leader, and are not acknowledged. */
function checkVoterEntries({ id, role, leaderId, currentTerm }: RaftState, effects: readonly Effect[]): void {
  const rule = 'entries from a voter';
  for (const effect of effects) {
    if (effect.type === 'send' && effect.message.type === 'appendEntriesReply')
      fail(rule, `${id} acknowledges them`);
    if (effect.type !== 'persist' || effect.entries.length === 0 || role === 'leader') continue;
    if (effect.truncateFrom !== null) fail(rule, `${id} truncates its log`);
    if (role !== 'follower' || leaderId !== null) fail(rule, `${id} is a candidate or has a leader`);
    if (effect.entries.some(({ term }) => term > currentTerm))
      fail(rule, `${id} stays in term ${currentTerm}`);
  }
}

function beginIncarnation(record: NodeRecord, state: RaftState): void {
  record.incarnation = state.incarnation;
  record.commit = 0;
  record.wasLeaderOf = 0;
  // A term that never reached the disk may be forgotten. A durable one is checked at the next write.
  record.term = 0;
  record.inForce = inForceByNode(state);
}

function inForceByNode({ log }: RaftState): Configuration {
  return byNode(configurationInForce(log).configuration);
}

function recordVote(message: Message, { voters }: NodeRecord): void {
  if (message.type === 'voteReply' && message.granted && message.fromStore !== undefined)
    (voters[message.term] ??= []).push(asNodeId(message.fromStore));
}
