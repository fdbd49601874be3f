/**
 * Drives one node's Raft core by hand, with peers scripted by the test. After every step the harness checks
 * that the node's invariants hold, that effects and state share no mutable memory, and that no term, vote or
 * entry is exposed before it is persisted.
 */
import assert from 'node:assert/strict';
import { coreOptions } from '../../src/options/core-options.js';
import { asLogIndex, asNodeId, asTerm, type NodeId } from '../../src/raft/brands.js';
import { otherVoters, type Configuration, type Members } from '../../src/raft/configuration.js';
import type {
  Effect,
  HardState,
  PersistEffect,
  Outcome as ReplyOutcome,
  SetTimerEffect,
} from '../../src/raft/effects.js';
import type { CoreEvent, Phase } from '../../src/raft/events.js';
import type { JsonValue } from '../../src/base/json-value.js';
import type { Input, TimerName } from '../../src/raft/inputs.js';
import { brokenInvariants } from '../../src/raft/invariants.js';
import {
  baseAt,
  configurationInForce,
  lastIndexOf,
  lastPositionOf,
  type Entry,
  type LogBase,
  type LogPosition,
  type Snapshot,
} from '../../src/raft/log.js';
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
import { standardRules, type CoreOptions, type Rules } from '../../src/raft/options.js';
import { createState, type RaftState } from '../../src/raft/state.js';
import { step } from '../../src/raft/step.js';
import type { Time } from '../../src/raft/time.js';

export const T = 100;
export const R = 50;
export const h = 20;
export const r = 10;
export const slot = 4;

/** Defaults to n1 in a group of three, in its first incarnation. */
export interface Setup {
  readonly id?: string;
  /** `null` means that the node has no configuration. */
  readonly voters?: readonly string[] | null;
  readonly oldVoters?: readonly string[];
  readonly learners?: readonly string[];
  readonly term?: number;
  readonly votedFor?: string;
  /** The stored entries' terms, from index 1. */
  readonly log?: readonly number[];
  readonly base?: LogBase;
  readonly entries?: readonly Entry[];
  readonly snapshot?: Snapshot;
  readonly incarnation?: number;
  readonly seed?: number;
  readonly isReplica?: boolean;
  readonly options?: Partial<Omit<CoreOptions, 'rules'>>;
  readonly rules?: Partial<Rules>;
}

export function at(term: number, index: number): LogPosition {
  return { term: asTerm(term), index: asLogIndex(index) };
}

export function command(term: number, index: number, value: JsonValue = `${term}.${index}`): Entry {
  return { ...at(term, index), payload: { type: 'command', json: JSON.stringify(value) } };
}

export function configurationEntry(term: number, index: number, configuration: Configuration): Entry {
  return { ...at(term, index), payload: { type: 'configuration', configuration } };
}

/** Command entries starting at index `from`, one for each given term. */
export function commands(terms: readonly number[], from = 1): Entry[] {
  return terms.map((term, offset) => command(term, from + offset));
}

export function members(
  voters: readonly string[],
  oldVoters: readonly string[] | null = null,
  learners: readonly string[] = [],
): Configuration {
  return {
    voters: voters.map(asNodeId),
    oldVoters: oldVoters?.map(asNodeId) ?? null,
    learners: learners.map(asNodeId),
  };
}

export function optionsOf(setup: Setup): CoreOptions {
  return coreOptions({
    electionTimeoutMs: T,
    electionJitterMs: R,
    heartbeatMs: h,
    retryJitterMs: r,
    successorSlotMs: slot,
    quorumPatience: 1,
    stallGraceMs: 75,
    maxAppendEntries: 3,
    ...setup.options,
    rules: { ...standardRules, ...setup.rules },
  });
}

export function stateOf(setup: Setup = {}): RaftState {
  const { voters = ['n1', 'n2', 'n3'] } = setup;
  return createState(
    deepFreeze({
      id: asNodeId(setup.id ?? 'n1'),
      group: 'group',
      incarnation: setup.incarnation ?? 1,
      options: optionsOf(setup),
      configuration: members(voters ?? [], setup.oldVoters ?? null, setup.learners ?? []),
      seed: setup.seed ?? 7,
      isReplica: setup.isReplica ?? false,
      hardState: {
        currentTerm: asTerm(setup.term ?? 0),
        votedFor: setup.votedFor === undefined ? null : asNodeId(setup.votedFor),
      },
      base: setup.base ?? null,
      entries: setup.entries ?? commands(setup.log ?? []),
      snapshot: setup.snapshot ?? null,
    }),
  );
}

