/**
 * The leader lease in memory shared by the service thread and the supervisor thread. The service can check it
 * at any moment, even when it is too busy to receive messages.
 */
import type { Term } from '../../raft/brands.js';

/**
 * The fraction of its lease in which a leader's job may act. The rest is a margin for clocks that run faster while they are
 * being corrected.
 */
export const trustedShare = 0.8;

/** The reasons why a leader lease ends, with the text used in the `leadershipLost` error. */
export const endReasons = {
  unconfirmed: 'no quorum renewed the leader lease in time',
  deposed: 'another replica is being elected',
  handedOver: 'leadership was transferred',
  hostSilent: 'the service blocked its event loop for longer than `hostPatienceMs`',
  suspended: 'the machine was suspended or, on systems other than Linux, its clock was set forward',
  ended: 'its Raft node stopped',
} as const;

export type EndReason = keyof typeof endReasons;

/**
 * Five 64-bit cells: the term, the lease expiry, when the service's next sign of life is due, the reason for an early
 * end, and the lease length.
 */
export class SharedLease {
  readonly #cells: BigInt64Array;

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new BigInt64Array(memory);
  }

  static allocate(): SharedArrayBuffer {
    return new SharedArrayBuffer(5 * BigInt64Array.BYTES_PER_ELEMENT);
  }

  /** Grants or extends the lease for a term. Only the supervisor thread calls this. */
  grant(term: Term, untilMs: number, lengthMs: number): void {
    Atomics.store(this.#cells, 4, toMicroseconds(lengthMs));
    if (Number(Atomics.load(this.#cells, 0)) !== term) {
      // Clear the expiry first, so that a reader never sees the new term with the old term's expiry.
      Atomics.store(this.#cells, 1, 0n);
      Atomics.store(this.#cells, 3, 0n);
      Atomics.store(this.#cells, 0, BigInt(term));
    }
    Atomics.store(this.#cells, 1, toMicroseconds(untilMs));
  }

  /** Ends the lease immediately. Only the supervisor thread calls this. */
  end(reason: EndReason): void {
    Atomics.store(this.#cells, 3, BigInt(1 + Object.keys(endReasons).indexOf(reason)));
    Atomics.store(this.#cells, 1, 0n);
  }

  /** The reason why the lease was ended early, or null if it was not. */
  get endReason(): EndReason | null {
    const reasons = Object.keys(endReasons) as EndReason[];
    return reasons[Number(Atomics.load(this.#cells, 3)) - 1] ?? null;
  }

  /** The full length of the lease. Safety margins are fractions of it. */
  get lengthMs(): number {
    return Number(Atomics.load(this.#cells, 4)) / 1_000;
  }

  get untilMs(): number {
    const until = Atomics.load(this.#cells, 1);
    return until === forever ? Number.POSITIVE_INFINITY : Number(until) / 1_000;
  }

  /** Returns the time until which the service may act as leader of this term, or 0 if it may not. */
  untilMsOf(term: Term): number {
    // Read the expiry before the term, so that the expiry is discarded if the term changes in between.
    const { untilMs } = this;
    return Number(Atomics.load(this.#cells, 0)) === term ? untilMs : 0;
  }

  /** Records that the service thread is responsive, and when it will call this again unless it is blocked. */
  recordHostAlive(nextDueMs: number): void {
    Atomics.store(this.#cells, 2, toMicroseconds(nextDueMs));
  }

  /** Returns for how long the service has certainly been blocked. A block can begin up to its next sign of life. */
  hostBlockedMs(nowMs: number): number {
    return nowMs - Number(Atomics.load(this.#cells, 2)) / 1_000;
  }
}

const forever = 2n ** 62n;

function toMicroseconds(ms: number): bigint {
  return ms === Number.POSITIVE_INFINITY ? forever : BigInt(Math.floor(ms * 1_000));
}
