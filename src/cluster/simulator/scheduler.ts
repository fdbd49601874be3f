/**
 * The clock and the task queue of one simulated cluster. Each task runs in an immediate of its own, so all promise
 * continuations of a task finish before the next task starts. The order of tasks therefore depends only on the seed.
 */
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Cancel } from '../../base/time/event-loop.js';
import { EventQueue, type Scheduled } from '../../base/time/event-queue.js';
import { streamOf } from '../../base/random-streams.js';
import { realImmediate, realTimeout } from '../../base/time/real-timers.js';
import { drawBetween, type RandomState } from '../../raft/random.js';

/** The virtual thread that a task belongs to. */
export interface Owner {
  /** The tasks of a dead thread are dropped, and those of a blocked one wait until it runs again. */
  state(): 'running' | 'blocked' | 'dead';
  /** Receives what a task throws. */
  fail(error: unknown): void;
}

interface Task extends Scheduled {
  atNs: number;
  readonly owner: Owner;
  readonly isTimer: boolean;
  /** Null once the task is cancelled. */
  run: (() => void) | null;
}

export class Scheduler {
  /** The real event loop serves its timers and I/O after this many tasks. */
  tasksPerIteration = 64;
  readonly #queue = new EventQueue<Task>();
  /** The tasks that go before those of the queue. */
  readonly #urgent: Pick<Task, 'owner' | 'run'>[] = [];
  #isRunningUrgent = false;
  readonly #random: RandomState;
  /** The overdue tasks of each blocked thread. */
  readonly #parked = new Map<Owner, Task[]>();
  readonly #maxPauseMs: number;
  #nowNs = 0;
  /** The number of pending calls. */
  #holds = 0;
  /** The number of {@link freeze} calls. */
  #freezes = 0;
  /** The real work that virtual time waits for. */
  readonly #pauses = new Set<object>();
  #cancelPauseLimit: Cancel | null = null;
  /** Keeps the process alive for pending calls while no immediate does. */
  #keepAlive: MessagePort | null = null;
  /** The number of immediates that have been requested and have not run yet. */
  #turns = 0;

  /** @param maxPauseMs How much real time a {@link pause} may take. */
  constructor(seed: number, maxPauseMs: number) {
    this.#random = streamOf(seed, 'scheduler');
    this.#maxPauseMs = maxPauseMs;
  }

  get nowMs(): number {
    return this.#nowNs / 1e6;
  }

  /** Whether the running task came from {@link scheduleUrgent}. */
  get isRunningUrgent(): boolean {
    return this.#isRunningUrgent;
  }

  /** Draws a duration from a range in ms. */
  draw([minMs, maxMs]: readonly [number, number]): number {
    return drawBetween(this.#random, minMs, maxMs);
  }

  /** Runs a task just after `dueMs`. Tasks with the same time run in the order of the calls. */
  schedule(owner: Owner, dueMs: number, run: () => void, isTimer = false): Cancel {
    // Rounding up is not enough to get past `dueMs`, because the division in `nowMs` rounds too.
    const atNs = Math.max(this.#nowNs, Math.round(dueMs * 1e6) + 1);
    const task: Task = { atNs, order: 0, owner, isTimer, run };
    if (Number.isFinite(atNs)) this.#queue.push(task);
    this.#requestTurns();
    return () => void (task.run = null);
  }

  /**
   * Runs a task before all others, at the current time. The urgent tasks that are waiting share one immediate, so a script
   * continues only when it has received all the events of a step. The owner must be a thread that never blocks.
   */
  scheduleUrgent(owner: Owner, run: () => void): void {
    this.#urgent.push({ owner, run });
    this.#requestTurns();
  }

  /** Runs no task until `work` has settled, however long that takes. */
  async freeze<T>(work: () => Promise<T>): Promise<T> {
    this.#freezes += 1;
    try {
      return await work();
    } finally {
      this.#freezes -= 1;
      this.#requestTurns();
    }
  }

  /** Lets virtual time advance until the returned function is called. */
  hold(): () => void {
    this.#holds += 1;
    this.#requestTurns();
    return () => {
      this.#holds -= 1;
      if (this.#holds > 0) return;
      this.#keepAlive?.close();
      this.#keepAlive = null;
    };
  }

  /**
   * Stops virtual time for real work, until the returned function is called. That function returns false if the work
   * took so long that virtual time went on without it.
   */
  pause(): () => boolean {
    const pause = {};
    this.#pauses.add(pause);
    return () => {
      const isInTime = this.#pauses.delete(pause);
      if (this.#pauses.size === 0) this.#endPauses();
      return isInTime;
    };
  }

  get #mayRun(): boolean {
    return this.#holds > 0 && this.#freezes === 0 && this.#pauses.size === 0;
  }

  #requestTurns(): void {
    if (this.#turns > 0 || this.#holds === 0) return;
    if (this.#mayRun && this.#queue.size + this.#urgent.length > 0) {
      for (; this.#turns < this.tasksPerIteration; this.#turns += 1) void realImmediate().then(this.#turn);
      return;
    }
    // Only something real can end this wait, such as an `AbortSignal.timeout`, which does not keep the process alive.
    (this.#keepAlive ??= new MessageChannel().port1).ref();
    if (this.#pauses.size > 0)
      this.#cancelPauseLimit ??= realTimeout(this.#maxPauseMs, () => this.#endPauses());
  }

  readonly #turn = (): void => {
    try {
      if (!this.#mayRun) return;
      if (this.#urgent.length > 0) this.#runUrgent();
      else this.#runNext();
    } finally {
      this.#isRunningUrgent = false;
      this.#turns -= 1;
      this.#requestTurns();
    }
  };

  #runUrgent(): void {
    this.#isRunningUrgent = true;
    for (const task of this.#urgent.splice(0)) if (task.owner.state() !== 'dead') runTask(task);
    // The overdue tasks of a resumed node go before the script's next call to it.
    this.#unpark();
  }

  #runNext(): void {
    if (this.#parked.size > 0) this.#unpark();
    for (let task; (task = this.#queue.pop()) !== undefined;) {
      const { owner, run } = task;
      const state = owner.state();
      if (run === null || state === 'dead') continue;
      if (state === 'blocked') {
        if (this.#parked.get(owner)?.push(task) === undefined) this.#parked.set(owner, [task]);
        continue;
      }
      this.#nowNs = task.atNs;
      return runTask(task);
    }
  }

  /** Requeues the tasks of threads that run again. As in Node.js, expired timers go before waiting messages. */
  #unpark(): void {
    for (const [owner, tasks] of this.#parked) {
      if (owner.state() === 'blocked') continue;
      this.#parked.delete(owner);
      for (const task of tasks.toSorted((a, b) => Number(b.isTimer) - Number(a.isTimer))) {
        task.atNs = this.#nowNs;
        this.#queue.push(task);
      }
    }
  }

  #endPauses(): void {
    this.#pauses.clear();
    this.#cancelPauseLimit?.();
    this.#cancelPauseLimit = null;
    this.#requestTurns();
  }
}

function runTask({ owner, run }: Pick<Task, 'owner' | 'run'>): void {
  try {
    run?.();
  } catch (error) {
    owner.fail(error);
  }
}
