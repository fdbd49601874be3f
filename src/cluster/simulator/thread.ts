/** A thread in virtual time: the `Platform` of the code that runs on it, and its parent's handle to it. */
import { EventEmitter } from 'node:events';
import type { MessageChannel, MessagePort, WorkerOptions } from 'node:worker_threads';
import type { Cancel } from '../../base/time/event-loop.js';
import type { Platform, Thread, ThreadEntry } from '../../base/platform.js';
import { invariant } from '../../raft/invariant.js';
import { copyOf, transfer, VirtualPort, type PortHolder } from './port.js';
import type { Owner, Scheduler } from './scheduler.js';

/** The main function of each kind of thread. The thread exits when it settles. */
export type Mains = Readonly<
  Record<ThreadEntry, (workerData: never, thread: VirtualThread) => Promise<void>>
>;

/** The ranges from which the scheduler draws delays, in ms. They vary the order of concurrent deliveries. */
const wakeMs = [0.05, 0.25] as const;
const startMs = [1, 2] as const;
const exitMs = [0.5, 1] as const;
/** Code that polls the clock with `soon` needs it to advance. */
const iterationMs = 0.05;
/** The wall clock starts at a fixed date, so that the `at` of events repeats too. */
const epochMs = Date.UTC(2000, 0, 1);

export class VirtualThread extends EventEmitter implements Platform, Thread, Owner, PortHolder {
  readonly ports: Set<VirtualPort> = new Set();
  /** While this returns true, the thread runs no task. */
  isHung: () => boolean = () => false;
  defer?: (send: () => void) => boolean;
  readonly #scheduler: Scheduler;
  readonly #mains: Mains;
  /** Null for the caller's thread. */
  readonly #parent: VirtualThread | null;
  readonly #children = new Set<VirtualThread>();
  /** Null for the caller's thread. */
  #entry: ThreadEntry | null = null;
  /** The end of the latest {@link block}. */
  #busyUntilMs = 0;
  /** Set when the thread ends. Resolves when its parent has seen that. */
  #exited: Promise<void> | null = null;

  constructor(scheduler: Scheduler, mains: Mains, parent: VirtualThread | null = null) {
    super();
    this.#scheduler = scheduler;
    this.#mains = mains;
    this.#parent = parent;
  }

  nowMs(): number {
    return Math.max(this.#scheduler.nowMs, this.#busyUntilMs);
  }

  wallClockMs(): number {
    return epochMs + this.nowMs();
  }

  at(dueMs: number, run: () => void): Cancel {
    return this.#scheduler.schedule(this, dueMs, run, true);
  }

  after(delayMs: number, run: () => void): Cancel {
    return this.at(this.nowMs() + Math.max(1, delayMs), run);
  }

  /** A stall of the real process takes no virtual time. */
  afterRunning(delayMs: number, run: () => void): Cancel {
    return this.after(delayMs, run);
  }

  soon(run: () => void): Cancel {
    return this.#scheduler.schedule(this, this.nowMs() + iterationMs, run);
  }

  wake(run: () => void): void {
    this.#scheduler.schedule(this, this.#scheduler.nowMs + this.#scheduler.draw(wakeMs), run);
  }

  next(run: () => void): void {
    this.#scheduler.schedule(this, this.nowMs(), run);
  }

  /** The script and the supervisor go before all nodes, so that a reaction to an event precedes the next step. */
  instantly(run: () => void): void {
    if (this.#entry === null || this.#entry === 'supervisor') this.#scheduler.scheduleUrgent(this, run);
    else this.#scheduler.schedule(this, -Infinity, run);
  }

  isServingScript(): boolean {
    return this.#entry === 'supervisor' && this.#scheduler.isRunningUrgent;
  }

  /** Moves this thread's clock ahead, as if it had computed until then. The other threads go on meanwhile. */
  block(untilMs: number): void {
    this.#busyUntilMs = untilMs;
    // A blocked thread cannot wake itself, and the other threads may have nothing to do at that time.
    this.#scheduler.schedule(nobody, untilMs, () => {});
  }

  osThreadId(): null {
    return null;
  }

  /** The count is fixed, because it decides how many nodes start at once. */
  cpus(): number {
    return 8;
  }

  createChannel(purpose?: 'script'): MessageChannel {
    return VirtualPort.pair(this, purpose === 'script') as unknown as MessageChannel;
  }

  receive(port: MessagePort): { readonly message: unknown } | undefined {
    return (port as unknown as VirtualPort).receive();
  }

  startThread(entry: ThreadEntry | URL, { workerData, transferList = [] }: WorkerOptions): Thread {
    invariant(typeof entry === 'string', 'the simulation cannot load an entry point');
    const child = new VirtualThread(this.#scheduler, this.#mains, this);
    child.#entry = entry;
    this.#children.add(child);
    transfer(transferList, child);
    const data = copyOf(workerData) as never;
    child.at(this.nowMs() + this.#scheduler.draw(startMs), () => {
      this.#mains[entry](data, child).then(
        () => child.#exit(0),
        (error: unknown) => child.fail(error),
      );
    });
    return child;
  }

  state(): 'running' | 'blocked' | 'dead' {
    if (this.#exited !== null) return 'dead';
    return this.#busyUntilMs > this.#scheduler.nowMs || this.isHung() ? 'blocked' : 'running';
  }

  /** Ends the thread as an uncaught exception does. */
  fail(error: unknown): void {
    if (this.#parent === null) throw error;
    void this.#exit(1, () => this.emit('error', error));
  }

  terminate(): Promise<void> {
    return this.#exit(1);
  }

  /** Only a pending call keeps the process alive, so a subscription gets a warning where a real thread would run on. */
  ref(): void {
    if (referenced.size === 0) process.once('beforeExit', warnOfStandstill);
    referenced.add(this);
  }

  unref(): void {
    if (referenced.delete(this) && referenced.size === 0) process.off('beforeExit', warnOfStandstill);
  }

  #exit(code: number, report?: () => void): Promise<void> {
    const parent = this.#parent;
    invariant(parent !== null, "the caller's thread does not exit");
    if (this.#exited !== null) return this.#exited;
    this.#exited = new Promise((resolve) => {
      this.#scheduler.schedule(parent, this.#scheduler.nowMs + this.#scheduler.draw(exitMs), () => {
        report?.();
        this.emit('exit', code);
        resolve();
      });
    });
    parent.#children.delete(this);
    for (const child of this.#children) void child.terminate();
    for (const port of this.ports) port.discard();
    return this.#exited;
  }
}

const nobody: Owner = { state: () => 'running', fail: () => {} };

const referenced = new Set<VirtualThread>();

function warnOfStandstill(): void {
  process.emitWarning(
    'The process is exiting while a simulated cluster has a subscription or unfinished work. Virtual time ' +
      'advances only while a call is pending: await `cluster.waitFor()` or `cluster.sleep()`, and end with `cluster.stop()`',
    'ElectorateWarning',
  );
}
