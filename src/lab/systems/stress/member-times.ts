/** Sums up the CPU time of each member of a group, across its restarts and with its child processes. */
import { timesOfTree, type TreeTimes } from '../../../base/process/process-tree.js';
import { heldInterval } from '../../../base/time/held-timers.js';
import type { Processes } from '../processes.js';

/** Ctrl-C also ends the members, so the time since the last sample may be lost. */
const sampleMs = 500;

const none: TreeTimes = { ranMs: 0, waitedMs: null };

/** Samples from construction until disposal. */
export class MemberTimes implements Disposable {
  readonly #ids: readonly string[];
  readonly #processes: Processes;
  readonly #last = new Map<string, TreeTimes & { readonly pid: number }>();
  readonly #totals = new Map<string, TreeTimes>();
  readonly #stopSampling = heldInterval(sampleMs, () => this.sample());

  constructor(ids: readonly string[], processes: Processes) {
    this.#ids = ids;
    this.#processes = processes;
  }

  /** Returns the times since the previous call, or since the members' start. A member without any is unknown. */
  take(): ReadonlyMap<string, TreeTimes> {
    this.sample();
    const totals = new Map(this.#totals);
    this.#totals.clear();
    return totals;
  }

  /** Call it before killing a member. */
  sample(): void {
    for (const id of this.#ids) {
      const pid = this.#processes.pidOf(id);
      const now = pid === null ? null : timesOfTree(pid);
      if (pid === null || now === null) continue;
      const last = this.#last.get(id);
      const before = last?.pid === pid ? last : none;
      const total = this.#totals.get(id) ?? none;
      // The times of a tree fall when a process leaves it.
      const sum = (name: keyof TreeTimes): number =>
        (total[name] ?? 0) + Math.max(0, (now[name] ?? 0) - (before[name] ?? 0));
      // A process that has just exited has no threads to report a wait.
      const isKnown = now.waitedMs !== null || total.waitedMs !== null;
      this.#totals.set(id, { ranMs: sum('ranMs'), waitedMs: isKnown ? sum('waitedMs') : null });
      this.#last.set(id, { ...now, pid });
    }
  }

  [Symbol.dispose](): void {
    this.#stopSampling();
  }
}
