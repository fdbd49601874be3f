/**
 * Runs the service's `lead` callbacks in the terms in which it holds the leader lease, and waits for them and
 * for the bodies of its loops before a leadership transfer.
 */
import { inspect, isDeepStrictEqual } from 'node:util';
import { isError } from '../base/errors.js';
import { onAbort, timeLimit } from '../base/pending-calls.js';
import { realImmediate } from '../base/time/real-timers.js';
import type { ServiceLease, Lease } from '../runtime/lease/service-lease.js';
import type { Term } from '../raft/brands.js';
import type { Service } from '../raft/inputs.js';
import type { WorkStatus } from '../runtime/supervision/events.js';
import { briefText } from '../base/text/plain-text.js';
import { describeCancellation, isCancellation, isCausedBySignal } from './cancellation.js';
import { noWork, unwillingReasons } from './health/work-status.js';
import type { Mandate } from './mandate.js';

/**
 * The callback of `Replica.lead`. It is called once per term of leadership, and should end when
 * `mandate.signal` aborts.
 */
export type Work<M = unknown> = (mandate: Mandate<M>) => unknown;

/** One call of `lead` or `leadership`, until it is disposed of. */
interface Loop extends Disposable {
  /** The mandate that the caller holds, or null while it waits for the next. */
  mandate: Lease | null;
  /** False if the caller uses `next()` directly, and so never says when it has finished with a mandate. */
  readonly hasBody: boolean;
}

export class LeaderWork {
  readonly #lease: ServiceLease;
  readonly #waiting = new Set<() => void>();
  /** The number of graceful shutdowns and transfers in progress. */
  #ends = 0;
  #closed = false;

  readonly #loops = new Set<Loop>();
  /** The number of callbacks that threw while other loops went on, and that the service has not started again. */
  #failed = 0;
  readonly #reportWill: (will: Service['will']) => void;
  #will: Service['will'] = 'unwilling';

  #wasCalled = false;
  #failures = 0;
  #lastError: string | null = null;
  #ignored: WorkStatus['ignored'];
  readonly #reportIgnored: (term: Term, reason: string) => void;
  readonly #reportStatus: (status: WorkStatus) => Promise<void>;
  #reported = noWork;
  #isReporting = false;

  /** @param reportStatus Resolves when the status has been delivered. It must not reject. */
  constructor(
    lease: ServiceLease,
    reportWill: (will: Service['will']) => void,
    reportStatus: (status: WorkStatus) => Promise<void>,
    reportIgnored: (term: Term, reason: string) => void,
  ) {
    this.#lease = lease;
    this.#reportWill = reportWill;
    this.#reportStatus = reportStatus;
    this.#reportIgnored = reportIgnored;
  }

  get status(): WorkStatus {
    const state = this.#state();
    return {
      state,
      isRunning: this.#isRunning(),
      unwilling: this.#currentWill() === 'willing' ? null : unwillingReasons[state],
      failures: this.#failures,
      lastError: this.#lastError,
      ...(this.#ignored === undefined ? {} : { ignored: { ...this.#ignored } }),
    };
  }

  /** Whether a callback or the body of a loop is running, in its term or after it. */
  get hasJob(): boolean {
    return this.#jobs().length > 0;
  }

  /** Whether a callback or the body of a loop still runs after its term. */
  get isOverdue(): boolean {
    return this.#jobs().some(({ signal }) => signal.aborted);
  }

  /** Makes the replica willing to lead while the returned loop waits for a mandate or holds a valid one. */
  openLoop(hasBody: boolean): Loop {
    const loop: Loop = {
      mandate: null,
      hasBody,
      [Symbol.dispose]: () => {
        this.#loops.delete(loop);
        this.notify();
      },
    };
    this.#failed = this.#loops.size === 0 ? 0 : Math.max(0, this.#failed - 1);
    this.#loops.add(loop);
    this.#wasCalled = true;
    this.#updateWill();
    this.notify();
    return loop;
  }

  /** Waits for a mandate with a term above `term`. Resolves with null if the replica stops first. */
  async after(term: number, signal: AbortSignal | undefined): Promise<Lease | null> {
    return await this.#until(() => {
      if (this.#closed) return null;
      const { current } = this.#lease;
      return current !== null && current.term > term && this.#ends === 0 && current.isCurrent()
        ? current
        : undefined;
    }, signal);
  }

