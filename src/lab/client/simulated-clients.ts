/**
 * The open-loop clients of the election benchmark in virtual time. They write and find the leader like
 * `Clients` on threads.
 */
import { drawDelayNs, type Delay } from '../../base/options/delay.js';
import type { NodeId } from '../../raft/brands.js';
import type { Outcome } from '../../raft/effects.js';
import type { RandomState } from '../../raft/random.js';
import { EventQueue, type Scheduled } from '../../base/time/event-queue.js';
import type { World } from '../core-simulator/world.js';
import { LeaderGuess, type Acknowledged } from './clients.js';
import type { ClientLoad } from '../model/cell.js';

/**
 * The one-way delay of a client request, and the time until a client learns that a node's thread has exited.
 */
interface CallTimes {
  readonly delay: Delay;
  readonly exitMs: number;
}

/** A client action that is scheduled in virtual time. */
interface ScheduledAction extends Scheduled {
  readonly action: () => void;
}

/** A pending write. */
interface Call {
  readonly guess: LeaderGuess;
  readonly to: NodeId;
  readonly sentMs: number;
}

/**
 * Clients that write from construction on. The caller must then advance the world through `run`, and pass the
 * world's replies to `replied`.
 */
export class SimulatedClients {
  readonly #world: World;
  readonly #times: CallTimes;
  readonly #random: RandomState;
  readonly #queue = new EventQueue<ScheduledAction>();
  readonly #calls = new Map<number, Call>();
  readonly #acknowledged: Acknowledged[] = [];
  /** Request ids start at 1, because the world uses 0 for proposals that expect no reply. */
  #lastRequestId = 0;

  /**
   * Schedules the first write of each client.
   * @param leader The node to which they send their first writes.
   */
  constructor(world: World, load: ClientLoad, leader: NodeId, times: CallTimes, random: RandomState) {
    this.#world = world;
    this.#times = times;
    this.#random = random;
    const ids = world.nodes.map(({ id }) => id);
    for (let i = 0; i < load.count; i += 1) {
      const guess = new LeaderGuess(ids, leader, world.options.core.electionTimeoutMs);
      const tick = (): void => {
        this.#in(load.intervalMs, tick);
        this.#write(guess);
      };
      this.#in((i * load.intervalMs) / load.count, tick);
    }
  }

  /** Like `World.run`, but also performs the clients' scheduled actions. */
  run(forMs: number, until: () => boolean = () => false): boolean {
    const world = this.#world;
    const endMs = world.nowMs + forMs;
    for (;;) {
      const nextMs = this.#queue.nextNs / 1e6;
      if (nextMs > endMs) return world.run(endMs - world.nowMs, until);
      if (world.run(Math.max(0, nextMs - world.nowMs), until)) return true;
      this.#queue.pop()?.action();
      if (until()) return true;
    }
  }

  /** Delivers a reply of the world to its client, after the link delay. */
  replied(requestId: number, outcome: Outcome): void {
    this.#inOneWay(() => this.#reply(requestId, outcome));
  }

  /** Fails the pending writes to a node whose thread has exited. */
  ended(id: NodeId): void {
    this.#in(this.#times.exitMs, () => {
      for (const [requestId, { to }] of this.#calls) if (to === id) this.#reply(requestId, noLeader);
    });
  }

  /**
   * Returns the first write that was sent after `sentAfterMs` and acknowledged by a leader of a term after
   * `afterTerm`.
   */
  first(sentAfterMs: number, afterTerm: number): Acknowledged | null {
    const counts = ({ sentMs, term }: Acknowledged): boolean => sentMs > sentAfterMs && term > afterTerm;
    return this.#acknowledged.find(counts) ?? null;
  }

  /** Discards the acknowledgements so far, which would fill the memory in a long run. */
  forget(): void {
    this.#acknowledged.length = 0;
  }

  #write(guess: LeaderGuess): void {
    const world = this.#world;
    const sentMs = world.nowMs;
    const to = guess.ask(sentMs);
    this.#lastRequestId += 1;
    const requestId = this.#lastRequestId;
    this.#calls.set(requestId, { guess, to, sentMs });
    if (!world.node(to).up) this.#reply(requestId, noLeader);
    else {
      // A rejection by a full mailbox is ignored, because it says nothing about the leader. If the thread
      // exits meanwhile, `ended` fails the write.
      this.#inOneWay(() => world.propose(to, null, requestId));
    }
  }

  #reply(requestId: number, outcome: Outcome): void {
    const call = this.#calls.get(requestId);
    if (call === undefined) return;
    this.#calls.delete(requestId);
    const { guess, to, sentMs } = call;
    switch (outcome.type) {
      case 'committed':
        guess.acknowledged(to);
        this.#acknowledged.push({ sentMs, ackedMs: this.#world.nowMs, term: outcome.term });
        break;
      case 'notLeader':
        guess.refused(to, outcome.leaderId);
        break;
      case 'outcomeUnknown':
      case 'storeFailed':
        guess.refused(to, null);
        break;
      case 'leaderUnconfirmed':
        break;
    }
  }

  #inOneWay(action: () => void): void {
    this.#in(drawDelayNs(this.#times.delay, this.#random) / 1e6, action);
  }

  #in(delayMs: number, action: () => void): void {
    this.#queue.push({ atNs: this.#world.nowNs + Math.round(delayMs * 1e6), order: 0, action });
  }
}

const noLeader: Outcome = { type: 'notLeader', leaderId: null };
