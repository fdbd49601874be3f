/**
 * A model checker that explores every reachable state of a small group through the production `step`. Any
 * armed timer may fire, which moves the clock to its deadline, and messages are delivered, dropped or
 * duplicated in any order. The search is breadth first, so counterexamples are shortest, and states that
 * differ only in node names count as one. The invariants are in `global-checks.ts`.
 */
import { coreOptions } from '../../base/options/core-options.js';
import { designs, timesOf, type Design } from '../../base/options/designs.js';
import { asNodeId, type NodeId } from '../../raft/brands.js';
import type { TimerName } from '../../raft/inputs.js';
import type { CoreOptions } from '../../raft/options.js';
import type { RaftState } from '../../raft/state.js';
import { step } from '../../raft/step.js';
import { describeMessage } from '../../lab/core-simulator/describe.js';
import { LocalStates, type LocalInput, type LocalState } from './local-states.js';
import { TupleSet } from './tuple-set.js';
import { GlobalChecks } from './global-checks.js';
import { choose, pack, sortedSet, spend, unpack, type Budgets, type GlobalState } from './global-state.js';

/** The limits of an exploration. Branches beyond them are not followed. */
interface ExplorationBounds extends Budgets {
  readonly nodes: number;
  /** The initial state: brand-new nodes, or a leader of term 1 that all other nodes follow. */
  readonly from: 'fresh' | 'settled';
  readonly maxTerm: number;
  readonly maxLogLength: number;
  readonly maxInFlight: number;
  /** The exploration stops after this many distinct states. */
  readonly maxStates: number;
  readonly design: Design;
  /**
   * Whether the election timeout is adaptive, up to twice its minimum and with gaps that decay within a few
   * steps.
   */
  readonly adaptive: boolean;
}

export const defaultBounds: ExplorationBounds = Object.freeze({
  nodes: 3,
  from: 'fresh',
  maxTerm: 3,
  maxLogLength: 4,
  maxInFlight: 3,
  crashes: 1,
  proposals: 2,
  duplicates: 1,
  transfers: 0,
  changes: 0,
  maxStates: 5_000_000,
  design: 'standard',
  adaptive: false,
});

export interface ExplorationResult {
  readonly bounds: ExplorationBounds;
  /** The number of distinct global states, up to renaming of the nodes. */
  readonly states: number;
  readonly transitions: number;
  /** Whether every state within the bounds was explored. */
  readonly exhausted: boolean;
  /** The numbers of distinct single-node states and distinct messages. */
  readonly local: { readonly states: number; readonly messages: number };
  /** The highest term and the longest committed log in any explored state. */
  readonly reached: { readonly term: number; readonly committed: number };
  readonly violation: Counterexample | null;
}

interface Counterexample {
  readonly rule: string;
  /** The steps from the initial state to the violation, one per line. */
  readonly trace: readonly string[];
}

const T = 2;
const h = 1;

/** The progress of an exploration: the distinct states so far and the current search depth. */
interface Explored {
  readonly states: number;
  readonly depth: number;
}

/**
 * Explores until no states are left, a bound is reached or an invariant is violated. Yields its progress
 * every few milliseconds. Pass true to `next` to stop early with the result so far.
 * @param core a replacement for `step`, with which tests show that the checks catch bugs
 */
export function exploreInParts(
  bounds: Partial<ExplorationBounds> = {},
  core: typeof step = step,
): Generator<Explored, ExplorationResult, boolean> {
  return new Exploration({ ...defaultBounds, ...bounds }, core).run();
}

/** The maximum number of states that are expanded between two yields. */
const statesAtOnce = 1000;

class Exploration {
  readonly #bounds: ExplorationBounds;
  readonly #ids: readonly NodeId[];
  readonly #local: LocalStates;
  readonly #seen = new TupleSet();
  readonly #parents: number[] = [];
  readonly #checks = new GlobalChecks();
  #transitions = 0;
  #maxTermSeen = 0;

  constructor(bounds: ExplorationBounds, core: typeof step) {
    this.#bounds = bounds;
    this.#ids = Array.from({ length: bounds.nodes }, (_, at) => asNodeId(`n${at + 1}`));
    this.#local = new LocalStates(this.#ids, optionsFor(bounds), core);
  }

