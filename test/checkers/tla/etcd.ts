/**
 * Writes a simulated history in the trace validation format of etcd-io/raft, one JSON event per line.
 * Terms and indexes are one higher, a node's own vote and copy become messages to itself, and each step ends with
 * `Ready`. Pre-votes, `timeoutNow` and requests refused by a follower lease are omitted.
 *
 * etcd's specification (commit `cdfbeed`) accepts only prefixes of these traces. It assumes a stored commit index,
 * no joint consensus, no entries from voters and no duplicate messages, and its followers reply to already
 * committed entries with their commit index.
 */
import type { NodeId } from '../../../src/raft/brands.js';
import type { Effect } from '../../../src/raft/effects.js';
import type { CoreEvent } from '../../../src/raft/events.js';
import type { Input } from '../../../src/raft/inputs.js';
import { configurationInForce, lastIndexOf } from '../../../src/raft/log.js';
import type { Message, SnapshotPart } from '../../../src/raft/messages.js';
import type { RaftState } from '../../../src/raft/state.js';
import { runHistory, type HistoryPlan } from '../../../src/lab/core-simulator/checks/history.js';

/** A node's state according to the events so far. */
interface View {
  readonly nid: string;
  state: { term: number; vote: string; commit: number };
  role: string;
  log: number;
  conf: string[][];
}

/** Fields that are left out are 0 or false. */
interface EtcdMessage {
  readonly type: keyof typeof eventNames;
  readonly term: number;
  readonly from: string;
  readonly to: string;
  readonly entries?: number;
  readonly logTerm?: number;
  readonly index?: number;
  readonly commit?: number;
  readonly reject?: boolean;
}

const eventNames = {
  MsgVote: 'RequestVoteRequest',
  MsgVoteResp: 'RequestVoteResponse',
  MsgApp: 'AppendEntriesRequest',
  MsgHeartbeat: 'AppendEntriesRequest',
  MsgSnap: 'AppendEntriesRequest',
  MsgAppResp: 'AppendEntriesResponse',
  MsgHeartbeatResp: 'AppendEntriesResponse',
};
const roles = { follower: 'StateFollower', candidate: 'StateCandidate', leader: 'StateLeader' };
const unset = { entries: 0, logTerm: 0, index: 0, commit: 0, vote: '0', reject: false, rejectHint: 0 };

/**
 * An etcd log begins with a committed entry of term 1 that holds the initial members, so all terms and
 * indexes are one higher.
 */
const shift = 1;

export function etcdTrace(plan: HistoryPlan): string {
  const views = new Map<NodeId, View>();
  const lines: string[] = [];
  const { violation } = runHistory(plan, {
    stepped: ({ id, state }, input, _time, effects) => {
      if (!state.participating) return;
      const before = input.type === 'start' ? undefined : views.get(id);
      for (const event of new EtcdTurn(before ?? viewOf(state), state).tell(input, effects))
        lines.push(`${JSON.stringify({ ts: lines.length, tag: 'trace', event })}\n`);
      views.set(id, viewOf(state));
    },
  });
  // The trace of a broken rule is worth exporting, but not one that an exception has cut short.
  if (violation?.rule === 'no exceptions') throw new Error(violation.detail);
  return lines.join('');
}

/** The events of one step. */
class EtcdTurn {
  readonly #events: object[] = [];
  readonly #view: View;
  readonly #after: RaftState;

  constructor(before: View, after: RaftState) {
    this.#view = before;
    this.#after = after;
  }

