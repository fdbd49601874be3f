/**
 * Interns single-node states and messages under integer IDs, so that a global state is a few small numbers. A
 * step depends only on a state and an input, so each is computed once and cached.
 */
import { brokenModelRule } from '../oracles/model-rules.js';
import { brokenInvariants } from '../oracles/node-invariants.js';
import type { NodeId, Term } from '../../raft/brands.js';
import type { Effect } from '../../raft/effects.js';
import type { Configuration } from '../../raft/configuration.js';
import { timerNames, type Input, type TimerName } from '../../raft/inputs.js';
import type { Entry } from '../../raft/log.js';
import { followerLeaseLeftMs } from '../../raft/extensions/follower-lease.js';
import type { Message, PreVoteReply, VoteReply } from '../../raft/messages.js';
import { longestTimeout, type CoreOptions } from '../../raft/options.js';
import { ageOf, canonicalKey, cloneState, normalizeState } from './state-copies.js';
import { createState, type RaftState } from '../../raft/state.js';
import type { step } from '../../raft/step.js';
import { isVotingMember } from '../../raft/turn.js';

/** A running node with its state, or a crashed node with its durable state. */
export type LocalState =
  | { readonly up: true; readonly state: RaftState }
  | { readonly up: false; readonly durable: RaftState };

/** A message or exit notice in flight. */
export type InFlight =
  | { readonly kind: 'message'; readonly message: Message }
  | {
      readonly kind: 'exitNotice';
      readonly to: NodeId;
      readonly node: NodeId;
      readonly incarnation: number;
      readonly term: Term;
    };

/**
 * The result of one step: the IDs of the new state and the sent messages, and the facts that the global
 * checks need.
 */
interface LocalStep {
  readonly state: number;
  readonly sent: readonly number[];
  /** The messages that are sent before the step's first write. Empty if the step writes nothing. */
  readonly sentBeforeWrite: readonly number[];
  /** The term in which this step elected the node, or 0. */
  readonly elected: number;
  /** Whether the step started an election round, which makes older replies stale. */
  readonly roundOpened: boolean;
  readonly broken: readonly string[];
}

/** An input in the compact form that the exploration uses. */
export type LocalInput =
  | { readonly type: 'start' }
  | { readonly type: 'timer'; readonly timer: TimerName }
  | { readonly type: 'deliver'; readonly inFlight: number }
  | { readonly type: 'propose'; readonly value: number }
  /** Requests a leadership transfer to the node at position `to`. */
  | { readonly type: 'transfer'; readonly to: number }
  /** Requests a membership change that leaves the node at position `voter` as the only voter. */
  | { readonly type: 'change'; readonly voter: number };

const origin = Object.freeze({ nowMs: 0, runningMs: 0 });

export class LocalStates {
  readonly #ids: readonly NodeId[];
  readonly #options: CoreOptions;
  readonly #core: typeof step;
  readonly #configuration: Configuration;
  readonly #states = new Interned<LocalState>();
  readonly #inFlight = new Interned<InFlight>();
  /** The cached steps, by state and then by input. */
  readonly #steps: Map<number, LocalStep>[] = [];
  readonly #derived = new Map<string, number>();
  readonly #permutations: readonly (readonly number[])[];
  /** The cached IDs of renamed states, by permutation and then by original ID. */
  readonly #renamedStates: number[][];
  readonly #renamedInFlight: number[][];

  constructor(ids: readonly NodeId[], options: CoreOptions, core: typeof step) {
    this.#core = core;
    this.#ids = ids;
    this.#options = options;
    this.#configuration = { voters: ids, oldVoters: null, learners: [] };
    this.#permutations = permutationsOf(ids.length);
    this.#renamedStates = this.#permutations.map(() => []);
    this.#renamedInFlight = this.#permutations.map(() => []);
  }

  /** Every permutation of the node names, starting with the identity. */
  get permutations(): readonly (readonly number[])[] {
    return this.#permutations;
  }