/** A node that has just started as a follower. If it has a stored term, its restart wait of T is running. */
export function follower(setup: Setup = {}): TestNode {
  const node = new TestNode(setup);
  node.start();
  return node;
}

/** A started node whose restart wait, if any, has passed, but whose timer has not fired yet. */
export function quietFollower(setup: Setup = {}): TestNode {
  const node = follower(setup);
  node.advance(T);
  return node;
}

/**
 * A follower that has just received a heartbeat from `leaderId`, in term 1 unless it starts in a later term.
 */
export function followerOf(leaderId: string, setup: Setup = {}): TestNode {
  const node = follower(setup);
  node.peer(leaderId).appends({ term: Math.max(1, setup.term ?? 0) });
  return node;
}

/** A node that has won its pre-vote, if it needs one, and asks for votes. */
export function candidate(setup: Setup = {}): TestNode {
  const node = follower(setup);
  node.stand();
  return node;
}

/** A leader elected by all other voters, which has received no AppendEntries reply yet. */
export function leader(setup: Setup = {}): TestNode {
  const node = follower(setup);
  if (node.state.role === 'follower') node.stand();
  for (const peer of node.otherVoters()) if (node.state.role === 'candidate') node.peer(peer).repliesToVote();
  assert.equal(node.state.role, 'leader');
  return node;
}

export class TestNode {
  readonly state: RaftState;
  /** The effects of `start`. */
  started: Outcome = new Outcome([]);
  /** All effects so far. */
  readonly effects: Effect[] = [];
  /** The clocks have different origins, so that confusing them fails a test. */
  nowMs = 1_000_000;
  runningMs = 500;
  #inputs = 0;
  #events = 0;
  #durable: HardState;
  readonly #disk: { base: LogPosition; readonly entries: Entry[] };
  readonly #armed: Map<TimerName, SetTimerEffect> = new Map();

  constructor(setup: Setup = {}) {
    this.state = stateOf(setup);
    this.#durable = { currentTerm: this.state.currentTerm, votedFor: this.state.votedFor };
    this.#disk = { base: this.state.log.base, entries: [...this.state.log.entries] };
  }

  get time(): Time {
    return { nowMs: this.nowMs, runningMs: this.runningMs };
  }

  /** A copy of the node's state, without the event counter. */
  snapshot(): Omit<RaftState, 'nextEventId'> {
    const { nextEventId: _, ...known } = structuredClone(this.state);
    return known;
  }

  otherVoters(): NodeId[] {
    return otherVoters(configurationInForce(this.state.log).configuration, this.state.id);
  }

  /** Advances both clocks without firing timers. A smaller `runningMs` simulates a stall. */
  advance(ms: number, runningMs: number = ms): void {
    this.nowMs += ms;
    this.runningMs += runningMs;
  }

