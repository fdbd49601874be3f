/** A scripted peer, which builds the messages that a test sends to a Raft core. */
import { asLogIndex, asTerm, type NodeId } from '../../src/raft/brands.js';
import type { Phase } from '../../src/raft/events.js';
import { lastPositionOf, type Entry, type LogPosition, type Snapshot } from '../../src/raft/log.js';
import type {
  AppendEntries,
  AppendEntriesReply,
  ConflictHint,
  Envelope,
  GapReport,
  Message,
  PreVoteReply,
  RefusalReason,
  Round,
  TransferToken,
  VoteReply,
} from '../../src/raft/messages.js';
import type { RaftState } from '../../src/raft/state.js';
import type { Time } from '../../src/raft/time.js';
import { Outcome } from './outcome.js';
import { at, slot } from './setup.js';

/** The node under test. Its state and time give the defaults of each message. */
interface Receiver {
  readonly state: RaftState;
  readonly time: Time;
  receive(message: Message, arrived?: Time): Outcome;
}

export interface Ask {
  readonly term?: number;
  readonly lastLog?: LogPosition;
  readonly round?: Round;
  /** Only in a vote request. */
  readonly token?: TransferToken;
}

export interface ReplyFields {
  readonly reason?: RefusalReason | null;
  /** The responder's term. */
  readonly term?: number;
  readonly requestTerm?: number;
  readonly round?: Round;
}

export interface Append {
  readonly term?: number;
  readonly prev?: LogPosition;
  readonly entries?: readonly Entry[];
  readonly commit?: number;
  readonly rank?: number | null;
  /** The current T, if T is adaptive. */
  readonly timeoutMs?: number;
  readonly sentMs?: number;
}

export interface Reply {
  readonly hint?: ConflictHint | null;
  readonly term?: number;
  readonly report?: GapReport | null;
}

/** The other end of a link. Every method delivers one message and returns what the node did. */
export class Peer {
  readonly #node: Receiver;
  readonly id: NodeId;
  readonly #incarnation: number;

  constructor(node: Receiver, id: NodeId, incarnation: number) {
    this.#node = node;
    this.id = id;
    this.#incarnation = incarnation;
  }

  /** Requests a vote or pre-vote, by default for the node's next term and with a log equal to the node's. */
  asks(phase: Phase, request: Ask = {}): Outcome {
    const { state } = this.#node;
    const fields = {
      ...this.#envelope(),
      term: asTerm(request.term ?? state.currentTerm + 1),
      round: request.round ?? { incarnation: this.#incarnation, counter: 41 },
      lastLog: request.lastLog ?? lastPositionOf(state.log),
    };
    return this.#node.receive(
      phase === 'preVote'
        ? { type: 'preVoteRequest', ...fields }
        : { type: 'voteRequest', ...fields, token: request.token ?? null },
    );
  }

  asksPreVote(request?: Ask): Outcome {
    return this.asks('preVote', request);
  }

  asksVote(request?: Ask): Outcome {
    return this.asks('vote', request);
  }

  /** Responds to the open round. The reply is a grant unless it has a rejection reason. */
  repliesTo(phase: Phase, reply?: ReplyFields): Outcome {
    return this.#node.receive(phase === 'preVote' ? this.preVoteReply(reply) : this.voteReply(reply));
  }

  /** Sends the node a leadership transfer request, by default as the leader of its current term. */
  handsOver(term: number = this.#node.state.currentTerm): Outcome {
    return this.#node.receive({ type: 'timeoutNow', ...this.#envelope(), term: asTerm(term), counter: 7 });
  }

  repliesToPreVote(reply?: ReplyFields): Outcome {
    return this.repliesTo('preVote', reply);
  }

  repliesToVote(reply?: ReplyFields): Outcome {
    return this.repliesTo('vote', reply);
  }

  preVoteReply(reply: ReplyFields = {}): PreVoteReply {
    return { type: 'preVoteReply', ...this.#voteFields(reply, this.#node.state.currentTerm + 1) };
  }

  voteReply(reply: ReplyFields = {}): VoteReply {
    return { type: 'voteReply', ...this.#voteFields(reply, this.#node.state.currentTerm) };
  }

  /** Sends AppendEntries, by default a heartbeat of the node's term. */
  appends(append: Append = {}, arrived: Time = this.#node.time): Outcome {
    return this.#node.receive(this.appendEntries(append), arrived);
  }

  appendEntries({ term, prev, entries, commit, rank, timeoutMs, sentMs }: Append = {}): AppendEntries {
    return {
      type: 'appendEntries',
      ...this.#envelope(),
      term: asTerm(term ?? this.#node.state.currentTerm),
      prevLog: prev ?? at(0, 0),
      entries: entries ?? [],
      leaderCommit: asLogIndex(commit ?? 0),
      successorWaitMs: rank === null || rank === undefined ? null : rank * slot,
      electionTimeoutMs: timeoutMs ?? null,
      sent: { nowMs: sentMs ?? this.#node.time.nowMs, runningMs: sentMs ?? this.#node.time.nowMs },
    };
  }

  /** Responds with success, unless a conflict hint or a higher term is given. */
  repliesToAppend(
    request: AppendEntries,
    { hint = null, term = request.term, report = null }: Reply = {},
  ): Outcome {
    return this.#node.receive(this.appendReply(request, { hint, term, report }));
  }

  appendReply(
    request: AppendEntries,
    { hint = null, term = request.term, report = null }: Reply = {},
  ): AppendEntriesReply {
    return {
      type: 'appendEntriesReply',
      ...this.#envelope(),
      term: asTerm(term),
      requestTerm: request.term,
      prevLogIndex: request.prevLog.index,
      entryCount: request.entries.length,
      sent: request.sent,
      success: hint === null && term === request.term,
      hint,
      report,
    };
  }

  /** Sends the snapshot chunk that starts at byte `offset`. */
  sendsPart(snapshot: Snapshot, offset: number, length: number, term?: number): Outcome {
    return this.#node.receive({
      type: 'snapshotPart',
      ...this.#envelope(),
      term: asTerm(term ?? this.#node.state.currentTerm),
      snapshot,
      offset,
      data: new Uint8Array(length),
    });
  }

  /**
   * Reports how many bytes of the snapshot at `position` the peer has. `null` means that it has everything
   * the snapshot covers.
   */
  repliesToPart(position: LogPosition, receivedBytes: number | null): Outcome {
    return this.#node.receive({
      type: 'snapshotPartReply',
      ...this.#envelope(),
      term: this.#node.state.currentTerm,
      position,
      receivedBytes: receivedBytes ?? 0,
      installed: receivedBytes === null,
    });
  }

  #envelope(): Envelope {
    const { id, group } = this.#node.state;
    return { group, from: this.id, to: id, incarnation: this.#incarnation };
  }

  #voteFields(
    { reason = null, term, round, requestTerm }: ReplyFields,
    openTerm: number,
  ): Omit<VoteReply, 'type'> {
    const { state } = this.#node;
    return {
      ...this.#envelope(),
      term: asTerm(term ?? state.currentTerm),
      requestTerm: asTerm(requestTerm ?? openTerm),
      round: round ?? state.round?.round ?? { incarnation: state.incarnation, counter: state.roundCounter },
      granted: reason === null,
      reason,
    };
  }
}
