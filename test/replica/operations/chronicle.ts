/** Collects the writes and job runs that the `child-programs/service.ts` processes report, and finds violations in them. */

interface Run {
  readonly id: string;
  readonly token: number;
  readonly fromMs: number;
  untilMs: number;
}

export class Chronicle {
  readonly #runs: Run[] = [];
  /** The latest job run in the current incarnation of each replica. */
  readonly #latest = new Map<string, Run>();
  #writes: { readonly key: string; readonly value: number; readonly index: number }[] = [];

  hear(id: string, [word, first = '', second, third]: readonly string[]): void {
    if (word === 'ready') this.#latest.delete(id);
    if (word === 'acknowledged')
      this.#writes.push({ key: first, value: Number(second), index: Number(third) });
    if (word !== 'works') return;
    const run = { id, token: Number(first), fromMs: Number(second), untilMs: Number(second) };
    const latest = this.#latest.get(id);
    if (latest?.token === run.token) latest.untilMs = run.untilMs;
    else {
      this.#runs.push(run);
      this.#latest.set(id, run);
    }
  }

  /** Marks the writes so far after this log index as lost, and returns their number. */
  writeOffAfter(lastIndex: number): number {
    const { length } = this.#writes;
    this.#writes = this.#writes.filter(({ index }) => index <= lastIndex);
    return length - this.#writes.length;
  }

  /** Returns one description for each violation. A correct run has none. */
  async faults(readMap: () => Promise<unknown>): Promise<string[]> {
    // Writes acknowledged from now on may be missing from the read.
    const writes = [...this.#writes];
    const map = (await readMap()) as Record<string, number>;
    const faults = writes
      .filter(({ key, value }) => map[key] !== value)
      .map(({ index }) => `entry ${index} is lost`);
    const runs = this.#runs.toSorted((a, b) => a.fromMs - b.fromMs);
    for (const [at, run] of runs.entries()) {
      const before = runs[at - 1];
      if (before === undefined) continue;
      if (run.token <= before.token) faults.push(`token ${run.token} follows token ${before.token}`);
      if (run.fromMs < before.untilMs) faults.push(`${before.id} and ${run.id} ran the job at once`);
    }
    return faults;
  }

  /** A summary for the test log. */
  get summary(): string {
    return `${this.#runs.length} tokens, ${this.#writes.length} writes`;
  }
}
