/** Finds members that claim to lead at the same time for too long, from the replies to all polls. It does no I/O. */
import type { SystemRun } from '../result/format/run.js';

/** A deposed leader needs time to notice. Two claims are a defect only if they overlap for both of these times. */
const minOverlapMs = 10_000;
const minOverlapTimeouts = 20;

/** A longer time between two replies counts as this, because a member that is paused cannot notice anything. */
const maxGapMs = 1_000;

interface Claim {
  /** When the last poll was sent to which it said yes. */
  untilMs: number;
  /** For each older claim, how long the two have overlapped, and up to when that was counted. */
  readonly overlaps: Map<Claim, { readonly forMs: number; readonly countedMs: number }>;
}

/** A member claims to lead from its first yes until its next no. A missing reply changes nothing. */
export class Claims {
  /** How long two claims must overlap to count. */
  readonly limitMs: number;
  /** The first overlap that reached the limit. */
  severalLeaders: SystemRun['severalLeaders'];
  readonly #claims = new Map<string, Claim>();
  readonly #found = new AbortController();

  constructor(electionTimeoutMs: number) {
    this.limitMs = Math.max(minOverlapMs, minOverlapTimeouts * electionTimeoutMs);
  }

  /** Aborts when `severalLeaders` is set. */
  get found(): AbortSignal {
    return this.#found.signal;
  }

  /** The members whose last reply was yes. */
  get claimants(): string[] {
    return [...this.#claims.keys()];
  }

  deny(id: string): void {
    const claim = this.#claims.get(id);
    this.#claims.delete(id);
    for (const { overlaps } of this.#claims.values()) if (claim !== undefined) overlaps.delete(claim);
  }

  /** Records a yes. The member led at some moment between the two times. */
  claim(id: string, askedMs: number, repliedMs: number): void {
    const own = this.#claims.get(id);
    if (own === undefined) {
      const none = { forMs: 0, countedMs: repliedMs };
      const overlaps = new Map([...this.#claims.values()].map((older) => [older, none]));
      this.#claims.set(id, { untilMs: askedMs, overlaps });
      return;
    }
    own.untilMs = Math.max(own.untilMs, askedMs);
    for (const [newerId, newer] of this.#claims)
      for (const [olderId, older] of this.#claims) {
        const overlap = newer.overlaps.get(older);
        const bothMs = Math.min(newer.untilMs, older.untilMs);
        if (overlap === undefined || bothMs <= overlap.countedMs) continue;
        const forMs = overlap.forMs + Math.min(maxGapMs, bothMs - overlap.countedMs);
        newer.overlaps.set(older, { forMs, countedMs: bothMs });
        if (forMs < this.limitMs) continue;
        this.severalLeaders ??= { members: [olderId, newerId].toSorted(), forMs: Math.round(forMs) };
        this.#found.abort();
      }
  }
}