  start(): Outcome {
    this.started = this.step({ type: 'start', id: this.#nextInput() });
    return this.started;
  }

  receive(message: Message, arrived: Time = this.time): Outcome {
    return this.step({ type: 'message', id: this.#nextInput(), message, arrived });
  }

  /** Advances time to the armed timer's deadline, if needed, and fires the timer. */
  fire(timer: TimerName, waitingContact: Time | null = null): Outcome {
    const armed = this.timer(timer);
    const lateMs = (armed.clock === 'now' ? this.nowMs : this.runningMs) - armed.deadlineMs;
    if (lateMs < 0) this.advance(-lateMs);
    return this.expire(timer, armed.generation, waitingContact);
  }

  /** Delivers a timer expiry now, whether or not the timer is due. */
  expire(timer: TimerName, generation: number, waitingContact: Time | null = null): Outcome {
    return this.step({ type: 'timer', id: this.#nextInput(), timer, generation, waitingContact });
  }

  propose(value: JsonValue, requestId = 1): Outcome {
    const proposal = { type: 'command', json: JSON.stringify(value) } as const;
    return this.step({ type: 'propose', id: this.#nextInput(), requests: [{ requestId, proposal }] });
  }

  /** Proposes values as one batch. Their request ids count up from 1. */
  proposeAll(values: readonly JsonValue[]): Outcome {
    const requests = values.map((value, place) => {
      return { requestId: place + 1, proposal: { type: 'command', json: JSON.stringify(value) } as const };
    });
    return this.step({ type: 'propose', id: this.#nextInput(), requests });
  }

  asksToRead(...requestIds: readonly number[]): Outcome {
    return this.step({ type: 'read', id: this.#nextInput(), requestIds });
  }

  /** Reports that the state machine has saved a snapshot up to and including `index`. */
  takesSnapshot(index: number): Outcome {
    const snapshot = { ...baseAt(this.state.log, index), bytes: 100 };
    return this.step({ type: 'snapshotTaken', id: this.#nextInput(), snapshot });
  }

  /** Reports that the state machine has installed a leader's snapshot. */
  installs(snapshot: Snapshot): Outcome {
    return this.step({ type: 'snapshotInstalled', id: this.#nextInput(), snapshot });
  }

  /** Requests a leadership transfer, by default to the best successor. */
  transfer(to: string | null = null, requestId = 1): Outcome {
    const id = this.#nextInput();
    return this.step({ type: 'transfer', id, requestId, to: to === null ? null : asNodeId(to) });
  }

  /** @param known the members as the client knows them */
  changeMembers(target: Members, known: Members, requestId = 1): Outcome {
    return this.step({ type: 'changeMembers', id: this.#nextInput(), requestId, target, known });
  }

  storeFails(): Outcome {
    return this.step({ type: 'storeFailed', id: this.#nextInput(), error: 'no space left' });
  }

  exitOf(node: string, about: { readonly term: number; readonly incarnation?: number }): Outcome {
    return this.step({
      type: 'peerExited',
      id: this.#nextInput(),
      node: asNodeId(node),
      incarnation: about.incarnation ?? 1,
      term: asTerm(about.term),
    });
  }

  /** Makes the node a candidate: its election timer fires, and every peer grants the pre-vote. */
  stand(): Outcome {
    let outcome = this.fire('election');
    for (const peer of this.otherVoters()) {
      if (this.state.role === 'follower') outcome = this.peer(peer).repliesToPreVote();
    }
    assert.equal(this.state.role, 'candidate');
    return outcome;
  }

  /** The timer as its driver sees it; it must be armed. */
  timer(timer: TimerName): SetTimerEffect {
    const armed = this.#armed.get(timer);
    assert.ok(armed !== undefined, `${timer} is not armed`);
    return armed;
  }

  /** The armed timers of the node's role. `resend.test.ts` covers the timer `resend`. */
  armed(): TimerName[] {
    return [...this.#armed.keys()].filter((timer) => timer !== 'resend').toSorted();
  }

  /** How long until an armed timer fires. */
  remainingMs(timer: TimerName): number {
    const { deadlineMs, clock } = this.timer(timer);
    return deadlineMs - (clock === 'now' ? this.nowMs : this.runningMs);
  }

  /** A scripted peer that sends messages to this node. */
  peer(id: string, incarnation = 1): Peer {
    return new Peer(this, asNodeId(id), incarnation);
  }

  #nextInput(): number {
    this.#inputs += 1;
    return this.#inputs;
  }

  step(input: Input): Outcome {
    const { state } = this;
    const before = { term: state.currentTerm, commit: state.commitIndex, vote: state.votedFor };
    const effects = step(state, deepFreeze(input), deepFreeze(this.time));
    // Freezing makes any later write to an effect throw, which proves that effects share no mutable data with
    // the state.
    deepFreeze(effects);
    this.effects.push(...effects);

    assert.deepEqual(brokenInvariants(state), []);
    assert.ok(state.currentTerm >= before.term, 'a term never goes back');
    assert.ok(state.commitIndex >= before.commit, 'a commit never goes back');
    if (state.currentTerm === before.term && before.vote !== null) assert.equal(state.votedFor, before.vote);
    assert.ok(effects.filter((effect) => effect.type === 'persist' && effect.hardState !== null).length <= 1);
    for (const effect of effects) this.#carryOut(effect, input.id);
    if (state.participating) {
      const { currentTerm, votedFor } = this.#durable;
      assert.deepEqual([currentTerm, votedFor], [state.currentTerm, state.votedFor]);
      assert.ok(state.isReplica || this.#durable.promiseMs === undefined, 'only a replica stores its lease');
      assert.deepEqual(this.#disk, { base: state.log.base, entries: state.log.entries });
    }
    for (const [timer, { armed, generation, deadlineMs }] of Object.entries(state.timers)) {
      const seen = this.#armed.get(timer as TimerName);
      assert.equal(seen !== undefined, armed, `${timer} is armed here and there`);
      if (seen !== undefined) assert.deepEqual([seen.generation, seen.deadlineMs], [generation, deadlineMs]);
    }
    return new Outcome(effects);
  }

  /** Acts as a minimal driver: makes writes durable and checks that messages expose only durable state. */
  #carryOut(effect: Effect, cause: number): void {
    switch (effect.type) {
      case 'persist':
        assert.ok(
          effect.hardState !== null ||
            effect.truncateFrom !== null ||
            effect.entries.length > 0 ||
            effect.base !== null,
        );
        if (effect.hardState !== null) this.#durable = effect.hardState;
        this.#write(effect);
        return;
      case 'send':
        return this.#checkSent(effect.message);
      case 'setTimer':
        assert.ok(Number.isFinite(effect.deadlineMs));
        if (effect.timer !== 'election')
          assert.equal(effect.clock, effect.timer === 'heartbeat' ? 'now' : 'running');
        this.#armed.set(effect.timer, effect);
        return;
      case 'clearTimer':
        assert.ok(this.#armed.delete(effect.timer), `${effect.timer} was armed`);
        return;
      case 'observe':
        this.#events += 1;
        assert.deepEqual([effect.id, effect.cause], [this.#events, cause]);
        if (effect.event.type === 'committed') assert.ok(lastIndexOf(this.#disk) >= effect.event.index);
        return;
      case 'reply':
        if (effect.outcome.type === 'committed') assert.ok(lastIndexOf(this.#disk) >= effect.outcome.index);
        return;
    }
  }

  #write({ truncateFrom, entries, base }: PersistEffect): void {
    const disk = this.#disk;
    if (truncateFrom !== null) disk.entries.length = truncateFrom - 1 - disk.base.index;
    disk.entries.push(...entries);
    if (base === null) return;
    disk.entries.splice(0, base.position.index - disk.base.index);
    disk.base = base.position;
  }

  #checkSent(message: Message): void {
    const { state } = this;
    const { currentTerm, votedFor } = this.#durable;
    assert.ok(state.participating, 'who takes no part says nothing');
    assert.deepEqual(
      [message.group, message.from, message.incarnation],
      ['group', state.id, state.incarnation],
    );
    assert.notEqual(message.to, state.id);
    const { firstTerm = 0 } = configurationInForce(state.log).configuration;
    if (message.type === 'preVoteRequest') assert.equal(message.term, Math.max(currentTerm, firstTerm) + 1);
    // A candidate may request votes while its own vote is being persisted.
    else if (message.type === 'voteRequest') assert.equal(message.term, state.currentTerm);
    else assert.equal(message.term, currentTerm);
    switch (message.type) {
      case 'voteReply':
      case 'preVoteReply':
        assert.equal(message.granted, message.reason === null);
        if (message.type === 'preVoteReply' || !message.granted) return;
        return assert.deepEqual([votedFor, message.requestTerm], [message.to, currentTerm]);
      case 'appendEntriesReply':
        if (message.success) assert.ok(lastIndexOf(this.#disk) >= message.prevLogIndex + message.entryCount);
        return;
      case 'snapshotPartReply':
        if (message.installed) assert.ok(lastIndexOf(this.#disk) >= message.position.index);
        return;
      case 'snapshotPart':
      case 'appendEntries':
      case 'preVoteRequest':
      case 'voteRequest':
      case 'probe':
      case 'probeReply':
        return;
      case 'timeoutNow':
        return assert.equal(state.role, 'follower', 'whoever hands over leads no more');
    }
  }
}

/** The other end of a link. Every method delivers one message and returns what the node did. */
export class Peer {
  readonly #node: TestNode;
  readonly id: NodeId;
  readonly #incarnation: number;

  constructor(node: TestNode, id: NodeId, incarnation: number) {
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
      sent: { nowMs: sentMs ?? this.#node.nowMs, runningMs: sentMs ?? this.#node.nowMs },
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

/** The effects of one step, grouped by kind. */
export class Outcome {
  readonly effects: readonly Effect[];

  constructor(effects: readonly Effect[]) {
    this.effects = effects;
  }

  get sent(): Message[] {
    return this.#of('send').map(({ message }) => message);
  }

  get writes(): PersistEffect[] {
    return this.#of('persist');
  }

  get events(): CoreEvent[] {
    return this.#of('observe').map(({ event }) => event);
  }

  get replies(): ReplyOutcome[] {
    return this.#of('reply').map(({ outcome }) => outcome);
  }

  /** Every timer of a role that was armed or cleared, in order: `+election`, `-preVote`. */
  get timers(): string[] {
    return this.effects.flatMap((effect) => {
      if ('timer' in effect && effect.timer === 'resend') return [];
      if (effect.type === 'setTimer') return [`+${effect.timer}`];
      return effect.type === 'clearTimer' ? [`-${effect.timer}`] : [];
    });
  }

  /** The only event of its type. */
  event<Type extends CoreEvent['type']>(type: Type): Extract<CoreEvent, { type: Type }> {
    return only(
      this.events.filter((event): event is Extract<CoreEvent, { type: Type }> => event.type === type),
      type,
    );
  }

  has(type: CoreEvent['type']): boolean {
    return this.events.some((event) => event.type === type);
  }

  /** Every message of a type. */
  all<Type extends Message['type']>(type: Type): Extract<Message, { type: Type }>[] {
    return this.sent.filter((message): message is Extract<Message, { type: Type }> => message.type === type);
  }

  /** The only message of its type (to that peer). */
  message<Type extends Message['type']>(type: Type, to?: string): Extract<Message, { type: Type }> {
    return only(
      this.all(type).filter((message) => to === undefined || message.to === to),
      type,
    );
  }

  #of<Type extends Effect['type']>(type: Type): Extract<Effect, { type: Type }>[] {
    return this.effects.filter((effect): effect is Extract<Effect, { type: Type }> => effect.type === type);
  }
}

/** Delivers messages among the nodes, oldest first, until none is left. Time does not advance. */
export function exchange(
  nodes: readonly TestNode[],
  sent: readonly Message[],
  isCut: (from: string, to: string) => boolean = () => false,
): void {
  const onTheWay = [...sent];
  for (let message = onTheWay.shift(); message !== undefined; message = onTheWay.shift()) {
    const { from, to } = message;
    const receiver = nodes.find(({ state }) => state.id === to);
    if (receiver === undefined || isCut(from, to)) continue;
    onTheWay.push(...receiver.receive(message).sent);
  }
}

export function deepFreeze<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  // Bytes can't be frozen.
  if (ArrayBuffer.isView(value)) return value;
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
  return value;
}

/** Equal within the floating-point error of summing clock readings. */
export function isNear(a: number, b: number): boolean {
  return Math.abs(a - b) < 1e-9;
}

function only<Value>(values: readonly Value[], what: string): Value {
  const [value] = values;
  assert.ok(value !== undefined && values.length === 1, `expected one ${what}, got ${values.length}`);
  return value;
}

/** The minimum and maximum delay over many seeds, which approximate the range of the random draw. */
export function extremesOf(drawOf: (seed: number) => number): [least: number, most: number] {
  const draws = Array.from({ length: 300 }, (_, seed) => drawOf(seed));
  return [Math.min(...draws), Math.max(...draws)];
}

export function isWithin(least: number, most: number, value: number): boolean {
  return value >= least && value < most;
}
