/** One run of a case of `slow-elections.ts` in virtual time, with the actions that faults are made of. */
import { streamOf } from '../../src/base/random-streams.js';
import { coreOptions } from '../../src/base/options/core-options.js';
import { fixedDelay } from '../../src/base/options/delay.js';
import type { NodeId } from '../../src/raft/brands.js';
import type { Outcome } from '../../src/raft/effects.js';
import type { Rules } from '../../src/raft/options.js';
import { drawBetween, type RandomState } from '../../src/raft/random.js';
import { drawInt } from '../../src/checks/histories/faults.js';
import { internId } from '../../src/lab/core-simulator/intern.js';
import type { WorldObserver } from '../../src/lab/core-simulator/observer.js';
import type { World } from '../../src/lab/core-simulator/world.js';

/** The cluster and the network of a case. */
export interface Setup {
  readonly seed: number;
  readonly voters: number;
  readonly learners: number;
  readonly network: string;
  /** The one-way delay between each pair of members, in ms. */
  readonly delays: readonly (readonly number[])[];
  /** The fraction by which a message can be faster or slower than its link's mean. */
  readonly jitter: number;
  readonly loss: number;
  /** A fixed election timeout that suits the network. It is also the unit of the case's waits. */
  readonly timeoutMs: number;
  /** Replaces the default heartbeat interval. */
  readonly heartbeatMs?: number;
  readonly isAdaptive: boolean;
  readonly exitNotice: boolean;
  /** The index of the voter with a higher priority, if any. */
  readonly preferred: number | null;
  /** Whether the messages that a failing node has already sent are lost. */
  readonly losesInFlight: boolean;
}

/** A wait that takes this many of the case's timeouts has failed. */
const maxTimeouts = 40;
/** The defaults of `electionTimeoutMs: 'adaptive'`. */
const adaptiveTimeout = { minMs: 50, maxMs: 2000, holdMs: 3000, halfLifeMs: 500 };

export class Trial {
  readonly case: Setup;
  readonly world: World;
  readonly members: readonly NodeId[];
  readonly voters: readonly NodeId[];
  /** The most voters that can fail. */
  readonly minority: number;
  elections = 0;
  heartbeats = 0;
  onReply: NonNullable<WorldObserver['replied']> = (_, requestId, { type }) =>
    this.#outcomes.set(requestId, type);
  readonly #random: RandomState;
  readonly #outcomes = new Map<number, Outcome['type']>();
  readonly #slowDisks = new Map<NodeId, number>();
  #leaving: NodeId | null = null;
  #lostTimeoutNow: 'next' | [from: NodeId, to: NodeId] | null = null;

  /** @param Engine the `World` of the build to measure */
  constructor(Engine: typeof World, one: Setup, rules: Rules, seed: number, log: WorldObserver['observed']) {
    this.case = one;
    this.members = one.delays.map((_, at) => internId(`n${at + 1}`));
    this.voters = this.members.slice(0, one.voters);
    this.minority = Math.floor((one.voters - 1) / 2);
    this.#random = streamOf(seed, 'trial');
    const core = coreOptions({
      ...(one.isAdaptive
        ? { adaptiveTimeout, electionTimeoutMs: adaptiveTimeout.minMs }
        : { electionTimeoutMs: one.timeoutMs }),
      ...(one.heartbeatMs === undefined ? {} : { heartbeatMs: one.heartbeatMs }),
      priorities: one.preferred === null ? {} : { [`n${one.preferred + 1}`]: 1 },
      rules: { ...rules, exitNotice: rules.exitNotice && one.exitNotice },
    });
    this.world = new Engine(
      {
        seed,
        configuration: { voters: this.voters, oldVoters: null, learners: this.members.slice(one.voters) },
        core,
        linkDelay: fixedDelay(0.1),
        storeDelay: { type: 'uniform', minMs: 0.3, maxMs: 1 },
        exitNoticeDelayMs: core.rules.exitNotice ? 1 : 1e9,
        mailbox: { control: 1024, data: 1024 },
      },
      this.#observer(log),
    );
    this.setDelays(one.delays);
  }