  get counts(): { readonly states: number; readonly messages: number } {
    return { states: this.#states.size, messages: this.#inFlight.size };
  }

  state(number: number): LocalState {
    return this.#states.get(number);
  }

  inFlight(number: number): InFlight {
    return this.#inFlight.get(number);
  }

  /** Returns the state of a running node, or the durable state of a crashed one. */
  node(number: number): RaftState {
    const local = this.state(number);
    return local.up ? local.state : local.durable;
  }

  /** Returns the ID of a brand-new node that has not started yet. */
  create(id: NodeId): number {
    return this.#internState(this.#boot(id, 1, { currentTerm: 0 as Term, votedFor: null }, []), origin);
  }

  /** Runs one input at time 0. Steps are deterministic, so the result is cached. */
  step(number: number, input: LocalInput): LocalStep {
    const key = keyOf(input);
    const taken = (this.#steps[number] ??= new Map<number, LocalStep>());
    const known = taken.get(key);
    if (known !== undefined) return known;
    const made = this.#take(number, input);
    taken.set(key, made);
    return made;
  }

  crash(number: number): number {
    return this.#derive(`crash ${number}`, () => {
      const { id, incarnation, currentTerm, votedFor, log } = this.node(number);
      const durable = this.#boot(id, incarnation, { currentTerm, votedFor }, log.entries);
      return this.#states.add(`down ${canonicalKey(durable, origin)}`, { up: false, durable });
    });
  }

