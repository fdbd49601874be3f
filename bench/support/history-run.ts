/** One cluster of `partial-failures.ts --histories` in virtual time, with clients that keep writing and reading. */
import type { World } from '../../src/lab/core-simulator/world.js';
import type { NodeId } from '../../src/raft/brands.js';
import { standardRules } from '../../src/raft/options.js';
import { Trial } from './election-trial.js';
import { isNoticedLate, type FaultKind, type History } from './history-cases.js';
import { T } from './partial-cases.js';
import { printEvent } from './search.js';

export interface Outage {
  /** The leader that got the fault. */
  readonly leader: NodeId;
  /** The time until another node committed a write, or Infinity. */
  readonly ms: number;
  /** The nodes' timeouts and unfit records before the fault, and the changes of leader after it. */
  readonly notes: readonly string[];
}

/** The clients write and read once per tick, which is often enough for a leader to notice that it is slow. */
const tickMs = T / 2;
/** A delay that is worth a handover, and below the shortest adaptive timeout. */
const slowMs = 40;
/** A one-way delay with which a reply misses the quorum check of a fit leader. */
const slowLinkMs = 0.6 * T;
/** How much longer a fault of the history lasts if the cluster has not yet noticed it. */
const maxNoticeMs = 40 * T;
/** Several times what a new cluster needs for its slowest reaction, a handover for slowness. */
const maxOutageMs = 400 * T;

export class HistoryRun {
  readonly #history: History;
  readonly #trial: Trial;
  readonly #isTraced: boolean;
  readonly #changes: { readonly atMs: number; readonly text: string }[] = [];
  #stalling: NodeId | null = null;

  /** Starts a new cluster. */
  constructor(Engine: typeof World, history: History, isTraced: boolean) {
    const rules = { ...standardRules, slowLeaderHandover: history.slowLeaderHandover };
    this.#history = history;
    this.#isTraced = isTraced;
    this.#trial = new Trial(Engine, history, rules, history.seed, (node, effect, atMs) => {
      const { event } = effect;
      if (isTraced) printEvent?.(node, effect, atMs);
      if (event.type === 'elected') this.#changes.push({ atMs, text: `${node.id} elected` });
      if (event.type === 'steppedDown') this.#changes.push({ atMs, text: `${node.id} ${event.reason}` });
    });
    this.#trace('a new cluster starts');
    this.#trial.settle();
    this.#trial.onReply = (): void => {};
  }

  /** Injects and heals each fault of the history but the last. */
  runEpisodes(): void {
    for (const { kind, target, faultyTimeouts, healthyTimeouts } of this.#history.episodes) {
      const leader = this.#leader();
      this.#inject(
        kind,
        target === 'leader' ? leader : this.#trial.anyFollowerOf(leader),
        faultyTimeouts * T,
      );
      this.serve(faultyTimeouts * T);
      if (target === 'leader' && isNoticedLate(kind, this.#history))
        this.serve(maxNoticeMs, () => this.#trial.world.leader()?.id !== leader);
      this.#trace('the fault ends');
      this.#stalling = null;
      this.#trial.heal();
      this.serve(healthyTimeouts * T);
    }
  }

  transferTo(id: NodeId): void {
    if (this.#leader() !== id) this.#trial.world.transfer(this.#leader(), id);
  }

  /** Runs the clients. An election starts a new tick, so that the clients' phase adds nothing to an outage. */
  serve(forMs: number, isDone: () => boolean = () => false): void {
    const { world } = this.#trial;
    const endNs = world.nowNs + Math.round(forMs * 1e6);
    while (world.nowNs < endNs && !isDone()) {
      const { elections } = this.#trial;
      const leader = world.leader();
      if (this.#stalling !== null) world.stall(this.#stalling, slowMs);
      if (leader !== undefined) {
        world.propose(leader.id, 0, 2 * world.nowNs);
        world.read(leader.id, 2 * world.nowNs + 1);
      }
      world.run(
        Math.min(tickMs, (endNs - world.nowNs) / 1e6),
        () => this.#trial.elections > elections || isDone(),
      );
    }
  }

  /** Injects the last fault at this fraction of the leader's heartbeat interval. */
  measureOutage(phase: number): Outage {
    const { world } = this.#trial;
    const { heartbeats } = this.#trial;
    this.#trial.runUntil(() => this.#trial.heartbeats > heartbeats);
    world.run(phase * this.heartbeatMs);
    const leader = this.#leader();
    const startMs = world.nowMs;
    const notes = [`${leader} leads at ${startMs.toFixed(0)} ms`];
    notes.push(`timeouts ${world.nodes.map(({ state }) => state.timeoutMs.toFixed(0)).join('/')} ms`);
    for (const { id, state } of world.nodes)
      if (state.unfit) notes.push(`${id} has the record ${JSON.stringify(state.unfit)}`);

    let ms = Infinity;
    this.#trial.onReply = ({ id }, _requestId, { type }, nowMs): void => {
      if (type === 'committed' && id !== leader) ms = nowMs - startMs;
    };
    this.#changes.length = 0;
    this.#inject(this.#history.lastFault, leader, maxOutageMs);
    this.serve(maxOutageMs, () => ms < Infinity);
    for (const { atMs, text } of this.#changes) notes.push(`+${(atMs - startMs).toFixed(0)} ms ${text}`);
    return { leader, ms, notes };
  }

  get heartbeatMs(): number {
    return this.#trial.world.options.core.heartbeatMs;
  }

  #leader(): NodeId {
    return this.#trial.world.leader()?.id ?? this.#trial.nextLeader();
  }

  #inject(kind: FaultKind, id: NodeId, forMs: number): void {
    const trial = this.#trial;
    const { members, world } = trial;
    const faults: Record<FaultKind, () => void> = {
      crash: () => trial.crash(id),
      hang: () => world.stall(id, forMs),
      isolate: () => trial.cut(id, members, 'both'),
      mute: () => trial.cut(id, members, 'out'),
      deaf: () => trial.cut(id, members, 'in'),
      'disk stall': () => world.stallDisk(id, forMs),
      'sends no entries': () => members.forEach((to) => world.setLink(id, to, { entriesLost: true })),
      'slow disk': () => trial.slowDisk(id, slowMs),
      stalls: () => (this.#stalling = id),
      'all links down': () => members.forEach((from) => trial.cut(from, members, 'out')),
      'all links slow': () => trial.setDelays(members.map(() => members.map(() => slowLinkMs))),
      'all disks stall': () => members.forEach((member) => world.stallDisk(member, forMs)),
    };
    this.#trace(`${id} fault: ${kind}`);
    faults[kind]();
  }

  #trace(text: string): void {
    if (this.#isTraced) console.log(this.#trial.world.nowMs.toFixed(1), text);
  }
}
