/** The service thread's view of the leader lease. */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import { ElectorateError } from '../../base/errors.js';
import type { Term } from '../../raft/brands.js';
import { offsetsIfAwake, type ClockOffsets, type MachineClocks } from './suspension.js';
import { endReasons, type EndReason, type SharedLease } from './shared-lease.js';

/** The leader lease of one term. A job gets it as a `Mandate`. */
export interface Lease {
  /**
   * The Raft term, which is higher than that of every earlier mandate. Use it as a fencing token: external
   * systems should reject a request with a lower term than one they have seen.
   */
  readonly term: Term;
  /**
   * Aborts when the lease ends, before another replica's job starts. The abort reason is an
   * `ElectorateError` with the code `leadershipLost`.
   */
  readonly signal: AbortSignal;
  /**
   * Checks the clock and returns whether the lease is still valid right now. Call this just before a side
   * effect, because `signal` can fire late on a busy thread.
   */
  isCurrent(): boolean;
}

interface ServiceLeaseDeps {
  /** The event loop of the service thread. */
  readonly loop: EventLoop;
  readonly clocks: MachineClocks;
  readonly lease: SharedLease;
  readonly hostPatienceMs: number;
  /** Tells the supervisor that the service has stopped acting as leader of this term. */
  confirm(term: Term): void;
}

/** The longest system suspend that does not end the leader lease, as a fraction of its length. */
const sleepShare = 0.1;

/** Creates one `Lease` for each term that the replica leads, and aborts it when the leader lease ends. */
export class ServiceLease {
  readonly #deps: ServiceLeaseDeps;
  #cancelLiveness: Cancel = () => {};
  #current: { readonly lease: Lease; readonly end: AbortController; offsets: ClockOffsets } | null = null;
  #cancelCheck: Cancel = () => {};
  /**
   * The latest term that has ended for the service. A delayed `begin` for it may still arrive and must be
   * ignored.
   */
  #endedTerm = 0;

  constructor(deps: ServiceLeaseDeps) {
    this.#deps = deps;
    this.#reportLiveness();
  }

  get current(): Lease | null {
    return this.#current?.lease ?? null;
  }

  /**
   * Starts the leader lease of a term, and creates its `Lease`.
   * @param offsets the clock offsets from before the first message of the term was sent
   */
  begin(term: Term, offsets: ClockOffsets): void {
    if (term <= this.#endedTerm) return;
    const end = new AbortController();
    const lease: Lease = {
      term,
      signal: end.signal,
      isCurrent: () => {
        if (end.signal.aborted) return false;
        this.#check();
        return !end.signal.aborted;
      },
    };
    this.#current = { lease, end, offsets };
    this.#watch();
  }

  end(term: Term, reason: EndReason): void {
    this.#endedTerm = Math.max(this.#endedTerm, term);
    const current = this.#current;
    if (current?.lease.term === term) {
      this.#current = null;
      this.#cancelCheck();
      const why = `This replica is no longer the leader of term ${term}: ${endReasons[reason]}`;
      current.end.abort(new ElectorateError('leadershipLost', why, { details: { term, reason } }));
    }
    this.#deps.confirm(term);
  }

  close(): void {
    if (this.#current !== null) this.end(this.#current.lease.term, 'ended');
    this.#cancelLiveness();
  }

  /** Periodically records in shared memory that the service thread is responsive. */
  #reportLiveness(): void {
    const { hostPatienceMs, loop, lease } = this.#deps;
    const intervalMs = Math.min(1_000, hostPatienceMs / 4);
    lease.recordHostAlive(loop.nowMs() + intervalMs);
    this.#cancelLiveness = loop.after(intervalMs, () => this.#reportLiveness());
  }

  /** Checks the leader lease now, and again before it can expire, until it ends. */
  #watch(): void {
    this.#cancelCheck();
    this.#check();
    if (this.#current === null) return;
    const { loop, lease } = this.#deps;
    const leftMs = lease.untilMsOf(this.#current.lease.term) - loop.nowMs();
    this.#cancelCheck = loop.after(Math.max(0, Math.min(leftMs, lease.lengthMs / 2)), () => this.#watch());
  }

  /** Ends the leader lease if it has expired or the machine was suspended, without waiting for the supervisor. */
  #check(): void {
    if (this.#current === null) return;
    const { term } = this.#current.lease;
    const { clocks, loop, lease } = this.#deps;
    const { lengthMs } = lease;
    const leftMs = lease.untilMsOf(term) - loop.nowMs();
    const offsets = offsetsIfAwake(this.#current.offsets, sleepShare * lengthMs, clocks, () => loop.nowMs());
    if (offsets === null) return this.end(term, 'suspended');
    if (leftMs <= 0) return this.end(term, lease.endReason ?? 'unconfirmed');
    this.#current.offsets = offsets;
  }
}