  /** Returns the ID of a crashed node's next incarnation, which has not started yet. */
  restart(number: number): number {
    return this.#derive(`restart ${number}`, () => {
      const { id, incarnation, currentTerm, votedFor, log } = this.node(number);
      return this.#internState(
        this.#boot(id, incarnation + 1, { currentTerm, votedFor }, log.entries),
        origin,
      );
    });
  }

  exitNotice(number: number, to: NodeId): number {
    return this.#derive(`notice ${number} ${to}`, () => {
      const { id, incarnation, currentTerm } = this.node(number);
      return this.#internInFlight({ kind: 'exitNotice', to, node: id, incarnation, term: currentTerm });
    });
  }

  /** Returns the ID of the same node state after `ms` without any input. */
  age(number: number, ms: number): number {
    const local = this.state(number);
    if (ms === 0 || !local.up) return number;
    return this.#derive(`age ${number} ${ms}`, () =>
      this.#internState(local.state, { nowMs: ms, runningMs: ms }),
    );
  }

  ageInFlight(number: number, ms: number): number {
    const inFlight = this.inFlight(number);
    if (ms === 0 || inFlight.kind === 'exitNotice' || !('sent' in inFlight.message)) return number;
    const { message } = inFlight;
    return this.#derive(`ageInFlight ${number} ${ms}`, () => {
      const sent = ageOf(message.sent, { nowMs: ms, runningMs: ms }, longestTimeout(this.#options));
      return this.#internInFlight({ kind: 'message', message: { ...message, sent } });
    });
  }

  /**
   * Marks a message as belonging to an earlier round of the node `of`. The current round always has counter 1
   * and earlier ones 0, so that a node that campaigns forever has finitely many states.
   */
  closeRounds(number: number, of: NodeId): number {
    const inFlight = this.inFlight(number);
    if (inFlight.kind === 'exitNotice' || !('round' in inFlight.message)) return number;
    const { message } = inFlight;
    const owner =
      message.type === 'preVoteRequest' || message.type === 'voteRequest' ? message.from : message.to;
    if (owner !== of || message.round.counter === 0) return number;
    const round = { ...message.round, counter: message.round.counter - 1 };
    return this.#derive(`close ${number}`, () =>
      this.#internInFlight({ kind: 'message', message: { ...message, round } }),
    );
  }

  /** Returns the ID of the same state with node k renamed to node `permutations[permutation][k]`. */
  renameState(number: number, permutation: number): number {
    const renamed = this.#renamedStates[permutation] ?? [];
    return (renamed[number] ??= this.#renameState(number, permutation));
  }

  renameInFlight(number: number, permutation: number): number {
    const renamed = this.#renamedInFlight[permutation] ?? [];
    return (renamed[number] ??= this.#internInFlight(this.#rename(this.inFlight(number), permutation)));
  }

  #renameState(number: number, permutation: number): number {
    const local = this.state(number);
    const { options, ...node } = this.node(number);
    const state = { ...this.#rename(node, permutation), options };
    return local.up
      ? this.#internState(state, origin)
      : this.#states.add(`down ${canonicalKey(state, origin)}`, { up: false, durable: state });
  }

  #take(number: number, input: LocalInput): LocalStep {
    const state = cloneState(this.node(number));
    const before = { term: state.currentTerm, votedFor: state.votedFor, commitIndex: state.commitIndex };
    const counterBefore = state.roundCounter;
    const wasBound = followerLeaseLeftMs(state, origin) > 0 || awaitsTimeout(state);
    const { termLeader, leaderIncarnation } = state;
    const taken = this.#inputFor(state, input);
    const effects = this.#core(state, taken, origin);
    const broken = [...brokenInvariants(state)];
    const ofModel = brokenModelRule(state.options, taken, effects);
    if (ofModel !== null) broken.push(ofModel);
    const helpsAnother = effects.some(
      (effect) => isGrant(effect) && !isFor(effect.message, termLeader, leaderIncarnation),
    );
    if (wasBound && helpsAnother && !isReleased(taken, before.term))
      broken.push('a vote granted while another leader holds the lease');
    if (state.currentTerm < before.term) broken.push('a term went back');
    if (state.commitIndex < before.commitIndex) broken.push('a commit index went back');
    if (state.currentTerm === before.term && before.votedFor !== null && state.votedFor !== before.votedFor) {
      broken.push('two votes in one term');
    }
    let elected = 0;
    for (const effect of effects) {
      if (effect.type !== 'observe') continue;
      if (effect.event.type === 'elected') elected = effect.event.term;
      if (effect.event.type === 'invariantViolated') broken.push(effect.event.rule);
      if (effect.event.type === 'storeLost') broken.push('a node reports that it lost acknowledged entries');
    }
    const opened = state.roundCounter - counterBefore;
    const sendsOf = (part: readonly Effect[]): number[] =>
      part.filter((effect) => effect.type === 'send').map((effect) => this.#sendOf(effect, state, opened));
    const write = effects.findIndex((effect) => effect.type === 'persist');
    const sent = sendsOf(effects);
    const sentBeforeWrite = sendsOf(effects.slice(0, Math.max(0, write)));
    return {
      state: this.#internState(withRound(state, opened), origin),
      sent,
      sentBeforeWrite,
      elected,
      roundOpened: opened > 0,
      broken,
    };
  }

  #sendOf(effect: Extract<Effect, { type: 'send' }>, state: RaftState, opened: number): number {
    const { message } = effect;
    const own = message.type === 'preVoteRequest' || message.type === 'voteRequest';
    if (!own || opened === 0) return this.#internInFlight({ kind: 'message', message });
    // One turn can start a pre-vote and, if it wins immediately, a vote. Only the last round is current.
    const counter = message.round.counter === state.roundCounter ? 1 : 0;
    return this.#internInFlight({
      kind: 'message',
      message: { ...message, round: { ...message.round, counter } },
    });
  }

  #inputFor(state: RaftState, input: LocalInput): Input {
    switch (input.type) {
      case 'start':
        return { type: 'start', id: 0 };
      case 'timer':
        return {
          type: 'timer',
          id: 0,
          timer: input.timer,
          generation: state.timers[input.timer].generation,
          waitingContact: null,
        };
      case 'propose':
        return {
          type: 'propose',
          id: 0,
          requests: [{ requestId: input.value, proposal: { type: 'command', json: String(input.value) } }],
        };
      case 'transfer':
        return { type: 'transfer', id: 0, requestId: 0, to: this.#ids[input.to] ?? null };
      case 'change': {
        const known = { voters: this.#ids, learners: [] };
        const target = { ...known, voters: this.#ids.slice(input.voter, input.voter + 1) };
        return { type: 'changeMembers', id: 0, requestId: 0, target, known };
      }
      case 'deliver': {
        const inFlight = this.inFlight(input.inFlight);
        return inFlight.kind === 'message'
          ? { type: 'message', id: 0, message: inFlight.message, arrived: origin }
          : {
              type: 'peerExited',
              id: 0,
              node: inFlight.node,
              incarnation: inFlight.incarnation,
              term: inFlight.term,
            };
      }
    }
  }

  #boot(
    id: NodeId,
    incarnation: number,
    hardState: RaftState | { currentTerm: Term; votedFor: NodeId | null },
    entries: readonly Entry[],
  ): RaftState {
    const { currentTerm, votedFor } = hardState;
    return createState({
      id,
      group: 'exploration',
      incarnation,
      options: this.#options,
      configuration: this.#configuration,
      seed: 0,
      hardState: { currentTerm, votedFor },
      entries,
    });
  }

  #internState(state: RaftState, time: { nowMs: number; runningMs: number }): number {
    const key = canonicalKey(state, time);
    return this.#states.find(key) ?? this.#states.add(key, { up: true, state: normalizeState(state, time) });
  }

  #internInFlight(inFlight: InFlight): number {
    return this.#inFlight.add(JSON.stringify(inFlight), inFlight);
  }

  #derive(key: string, make: () => number): number {
    const known = this.#derived.get(key);
    if (known !== undefined) return known;
    const made = make();
    this.#derived.set(key, made);
    return made;
  }

  #rename<V>(value: V, permutation: number): V {
    const order = this.#permutations[permutation] ?? [];
    const names = new Map<unknown, NodeId>(
      this.#ids.map((id, at) => [id, this.#ids[order[at] ?? at] ?? id] as const),
    );
    return renameDeep(value, names) as V;
  }
}

