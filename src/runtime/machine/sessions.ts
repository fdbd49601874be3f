/**
 * Client sessions, which are replicated alongside the state machine and are identical on every node. They
 * cache command results, so that a command that is in the log twice is applied once and returns the same
 * result both times (§6.3).
 */
import type { JsonValue } from '../../base/json-value.js';
import type { Ticket } from '../../raft/log.js';
import { fromCached, release, toCached, type CachedResult } from './cached-result.js';
import type { MachineResult } from './state-machine.js';

interface Session {
  /** The lowest command number whose result is still cached. */
  unanswered: number;
  results: Map<number, CachedResult>;
}

export class Sessions {
  /** The sessions by ID, least recently used first. */
  readonly #sessions = new Map<number, Session>();
  /** The ID of the most recently used session, or 0 if unknown. */
  #lastId = 0;

  /** @param written serialized sessions, as returned by `write` */
  constructor(written: JsonValue = []) {
    const sessions = written as readonly (readonly [number, number, readonly [number, MachineResult][]])[];
    for (const [id, unanswered, results] of sessions)
      this.#sessions.set(id, { unanswered, results: new Map(results) });
  }

  write(): JsonValue {
    return [...this.#sessions].map(([id, { unanswered, results }]) => [
      id,
      unanswered,
      [...results].map(([number, result]) => [number, withoutStack(fromCached(result))]),
    ]);
  }

  /**
   * Opens a session, and evicts the least recently used ones beyond `limit`.
   * @param id the log index of the opening entry. It is never reused, so an expired session cannot look new
   */
  open(id: number, limit: number): void {
    this.#sessions.set(id, { unanswered: 1, results: new Map() });
    this.#lastId = id;
    for (const oldest of this.#sessions.keys()) {
      if (this.#sessions.size <= limit) return;
      this.#sessions.delete(oldest);
    }
  }

  /**
   * Applies a command, or returns its cached result if it has already been applied. If `apply` returns a
   * promise, that promise must not reject, and the caller must await it before the next call.
   */
  applyOnce<R extends MachineResult | Promise<MachineResult>>(
    { session: id, number, unanswered }: Ticket,
    apply: () => R,
  ): R | MachineResult {
    const session = this.#sessions.get(id);
    if (session === undefined) return { expired: true };
    if (id !== this.#lastId) {
      this.#sessions.delete(id);
      this.#sessions.set(id, session);
      this.#lastId = id;
    }
    if (unanswered > session.unanswered) {
      session.unanswered = unanswered;
      // Iterate over the cached results rather than the numbers, which a client may skip. The results are
      // almost in ascending order.
      for (const [answered, cached] of session.results) {
        if (answered >= unanswered) break;
        session.results.delete(answered);
        if (cached instanceof Uint8Array) release(cached);
      }
      // Replace the empty map: a long-lived one leaves its garbage in V8's old generation, which is expensive
      // to collect.
      if (session.results.size === 0) session.results = new Map();
    }
    // The client has stopped waiting for this command. It may have been applied, but its result has been
    // discarded.
    if (number < session.unanswered) return { expired: true };
    const known = session.results.get(number);
    if (known !== undefined) return fromCached(known);
    const result = apply();
    const pending: MachineResult | Promise<MachineResult> = result;
    if (pending instanceof Promise)
      void pending.then((settled) => session.results.set(number, toCached(settled)));
    else session.results.set(number, toCached(pending));
    return result;
  }
}

/** A stack has the paths of one installation, so it must stay out of the state that all nodes share. */
function withoutStack(result: MachineResult): JsonValue {
  if (result === null || typeof result === 'string' || !('error' in result)) return result;
  const { stack: _, ...shared } = result;
  return shared;
}
