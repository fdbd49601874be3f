/**
 * The client of a stress test in virtual time. Like `ScheduledClient` with `cluster.propose`, it writes on a schedule,
 * follows the leader, and repeats each write until its deadline.
 */
import type { NodeId } from '../../raft/brands.js';
import type { Outcome } from '../../raft/effects.js';
import { Backoff } from '../../runtime/client/backoff.js';
import type { World } from '../core-simulator/world.js';
import type { ClientLoad } from '../model/cell.js';
import type { Run } from '../result/format/run.js';
import { Waits } from '../watch/outages.js';
import { writeDeadlineMs } from './scheduled-client.js';
import { WriteLatencies } from './write-latencies.js';
import { WriteSchedule } from './write-schedule.js';

/** Writes from construction on. The caller advances the world through `run`, and reports its replies and leaders. */
export class SimulatedWriter {
  readonly #world: World;
  readonly #schedule: WriteSchedule;
  readonly #latencies = new WriteLatencies();
  readonly #waits: Waits;
  /** When each unacknowledged write was due, by its request id, oldest first. */
  readonly #open = new Map<number, number>();
  /** The open writes that the leader does not have, by the time of their retry. */
  readonly #unsent = new Map<number, number[]>();
  /** The delays of each open write that has been refused. */
  readonly #backoffs = new Map<number, Backoff>();
  #leader: NodeId;
  /** The number of writes that have been due. It is also the id of the last one. */
  #count = 0;
  #nextMs: number;
  #retryMs = Infinity;

  constructor(world: World, { count, intervalMs }: ClientLoad, leader: NodeId, seed: number) {
    const schedule = new WriteSchedule(world.nowMs, intervalMs / count, seed);
    this.#world = world;
    this.#schedule = schedule;
    this.#leader = leader;
    this.#nextMs = world.nowMs;
    this.#waits = new Waits(world.nowMs, (atMs) => schedule.dueMs(schedule.countDueBefore(atMs)));
  }

  /** Whether a write is neither acknowledged nor past its deadline. */
  get hasOpenWrites(): boolean {
    return this.#open.size > 0;
  }

  /** Like `World.run`, but also sends the writes. */
  run(forMs: number, until: () => boolean = () => false): boolean {
    const world = this.#world;
    const endMs = world.nowMs + forMs;
    for (;;) {
      const wakeMs = Math.min(this.#nextMs, this.#retryMs);
      // The world cannot take a request while it delivers an event, so a retry interrupts it.
      const isInterrupted = world.run(
        Math.max(0, Math.min(wakeMs, endMs) - world.nowMs),
        () => this.#retryMs < wakeMs || until(),
      );
      if (until()) return true;
      if (isInterrupted) continue;
      this.#expire();
      if (wakeMs > endMs) return false;
      if (wakeMs === this.#retryMs) this.#retry();
      else this.#write();
    }
  }

  /** Sends all open writes to a new leader. */
  elected(leader: NodeId): void {
    this.#leader = leader;
    this.#retryMs = this.#world.nowMs;
    this.#unsent.clear();
    this.#unsent.set(this.#retryMs, [...this.#open.keys()]);
  }

  /** Takes a reply of the world. A write that a former leader has refused waits for the next election. */
  replied(requestId: number, { type }: Outcome, from: NodeId): void {
    const dueMs = this.#open.get(requestId);
    if (dueMs === undefined) return;
    if (type === 'leaderUnconfirmed' && from === this.#leader) this.#postpone(requestId);
    if (type !== 'committed') return;
    const { nowMs } = this.#world;
    this.#close(requestId);
    if (nowMs - dueMs >= writeDeadlineMs) return this.#latencies.fail(writeDeadlineMs, 1);
    this.#latencies.acknowledge(nowMs - dueMs);
    this.#waits.acknowledge(nowMs);
  }

  /** Sends no further writes. The open ones go on. */
  endSchedule(): void {
    if (this.#nextMs !== Infinity) this.#waits.endSchedule(this.#world.nowMs);
    this.#nextMs = Infinity;
  }

  /** Returns the figures of the writes that have been acknowledged or have failed. */
  figures(): NonNullable<Run['clients']> {
    const { waits: _waits, ...outages } = this.#waits.end(this.#world.nowMs);
    return {
      ...this.#latencies.figures(),
      ...outages,
      method: { name: 'scheduled', deadlineMs: writeDeadlineMs },
    };
  }

  #write(): void {
    this.#count += 1;
    this.#open.set(this.#count, this.#nextMs);
    this.#nextMs = this.#schedule.dueMs(this.#count);
    if (!this.#world.propose(this.#leader, null, this.#count)) this.#postpone(this.#count);
  }

  #retry(): void {
    const due = this.#unsent.get(this.#retryMs) ?? [];
    this.#unsent.delete(this.#retryMs);
    this.#retryMs = Infinity;
    for (const retryMs of this.#unsent.keys()) this.#retryMs = Math.min(this.#retryMs, retryMs);
    for (const requestId of due)
      if (this.#open.has(requestId) && !this.#world.propose(this.#leader, null, requestId))
        this.#postpone(requestId);
  }

  /** A leader that is unconfirmed, or whose mailbox is full, gets the write again after the real client's delay. */
  #postpone(requestId: number): void {
    const { nowMs, options } = this.#world;
    const backoff = this.#backoffs.get(requestId) ?? new Backoff(options.core.heartbeatMs);
    this.#backoffs.set(requestId, backoff);
    const retryMs = nowMs + backoff.nextDelayMs(nowMs);
    const due = this.#unsent.get(retryMs) ?? [];
    due.push(requestId);
    this.#unsent.set(retryMs, due);
    this.#retryMs = Math.min(this.#retryMs, retryMs);
  }

  #expire(): void {
    for (const [requestId, dueMs] of this.#open) {
      if (this.#world.nowMs - dueMs < writeDeadlineMs) return;
      this.#close(requestId);
      this.#latencies.fail(writeDeadlineMs, 1);
    }
  }

  #close(requestId: number): void {
    this.#open.delete(requestId);
    this.#backoffs.delete(requestId);
  }
}