  *run(): Generator<Explored, ExplorationResult, boolean> {
    this.#visit(this.#bounds.from === 'fresh' ? this.#fresh() : this.#settled(), 0);
    let depth = 0;
    let levelEnd = this.#seen.size;
    let cut = false;
    for (let at = 0; at < this.#seen.size; at += 1) {
      const isNewLevel = at === levelEnd;
      if (isNewLevel) {
        depth += 1;
        levelEnd = this.#seen.size;
      }
      const isEnded = (isNewLevel || at % statesAtOnce === 0) && (yield { states: this.#seen.size, depth });
      if (isEnded || this.#seen.size >= this.#bounds.maxStates) {
        cut = true;
        break;
      }
      const world = unpack(this.#bounds, this.#seen.get(at));
      for (const successor of this.#successors(world)) {
        this.#transitions += 1;
        if (successor.broken !== null) return this.#result(false, this.#violation(at, successor));
        this.#visit(successor.world, at);
      }
    }
    return this.#result(!cut, null);
  }

  #result(exhausted: boolean, violation: Counterexample | null): ExplorationResult {
    return {
      bounds: this.#bounds,
      states: this.#seen.size,
      transitions: this.#transitions,
      exhausted,
      local: this.#local.counts,
      reached: {
        term: this.#maxTermSeen,
        committed: this.#checks.longestCommitted,
      },
      violation,
    };
  }

  #fresh(): GlobalState {
    const nodes = this.#ids.map((id) => this.#local.step(this.#local.create(id), { type: 'start' }).state);
    return {
      nodes,
      leaders: Array.from({ length: this.#bounds.maxTerm }, () => 0),
      committed: 0,
      left: this.#bounds,
      inFlight: [],
    };
  }

  /**
   * Returns the state in which node 1 has led term 1 for one heartbeat, with all messages delivered in order.
   */
  #settled(): GlobalState {
    let world = this.#fresh();
    for (const timer of ['election', 'heartbeat'] as const) {
      world = this.#delivered(this.#only(world, 0, { type: 'timer', timer }));
    }
    return world;
  }

  #delivered(from: GlobalState): GlobalState {
    let world = from;
    for (let first = world.inFlight[0]; first !== undefined; first = world.inFlight[0]) {
      const rest = { ...world, inFlight: world.inFlight.slice(1) };
      world = this.#only(rest, this.#ids.indexOf(this.#addressee(first)), {
        type: 'deliver',
        inFlight: first,
      });
    }
    return world;
  }

  /** Takes one step with no limit on the messages in flight. */
  #only(world: GlobalState, at: number, input: LocalInput): GlobalState {
    for (const { world: next } of this.#step(world, at, input, '', Number.POSITIVE_INFINITY)) return next;
    throw new RangeError('the exploration bounds are too tight to reach the settled initial state');
  }

  #visit(world: GlobalState, parent: number): void {
    const before = this.#seen.size;
    this.#seen.add(pack(world, this.#local));
    if (this.#seen.size > before) this.#parents.push(parent);
  }

  /** Yields every state that is one action away, with that action and the first rule that it violated. */
  *#successors(world: GlobalState): Generator<Successor> {
    for (const [at, number] of world.nodes.entries()) {
      const local = this.#local.state(number);
      const name = this.#ids[at] ?? '';
      if (!local.up) {
        const started = this.#local.restart(number);
        yield* this.#step(
          { ...world, nodes: world.nodes.with(at, started) },
          at,
          { type: 'start' },
          `${name} restarts`,
        );
        continue;
      }
      yield* this.#timers(world, at, local.state);
      if (local.state.role !== 'follower' && world.left.proposals > 0) {
        const proposed = spend(world, 'proposals');
        const value = world.left.proposals;
        yield* this.#step(proposed, at, { type: 'propose', value }, `${name} receives proposal ${value}`);
      }
      if (local.state.role === 'leader' && world.left.transfers > 0) {
        const asked = spend(world, 'transfers');
        for (const to of this.#ids.keys()) {
          if (to === at) continue;
          yield* this.#step(
            asked,
            at,
            { type: 'transfer', to },
            `${name} is asked to transfer leadership to ${this.#ids[to]}`,
          );
        }
      }
      if (local.state.role === 'leader' && world.left.changes > 0) {
        const asked = spend(world, 'changes');
        for (const voter of this.#ids.keys())
          yield* this.#step(
            asked,
            at,
            { type: 'change', voter },
            `${name} is asked to leave ${this.#ids[voter]} as the only voter`,
          );
      }
      if (world.left.crashes > 0) yield this.#crash(world, at, [], `${name} crashes`);
    }
    for (const inFlight of world.inFlight) yield* this.#messages(world, inFlight);
  }

  *#timers(world: GlobalState, at: number, state: RaftState): Generator<Successor> {
    for (const timer of Object.keys(state.timers) as TimerName[]) {
      const { armed, deadlineMs } = state.timers[timer];
      if (!armed) continue;
      const aged = this.#aged(world, deadlineMs);
      yield* this.#step(
        aged,
        at,
        { type: 'timer', timer },
        `${this.#ids[at]} ${timer} timer fires (+${deadlineMs})`,
      );
    }
  }

  *#messages(world: GlobalState, inFlight: number): Generator<Successor> {
    const sent = this.#local.inFlight(inFlight);
    const gone = { ...world, inFlight: world.inFlight.filter((other) => other !== inFlight) };
    const what =
      sent.kind === 'message'
        ? describeMessage(sent.message)
        : `notice to ${sent.to} that ${sent.node} exited`;
    const at = this.#ids.indexOf(this.#addressee(inFlight));
    if (this.#local.state(world.nodes[at] ?? 0).up) {
      yield* this.#step(gone, at, { type: 'deliver', inFlight }, what);
      if (sent.kind === 'message' && world.left.duplicates > 0) {
        const kept = spend(world, 'duplicates');
        yield* this.#step(
          kept,
          at,
          { type: 'deliver', inFlight },
          `${what}, and a duplicate stays in flight`,
        );
      }
    }
    // An undelivered message is equivalent to a lost one, so drop a message only when the in-flight limit is
    // reached.
    if (world.inFlight.length >= this.#bounds.maxInFlight)
      yield { label: `lost: ${what}`, world: gone, broken: null };
  }

  /**
   * Crashes a node and sends exit notices.
   * @param sent the messages that the node sent after the state that remains on its disk
   */
  #crash(world: GlobalState, at: number, sent: readonly number[], label: string): Successor {
    const number = world.nodes[at] ?? 0;
    const notices = this.#ids
      .filter((_, other) => other !== at && this.#local.state(world.nodes[other] ?? 0).up)
      .map((to) => this.#local.exitNotice(number, to));
    // An exit notice that exceeds the in-flight limit is dropped, which models one that arrives too late to
    // matter.
    const room = Math.max(0, this.#bounds.maxInFlight - world.inFlight.length);
    const inFlight = sortedSet([...world.inFlight, ...[...sent, ...notices].slice(0, room)]);
    const nodes = world.nodes.with(at, this.#local.crash(number));
    return { label, world: { ...spend(world, 'crashes'), nodes, inFlight }, broken: null };
  }

  *#step(
    world: GlobalState,
    at: number,
    input: LocalInput,
    label: string,
    room: number = this.#bounds.maxInFlight,
  ): Generator<Successor> {
    const taken = this.#local.step(world.nodes[at] ?? 0, input);
    const state = this.#local.node(taken.state);
    if (state.currentTerm > this.#bounds.maxTerm || state.log.entries.length > this.#bounds.maxLogLength)
      return;
    const id = this.#ids[at] ?? asNodeId('');
    const older = taken.roundOpened
      ? world.inFlight.map((number) => this.#local.closeRounds(number, id))
      : world.inFlight;
    const inFlight = sortedSet([...older, ...taken.sent]);
    if (inFlight.length > room) {
      // The in-flight limit is exceeded, so try every subset of the new messages that fits.
      for (const kept of choose(taken.sent, room - older.length)) {
        yield this.#check(world, at, taken, sortedSet([...older, ...kept]), label);
      }
    } else {
      yield this.#check(world, at, taken, inFlight, label);
    }
    if (world.left.crashes > 0 && taken.sentBeforeWrite.length > 0) {
      yield this.#crash(world, at, taken.sentBeforeWrite, `${label}, and crashes before it has written`);
    }
  }

  #check(world: GlobalState, at: number, taken: Taken, inFlight: number[], label: string): Successor {
    const nodes = world.nodes.with(at, taken.state);
    const states = nodes.map((number) => this.#local.node(number));
    this.#maxTermSeen = Math.max(this.#maxTermSeen, states[at]?.currentTerm ?? 0);
    const { leaders, committed, broken } = this.#checks.afterStep(world, states, at, taken.elected);
    const after = { ...world, nodes, leaders, committed, inFlight };
    return { label, world: after, broken: taken.broken[0] ?? broken };
  }

  #aged(world: GlobalState, ms: number): GlobalState {
    if (ms === 0) return world;
    return {
      ...world,
      nodes: world.nodes.map((number) => this.#local.age(number, ms)),
      inFlight: sortedSet(world.inFlight.map((number) => this.#local.ageInFlight(number, ms))),
    };
  }

  #addressee(number: number): NodeId {
    const inFlight = this.#local.inFlight(number);
    return inFlight.kind === 'message' ? inFlight.message.to : inFlight.to;
  }

  /**
   * Builds the counterexample: the path to the previous state, then the violating step. Node names may be
   * permuted between lines.
   */
  #violation(from: number, successor: Successor): Counterexample {
    const path = [from];
    while ((path[0] ?? 0) !== 0) path.unshift(this.#parents[path[0] ?? 0] ?? 0);
    const trace = path.map((number, at) => {
      const world = unpack(this.#bounds, this.#seen.get(number));
      const nodes = world.nodes.map((node) => describeLocalState(this.#local.state(node))).join('  ');
      return `${this.#labelBetween(path[at - 1], number)}${nodes}`;
    });
    return { rule: successor.broken ?? '', trace: [...trace, `${successor.label} → ${successor.broken}`] };
  }

  #labelBetween(from: number | undefined, to: number): string {
    if (from === undefined) return '';
    const target = this.#seen.get(to).join();
    for (const { label, world } of this.#successors(unpack(this.#bounds, this.#seen.get(from)))) {
      if (pack(world, this.#local).join() === target) return `${label} → `;
    }
    return '';
  }
}

/** The fields of a `LocalStep` that the search uses. */
interface Taken {
  readonly state: number;
  readonly sentBeforeWrite: readonly number[];
  readonly elected: number;
  readonly broken: readonly string[];
}

interface Successor {
  readonly label: string;
  readonly world: GlobalState;
  readonly broken: string | null;
}

/** Formats a node as `[n1 leader t2 v=n1 log=1c,2x commit=1]` or `[n1 down …]`. */
function describeLocalState(local: LocalState): string {
  const state = local.up ? local.state : local.durable;
  const log = state.log.entries
    .map(({ term, payload }) => `${term}${payload.type === 'command' ? 'x' : 'c'}`)
    .join(',');
  const role = local.up ? `${state.role}${state.round === null ? '' : ` (${state.round.phase})`}` : 'down';
  return `[${state.id} ${role} t${state.currentTerm} v=${state.votedFor ?? '-'} log=${log || '-'} commit=${state.commitIndex}]`;
}

/**
 * Returns core options without jitter or successor ranks, because the search fires timers in every order
 * anyway.
 */
function optionsFor({ design, adaptive }: ExplorationBounds): CoreOptions {
  const { rules } = designs[design];
  const { quorumPatience = 1, quorumCheckMs } = timesOf(design, T, rules);
  return Object.freeze(
    coreOptions({
      electionTimeoutMs: T,
      adaptiveTimeout: adaptive ? { minMs: T, maxMs: 2 * T, holdMs: h, halfLifeMs: h } : null,
      electionJitterMs: 0,
      heartbeatMs: h,
      retryJitterMs: 0,
      successorSlotMs: 0,
      quorumPatience,
      quorumCheckMs,
      stallGraceMs: 75,
      maxAppendEntries: 8,
      // A resent request is a duplicate, which the network of the model makes too.
      // A voter's wait before it sends entries would multiply the states, so `spec/Models.tla` covers that rule.
      rules: { ...rules, rankedSuccessors: false, resendVoteRequests: false, voterSendsEntries: false },
    }),
  );
}