  /** Runs a callback. Resolves when it returns, or throws because its signal aborted. */
  async work(mandate: Mandate, work: Work): Promise<void> {
    try {
      await work(mandate);
    } catch (error) {
      if (mandate.signal.aborted && isCancellation(error, mandate.signal.reason))
        return this.#ignore(error, mandate);
      // Yield to the event loop. A service that calls `lead` again at once would otherwise starve timers, and
      // never learn that its term is over.
      await realImmediate();
      this.#failed += 1;
      this.#failures += 1;
      this.#lastError = briefText(
        isError(error) ? String(error.message || error.name) : inspect(error, { depth: 0 }),
      );
      throw error;
    }
  }

  /**
   * Calls `next` when the running jobs have ended, or after `timeoutMs`. No new job starts until `next` has settled.
   */
  async end<T>(timeoutMs: number, next: () => Promise<T>): Promise<T> {
    this.#ends += 1;
    this.#updateWill();
    this.notify();
    try {
      const areDone = (): true | undefined => (this.#jobs().length === 0 ? true : undefined);
      await this.#until(areDone, timeLimit(timeoutMs)).catch(() => {});
      return await next();
    } finally {
      this.#ends -= 1;
      this.notify();
    }
  }

  /** Wakes all waiters. Call it after every change of state. */
  notify(): void {
    for (const wake of this.#waiting) wake();
    // Deferred, so that a callback that ends promptly, or a `lead` that is called again at once, does not
    // make the node unwilling to lead.
    void realImmediate().then(() => {
      this.#updateWill();
      return this.#updateStatus();
    });
  }

  close(): void {
    this.#closed = true;
    this.#lease.close();
    this.notify();
  }

  /** Reports an error that looks like a cancellation, unless the signal has caused it. */
  #ignore(error: unknown, { term, signal }: Mandate): void {
    if (isCausedBySignal(error, signal.reason)) return;
    const lastError = briefText(describeCancellation(error));
    this.#ignored = { count: (this.#ignored?.count ?? 0) + 1, lastError };
    this.#reportIgnored(term, lastError);
  }

  #state(): WorkStatus['state'] {
    if (!this.#wasCalled) return 'none';
    if (this.#ends > 0) return 'stopping';
    if (this.#failed > 0) return 'failed';
    if (this.isOverdue) return 'overdue';
    if (this.#currentWill() === 'unwilling') return 'ended';
    if (this.#isRunning()) return 'running';
    return this.#lease.current === null ? 'waiting' : 'returned';
  }

  /** Returns the mandate of each callback or loop body that is running. */
  #jobs(): Lease[] {
    return [...this.#loops].flatMap(({ mandate, hasBody }) => (hasBody && mandate !== null ? mandate : []));
  }

  #isRunning(): boolean {
    return [...this.#loops].some(({ mandate }) => mandate?.signal.aborted === false);
  }

  #currentWill(): Service['will'] {
    if (this.#ends > 0) return 'shuttingDown';
    const isWanted = [...this.#loops].some(({ mandate }) => !mandate?.signal.aborted);
    return isWanted && this.#failed === 0 && !this.isOverdue ? 'willing' : 'unwilling';
  }

  /** Sends one status at a time, so that a job that fails in a tight loop cannot flood the supervisor. */
  async #updateStatus(): Promise<void> {
    const { status } = this;
    if (this.#isReporting || this.#closed || isDeepStrictEqual(status, this.#reported)) return;
    this.#reported = status;
    this.#isReporting = true;
    await this.#reportStatus(status);
    this.#isReporting = false;
    this.notify();
  }

  #updateWill(): void {
    const will = this.#currentWill();
    if (will === this.#will || this.#closed) return;
    this.#will = will;
    this.#reportWill(will);
  }

  /** Calls `find` after every change of state until it returns a value. */
  async #until<T>(find: () => T | undefined, signal: AbortSignal | undefined): Promise<T> {
    for (;;) {
      signal?.throwIfAborted();
      const found = find();
      if (found !== undefined) return found;
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          this.#waiting.delete(wake);
          forget();
          resolve();
        };
        this.#waiting.add(wake);
        const forget = onAbort(signal, wake);
      });
    }
  }
}