/** Returns a distinct cache key for each possible input. */
function keyOf(input: LocalInput): number {
  switch (input.type) {
    case 'start':
      return 0;
    case 'timer':
      return 1 + timerNames.indexOf(input.timer);
    case 'propose':
      return 10 + input.value;
    case 'transfer':
      return 50 + input.to;
    case 'change':
      return 60 + input.voter;
    case 'deliver':
      return 100 + input.inFlight;
  }
}

function permutationsOf(count: number): number[][] {
  if (count === 0) return [[]];
  return permutationsOf(count - 1)
    .flatMap((shorter) => Array.from({ length: count }, (_, at) => shorter.toSpliced(at, 0, count - 1)))
    .toSorted((a, b) => (a.join() < b.join() ? -1 : 1));
}

/** Renumbers the node's current round to counter 1. */
function withRound(state: RaftState, opened: number): RaftState {
  if (opened === 0) return state;
  if (state.round !== null) state.round = { ...state.round, round: { ...state.round.round, counter: 1 } };
  state.roundCounter = 1;
  return state;
}

/** Whether the rule `leaseUntilTimeout` binds this node to its leader. */
function awaitsTimeout(state: RaftState): boolean {
  const { lease, leaseUntilTimeout = false } = state.options.rules;
  return (
    lease &&
    leaseUntilTimeout &&
    state.role === 'follower' &&
    state.leaderId !== null &&
    isVotingMember(state)
  );
}

function isGrant(effect: Effect): effect is { type: 'send'; message: PreVoteReply | VoteReply } {
  return effect.type === 'send' && 'granted' in effect.message && effect.message.granted;
}

/**
 * Whether the input is a vote request with a transfer token for the node's term or a later one, which
 * releases its lease.
 */
function isReleased(input: Input, term: Term): boolean {
  const token = input.type === 'message' && input.message.type === 'voteRequest' ? input.message.token : null;
  return token !== null && token.term >= term;
}

function isFor({ to, round }: PreVoteReply | VoteReply, node: NodeId | null, incarnation: number): boolean {
  return to === node && round.incarnation === incarnation;
}

function renameDeep(value: unknown, names: ReadonlyMap<unknown, NodeId>): unknown {
  if (typeof value === 'string') return names.get(value) ?? value;
  if (value === null || typeof value !== 'object') return value;
  // Lists of node names are sets, so sort them after renaming to keep one canonical form.
  if (Array.isArray(value)) {
    const renamed = value.map((item) => renameDeep(item, names));
    return renamed.every((item) => typeof item === 'string') ? renamed.toSorted() : renamed;
  }
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, renameDeep(item, names)]));
}

/** Assigns an integer ID to each value, once per key. */
class Interned<V> {
  readonly #numbers = new Map<string, number>();
  readonly #values: V[] = [];

  get size(): number {
    return this.#values.length;
  }

  find(key: string): number | undefined {
    return this.#numbers.get(key);
  }

  add(key: string, value: V): number {
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#values.length;
    this.#numbers.set(key, number);
    this.#values.push(value);
    return number;
  }

  get(number: number): V {
    const value = this.#values[number];
    if (value === undefined) throw new RangeError(`nothing is interned as ${number}`);
    return value;
  }
}