  #observer(log: WorldObserver['observed']): WorldObserver {
    return {
      observed: (node, effect, nowMs) => {
        if (effect.event.type === 'elected') this.elections += 1;
        log?.(node, effect, nowMs);
      },
      replied: (...reply) => this.onReply(...reply),
      stepped: ({ id }, input, _time, effects) => {
        if (input.type === 'timer' && input.timer === 'heartbeat') this.heartbeats += 1;
        const ms = this.#slowDisks.get(id);
        if (ms !== undefined && effects.some(({ type }) => type === 'persist')) this.world.stallDisk(id, ms);
      },
      sent: (_, { type, from, to }) => {
        // The network reads the link's quality after this call.
        if (this.#lostTimeoutNow === 'next' && type === 'timeoutNow') {
          this.world.setLink(from, to, { loss: 1 });
          this.#lostTimeoutNow = [from, to];
        } else if (Array.isArray(this.#lostTimeoutNow)) {
          this.world.setLink(...this.#lostTimeoutNow, { loss: this.case.loss });
          this.#lostTimeoutNow = null;
        }
      },
    };
  }

  /** Lets the first voter lead for some timeouts, so that every set of rules starts from the same state. */
  settle(): NodeId | undefined {
    const [first] = this.voters;
    for (let tries = 0; tries < 3 && this.world.leader()?.id !== first; tries += 1) {
      if (this.write() === Infinity) return undefined;
      const leader = this.world.leader()?.id;
      if (leader !== undefined && leader !== first) this.world.transfer(leader, first);
      this.wait(2, 2);
    }
    this.wait(4, 5);
    if (this.write() === Infinity) return undefined;
    this.wait(0.5, 1);
    // A transfer by priority may be under way.
    const isLed = (): boolean => this.world.leader()?.state.leadership?.ready === true;
    if (!isLed()) this.runUntil(isLed);
    return this.world.leader()?.id;
  }

  /** Proposes to each new leader, as a client that knows of elections would. Returns the time to the commit. */
  write(): number {
    const { world } = this;
    const startMs = world.nowMs;
    const endMs = startMs + maxTimeouts * this.case.timeoutMs;
    const requests: number[] = [];
    const isDone = (): boolean => requests.some((id) => this.#outcomes.get(id) === 'committed');
    while (!isDone()) {
      if (world.nowMs >= endMs) return Infinity;
      const { elections } = this;
      const isNews = (): boolean => this.elections > elections || isDone();
      const leader = world.leader();
      const requestId = Math.round(world.nowNs) + 1;
      if (leader !== undefined && world.propose(leader.id, 'write', requestId)) requests.push(requestId);
      this.runUntil(() => isNews() || this.#outcomes.has(requestId), endMs - world.nowMs);
      if (!isNews()) this.runUntil(isNews, world.options.core.heartbeatMs);
    }
    return world.nowMs - startMs;
  }

  runUntil(isDone: () => boolean, limitMs: number = maxTimeouts * this.case.timeoutMs): void {
    this.world.run(limitMs, () => {
      this.#finishShutdown();
      return isDone();
    });
  }

  #finishShutdown(): void {
    const leader = this.world.leader()?.id;
    if (this.#leaving === null || leader === undefined || leader === this.#leaving) return;
    this.world.crash(this.#leaving);
    this.#leaving = null;
  }

  /** Waits for a random time within this range of the case's timeouts. */
  wait(from: number, to: number): void {
    this.runUntil(() => false, this.case.timeoutMs * drawBetween(this.#random, from, to - from));
  }

  nextLeader(): NodeId {
    const { elections } = this;
    this.runUntil(() => this.elections > elections);
    return this.world.leader()?.id ?? internId('n1');
  }

  followersOf(leader: NodeId): NodeId[] {
    return this.voters.filter((id) => id !== leader);
  }

  anyFollowerOf(leader: NodeId): NodeId {
    return this.followersOf(leader)[drawInt(this.#random, this.voters.length - 1)] ?? leader;
  }

  /** Returns this voter, and then the others from near to far. */
  nearestTo(id: NodeId): NodeId[] {
    const msTo = (other: NodeId): number =>
      this.case.delays[this.members.indexOf(id)]?.[this.members.indexOf(other)] ?? 0;
    return [id, ...this.followersOf(id).toSorted((a, b) => msTo(a) - msTo(b))];
  }

  setDelays(delays: Setup['delays'], lossOf?: (from: number, to: number) => number): void {
    const { jitter, loss } = this.case;
    for (const [a, from] of this.members.entries())
      for (const [b, to] of this.members.entries()) {
        const ms = delays[a]?.[b] ?? 0;
        const delay = { type: 'uniform', minMs: ms * (1 - jitter), maxMs: ms * (1 + jitter) } as const;
        if (a !== b) this.world.setLink(from, to, { delay, loss: lossOf?.(a, b) ?? loss });
      }
  }

  cut(id: NodeId | undefined, others: readonly NodeId[], direction: 'in' | 'out' | 'both'): void {
    // A link that goes down loses the messages in flight.
    const quality = this.case.losesInFlight ? { up: false } : { loss: 1 };
    for (const other of others) {
      if (id === undefined || other === id) continue;
      if (direction !== 'in') this.world.setLink(id, other, quality);
      if (direction !== 'out') this.world.setLink(other, id, quality);
    }
  }

  crash(id: NodeId): void {
    this.cut(id, this.members, 'out');
    this.world.crash(id);
  }

  hang(id: NodeId): void {
    this.cut(id, this.members, 'out');
    this.world.stall(id, 1e9);
  }

  /** Transfers leadership, and stops the node once another leads. */
  shutDown(id: NodeId): void {
    this.world.transfer(id);
    this.#leaving = id;
  }

  slowDisk(id: NodeId, ms: number = drawBetween(streamOf(this.case.seed, 'disk'), 20, 100)): void {
    this.#slowDisks.set(id, ms);
  }

  /** Restores the links and the slow disks, and restarts the crashed nodes. */
  heal(): void {
    this.world.heal();
    this.setDelays(this.case.delays);
    this.#slowDisks.clear();
    for (const id of this.members) this.world.restart(id);
  }

  loseNextTimeoutNow(): void {
    this.#lostTimeoutNow = 'next';
  }
}