  tell(input: Input, effects: readonly Effect[]): object[] {
    if (input.type === 'start') this.#add('InitState');
    const isIgnored = effects.some((effect) => effect.type === 'send' && ignoresRequest(effect.message));
    if (input.type === 'message' && !isIgnored) this.#message('Receive', translate(input.message));
    for (const effect of effects) {
      if (effect.type === 'observe') this.#takeEvent(effect.event);
      else if (effect.type === 'send') this.#send(effect.message);
      else if (effect.type === 'sendPart' && effect.message.offset === 0)
        this.#message('Send', snapshotOf(effect.message));
      else if (effect.type === 'persist' && this.#view.role === roles.leader && effect.entries.length > 0) {
        this.#appendUpTo(effect.entries.at(-1)?.index ?? 0);
        this.#replyToItself('MsgAppResp', this.#view.log);
      }
    }
    Object.assign(this.#view, viewOf(this.#after));
    if (this.#events.length > 0) this.#add('Ready');
    return this.#events;
  }

  #takeEvent(event: CoreEvent): void {
    const view = this.#view;
    if (event.type === 'roundOpened' && event.phase === 'vote') {
      view.state = { ...view.state, term: event.term + shift, vote: view.nid };
      view.role = roles.candidate;
      this.#add('BecomeCandidate');
      this.#replyToItself('MsgVoteResp', 0);
    } else if (event.type === 'elected') {
      view.role = roles.leader;
      this.#add('BecomeLeader');
    } else if (
      event.type === 'termAdopted' ||
      (event.type === 'steppedDown' && event.reason !== 'higherTerm')
    ) {
      if (event.type === 'termAdopted') view.state = { ...view.state, term: event.term + shift, vote: '0' };
      view.role = roles.follower;
      this.#add('BecomeFollower');
    } else if (event.type === 'committed' && view.role === roles.leader) {
      view.state = { ...view.state, commit: event.index + shift };
      this.#add('Commit');
    } else if (event.type === 'configurationInForce') {
      this.#add('ApplyConfChange', { prop: { cc: { newconf: event.configuration.voters.map(nidOf) } } });
      view.conf = viewOf(this.#after).conf;
    }
  }

  #send(message: Message): void {
    if (message.type === 'appendEntries') this.#appendUpTo(message.entries.at(-1)?.index ?? 0);
    else if (message.type.endsWith('Reply')) Object.assign(this.#view, viewOf(this.#after));
    this.#message('Send', translate(message));
  }

  #appendUpTo(index: number): void {
    for (; this.#view.log < index + shift; this.#view.log += 1) this.#add('Replicate');
  }

  /** An etcd node counts its own vote and its own log through a message to itself. */
  #replyToItself(type: EtcdMessage['type'], index: number): void {
    const { nid, state } = this.#view;
    const message = { type, term: state.term, from: nid, to: nid, index };
    this.#message('Send', message);
    this.#add('Ready');
    this.#message('Receive', message);
  }

  #message(verb: 'Send' | 'Receive', message: EtcdMessage | null): void {
    if (message !== null) this.#add(verb + eventNames[message.type], { msg: { ...unset, ...message } });
  }

  #add(name: string, more: object = {}): void {
    this.#events.push({ name, ...this.#view, ...more });
  }
}

function viewOf({ id, currentTerm, votedFor, commitIndex, role, log }: RaftState): View {
  const { voters, oldVoters } = configurationInForce(log).configuration;
  // A node that is added later begins without that first entry.
  const first = voters.length === 0 ? 0 : shift;
  return {
    nid: nidOf(id),
    state: {
      term: currentTerm + shift,
      vote: votedFor === null ? '0' : nidOf(votedFor),
      commit: commitIndex + first,
    },
    role: roles[role],
    log: lastIndexOf(log) + first,
    conf: [voters.map(nidOf), oldVoters?.map(nidOf) ?? []],
  };
}

/** Returns null if etcd's format has no such message. */
function translate(message: Message): EtcdMessage | null {
  const envelope = envelopeOf(message);
  switch (message.type) {
    case 'voteRequest':
      return {
        ...envelope,
        type: 'MsgVote',
        logTerm: message.lastLog.term + shift,
        index: message.lastLog.index + shift,
      };
    case 'voteReply':
      return ignoresRequest(message) ? null : { ...envelope, type: 'MsgVoteResp', reject: !message.granted };
    case 'appendEntries': {
      const {
        prevLog,
        leaderCommit,
        entries: { length: entries },
      } = message;
      // A follower does not commit beyond the entries in the message.
      const commit = Math.min(leaderCommit, prevLog.index + entries) + shift;
      if (entries === 0)
        return { ...envelope, type: 'MsgHeartbeat', commit: prevLog.index === 0 ? 0 : commit };
      return {
        ...envelope,
        type: 'MsgApp',
        commit,
        entries,
        logTerm: prevLog.term + shift,
        index: prevLog.index + shift,
      };
    }
    case 'appendEntriesReply': {
      const { success, entryCount, prevLogIndex } = message;
      if (success && entryCount === 0) return { ...envelope, type: 'MsgHeartbeatResp' };
      return {
        ...envelope,
        type: 'MsgAppResp',
        reject: !success,
        index: prevLogIndex + (success ? entryCount : 0) + shift,
      };
    }
    case 'snapshotPart': {
      const { offset, data, snapshot } = message;
      return data.length > 0 && offset + data.length === snapshot.bytes ? snapshotOf(message) : null;
    }
    case 'snapshotPartReply':
      return message.installed
        ? { ...envelope, type: 'MsgAppResp', index: message.position.index + shift }
        : null;
    default:
      return null;
  }
}

function snapshotOf(part: Omit<SnapshotPart, 'data'>): EtcdMessage {
  return { ...envelopeOf(part), type: 'MsgSnap', entries: part.snapshot.position.index + shift };
}

function envelopeOf({ term, from, to }: Pick<Message, 'term' | 'from' | 'to'>): Omit<EtcdMessage, 'type'> {
  return { term: term + shift, from: nidOf(from), to: nidOf(to) };
}

/** Such a refusal changes nothing at the voter, so the request counts as lost. */
function ignoresRequest(reply: Message): boolean {
  return (
    reply.type === 'voteReply' &&
    ['leaseLive', 'leaderActive', 'notInConfiguration'].includes(reply.reason ?? '')
  );
}

/** Simulated nodes are called n1, n2 and so on. */
function nidOf(id: NodeId): string {
  return id.slice(1);
}
