/**
 * The clients of `bench`: each writes at a fixed interval, without waiting for earlier writes. They measure the
 * outage that an election causes.
 */
import { EventEmitter } from 'node:events';
import { heldInterval, heldTimeout } from '../../base/time/held-timers.js';
import { sharedNowMs } from '../../base/time/clock.js';
import type { Cluster } from '../../cluster/cluster.js';
import type { NodeHandle } from '../../cluster/node-handle.js';
import { ElectorateError } from '../../base/errors.js';
import type { Cancel } from '../../base/time/event-loop.js';
import type { NodeId } from '../../raft/brands.js';
import { Commands } from './commands.js';
import { firstFound } from '../watch/waiting.js';
import type { ClientLoad } from '../model/cell.js';

/** An acknowledged write. Times are on the shared clock. */
export interface Acknowledged {
  readonly sentMs: number;
  readonly ackedMs: number;
  /** The term of the leader that committed the write. */
  readonly term: number;
}

/** The part of `Cluster` that the clients use. */
interface ClientCluster {
  readonly options: Pick<Cluster['options'], 'voters' | 'electionTimeoutMs'>;
  node(id: NodeId): Pick<NodeHandle, 'propose'>;
}

/** Clients that write from construction until disposal. They run on the thread that owns the cluster. */
export class Clients implements Disposable {
  readonly #cluster: ClientCluster;
  readonly #commands: Commands;
  readonly #ended = new AbortController();
  readonly #acknowledged: Acknowledged[] = [];
  readonly #timers: Cancel[] = [];
  readonly #replies = new EventEmitter();
  #hasHalted = false;

  /**
   * Starts the clients.
   * @param leader The node to which they send their first writes.
   */
  constructor(cluster: ClientCluster, { count, intervalMs }: ClientLoad, leader: NodeId, commands: Commands) {
    this.#cluster = cluster;
    this.#commands = commands;
    const { voters, electionTimeoutMs } = cluster.options;
    for (let client = 0; client < count; client += 1) {
      const guess = new LeaderGuess(voters, leader, electionTimeoutMs);
      const afterMs = (client * intervalMs) / count;
      const tick = (): void => void this.#write(guess);
      const begin = (): void => {
        tick();
        this.#timers.push(heldInterval(intervalMs, tick));
      };
      this.#timers.push(heldTimeout(afterMs, begin));
    }
  }

  /**
   * Waits for the first write that was sent after `sentAfterMs` and acknowledged by a leader of a term after
   * `afterTerm`. Resolves with null once a state machine has halted, because every other halts at the same command.
   * @throws The signal's reason.
   */
  async first(sentAfterMs: number, afterTerm: number, signal: AbortSignal): Promise<Acknowledged | null> {
    const counts = ({ sentMs, term }: Acknowledged): boolean => sentMs > sentAfterMs && term > afterTerm;
    await firstFound(() => this.#hasHalted || this.#acknowledged.some(counts) || null, this.#replies, signal);
    return this.#acknowledged.find(counts) ?? null;
  }

  [Symbol.dispose](): void {
    for (const cancel of this.#timers) cancel();
    this.#ended.abort();
  }

  async #write(guess: LeaderGuess): Promise<void> {
    const { signal } = this.#ended;
    const sentMs = sharedNowMs();
    const to = guess.ask(sentMs);
    try {
      const term = await this.#commands.commit((command) =>
        this.#cluster.node(to).propose(command, { signal }),
      );
      guess.acknowledged(to);
      this.#acknowledged.push({ sentMs, ackedMs: sharedNowMs(), term });
      this.#replies.emit('news');
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof ElectorateError)) throw error;
      if (error.code === 'unknownCommand') {
        this.#hasHalted = true;
        this.#replies.emit('news');
      }
      // Keep sending to this node: it is still the leader, but is busy or waiting for a heartbeat reply.
      if (error.code === 'leaderUnconfirmed' || error.code === 'mailboxFull') return;
      const { leaderId } = error.details;
      guess.refused(to, typeof leaderId === 'string' ? (leaderId as NodeId) : null);
    }
  }
}

/** Tracks which node a client believes to be the leader. It does no I/O. */
export class LeaderGuess {
  readonly #ids: readonly NodeId[];
  readonly #timeoutMs: number;
  #target: NodeId;
  /**
   * The node that the client left after a timeout. Other nodes may still name it as the leader, and such
   * hints are ignored.
   */
  #unresponsive: NodeId | null = null;
  #waitingSinceMs: number | null = null;

  constructor(ids: readonly NodeId[], first: NodeId, timeoutMs: number) {
    this.#ids = ids;
    this.#target = first;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Returns the node for a write that is sent now. Moves on to the next node if the current one has not
   * replied in time.
   */
  ask(nowMs: number): NodeId {
    if (this.#waitingSinceMs !== null && nowMs - this.#waitingSinceMs > this.#timeoutMs) {
      this.#unresponsive = this.#target;
      this.#goTo(this.#next());
    }
    this.#waitingSinceMs ??= nowMs;
    return this.#target;
  }

  acknowledged(by: NodeId): void {
    if (by === this.#target) this.#waitingSinceMs = null;
    this.#unresponsive = null;
  }

  /**
   * Records that a node rejected a write.
   * @param hint The leader that the node named, if any.
   */
  refused(by: NodeId, hint: NodeId | null): void {
    // Ignore a refusal from a node that is no longer the client's target.
    if (by !== this.#target) return;
    this.#goTo(hint === null || hint === by || hint === this.#unresponsive ? this.#next() : hint);
  }

  #goTo(target: NodeId): void {
    this.#target = target;
    this.#waitingSinceMs = null;
  }

  #next(): NodeId {
    return this.#ids[(this.#ids.indexOf(this.#target) + 1) % this.#ids.length] ?? this.#target;
  }
}
