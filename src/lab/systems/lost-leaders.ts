/** Counts the leaderships that ended without an injected fault, from the replies to all polls. It does no I/O. */

/** A member's reply to a leadership poll. Times are on the shared clock. */
interface Reply {
  readonly leads: boolean;
  /** The id of the process that replied. */
  readonly pid: number;
  readonly askedMs: number;
  readonly repliedMs: number;
}

/**
 * A leader is lost when it says no, or replies from a new process. A missing reply changes nothing, so the count is a
 * lower bound. Counting begins once all members have replied and one of them leads, because a start may be disorderly.
 */
export class LostLeaders {
  readonly #members: number;
  /** For each member, the first reply that showed its current role and process. */
  readonly #roles = new Map<string, Reply>();
  /** The leaders that have had a fault, and have not said no since. */
  readonly #faulted = new Set<string>();
  #hasStarted = false;
  #count = 0;

  constructor(members: number) {
    this.#members = members;
  }

  /** Call it before a fault is injected, so that the end of this leadership does not count. */
  beginFault(leader: string): void {
    this.#faulted.add(leader);
  }

  /** Records the reply of a running member. */
  record(id: string, reply: Reply): void {
    const former = this.#roles.get(id);
    if (former?.leads === reply.leads && former.pid === reply.pid) return;
    // Polls overlap, so this reply may describe the time before the last change.
    if (former !== undefined && reply.askedMs < former.repliedMs) return;
    if (former?.leads === true && this.#hasStarted && !this.#faulted.has(id)) this.#count += 1;
    if (!reply.leads) this.#faulted.delete(id);
    this.#roles.set(id, reply);
    this.#hasStarted ||=
      this.#roles.size === this.#members &&
      [...this.#roles.values()].filter(({ leads }) => leads).length === 1;
  }

  /** Returns the number of losses since the last call. */
  take(): number {
    const count = this.#count;
    this.#count = 0;
    return count;
  }
}
