/** Everything that belongs to one node, and is throttled or paused together: its process and its CPU burners. */
import { timesOfThread, treeOf } from '../../../base/process/process-tree.js';
import { TreeSuspender } from '../../../base/process/tree-suspender.js';
import { sharedNowMs } from '../../../base/time/clock.js';
import { heldInterval } from '../../../base/time/held-timers.js';
import type { Watchdog } from '../../../cluster/watchdog.js';
import type { NodeId } from '../../../raft/brands.js';
import { invariant } from '../../../raft/invariant.js';
import type { IdleNeighbours } from '../burners.js';
import { codeOf } from '../cgroup/cgroup-folders.js';
import { failure, holdInCgroup, type HeldGroup } from '../cgroup/hold-in-cgroup.js';
import { ownQuota } from '../../../base/cpu/own-quota.js';
import type { NodePause } from '../pressure.js';
import type { Throttling } from '../../../base/cpu/readings.js';
import { passed } from '../running-load.js';
import type { Cancel } from '../../../base/time/event-loop.js';

/** How often the counters of a limited cgroup are read. A throttled span is recorded up to this much too late. */
const sampleMs = 5;

/** It outlives the node's restarts. Dispose of it after its loads have ended. */
export class NodeContainer implements AsyncDisposable {
  readonly id: NodeId;
  readonly pauses: NodePause[] = [];
  /** The kernel's counters of the node's cgroup since the run began, or null if they are unavailable. */
  throttling: Throttling | null = null;
  /** The CPU time that burners used here until they ended or moved on. */
  burnedMs = 0;
  /** Whether the node has had a quota of its own. */
  wasLimited = false;
  isSuspended = false;
  /** The command's own quota, under which a node runs if it has no cgroup of its own. */
  readonly #inherited = ownQuota();
  /** The counters from which `throttling` counts. */
  #baseline: Throttling | null = null;
  readonly #watchdog: Watchdog;
  readonly #burners = new Set<number>();
  #pid: number | null = null;
  #cgroup: HeldGroup | null = null;
  readonly #suspender = new TreeSuspender(() => [
    ...(this.#pid === null ? [] : [this.#pid]),
    ...this.#burners,
  ]);
  /** When the node last got a process, on the shared clock. */
  #startedMs = 0;

  constructor(id: NodeId, watchdog: Watchdog) {
    this.id = id;
    this.#watchdog = watchdog;
  }

  /** Sets the node's current process, or null while the node is down. */
  setProcess(pid: number | null): void {
    // The end of a hang sends SIGCONT, which must not end a pause.
    if (pid !== null) this.#suspender.suspendAgain(pid);
    if (pid === this.#pid) return;
    this.#pid = pid;
    if (pid === null) return;
    this.#startedMs = sharedNowMs();
    this.#admit(pid);
  }

  /** Gives the node a cgroup of its own, without a quota, unless it has one. */
  async makeCgroup(): Promise<void> {
    if (this.#cgroup !== null) return;
    const pid = this.#pid;
    if (pid === null) throw failure('startFailed', `${this.id} can't be put into a cgroup`, 'it is down');
    const need = { controller: 'cpu', isAbove: false } as const;
    this.#cgroup = await holdInCgroup({ pid, watchdog: this.#watchdog }, need);
    this.#admit(pid);
  }

  /** Makes `throttling` count from now, so that it leaves out the node's start. */
  beginRun(): void {
    this.#baseline = this.#counters();
    this.throttling = null;
  }

  /** Updates `throttling`, and returns the throttled time since the previous call, summed over all CPUs. */
  readThrottling(): number {
    const beforeMs = this.throttling?.throttledMs ?? 0;
    const now = this.#counters();
    const since = (name: keyof Throttling): number => (now?.[name] ?? 0) - (this.#baseline?.[name] ?? 0);
    this.throttling = now && {
      periods: since('periods'),
      throttledPeriods: since('throttledPeriods'),
      throttledMs: since('throttledMs'),
    };
    return (this.throttling?.throttledMs ?? beforeMs) - beforeMs;
  }

  /** Sets a quota of `percent` of one CPU per period, and records when it throttles the node. */
  limit(percent: number, periodMs: number): Cancel {
    invariant(this.#cgroup !== null, 'a node has a cgroup before it is limited');
    const { group } = this.#cgroup;
    group.limit(percent, periodMs);
    this.wasLimited = true;
    const sample = (): void => {
      // The kernel accounts throttling when it ends, and the sum over several CPUs can exceed the period.
      const forMs = Math.min(this.readThrottling(), periodMs);
      if (forMs > 0) this.#record('throttled', sharedNowMs() - forMs);
    };
    const stopSampling = heldInterval(sampleMs, sample);
    return () => {
      stopSampling();
      group.lift();
      sample();
    };
  }

  /**
   * Takes in CPU burners, until the returned function releases them from the node's quota and its pause. They were
   * started outside the cgroup, whose quota would slow that.
   */
  host(burners: IdleNeighbours): Cancel {
    const { pids } = burners;
    // The burners report their own CPU time where the kernel does not.
    const usedMs = (): number => pids.reduce((sum, pid) => sum + cpuTimeMs(pid), burners.cpuMs());
    const beforeMs = usedMs();
    // A suspended burner cannot notice that the command has died.
    const holds = pids.map((pid) => this.#watchdog.holdProcess(pid));
    for (const pid of pids) {
      this.#burners.add(pid);
      this.#admit(pid);
    }
    return () => {
      this.burnedMs += Math.max(0, usedMs() - beforeMs);
      for (const pid of pids) {
        this.#burners.delete(pid);
        this.#suspender.release(pid);
        unlessExited(() => this.#cgroup?.release(pid));
      }
      for (const release of holds) release();
    };
  }

  /** Suspends the node and its burners for `forMs`, or until the signal aborts. A restart does not end that. */
  async suspend(forMs: number, signal: AbortSignal): Promise<void> {
    if (this.isSuspended) return void (await passed(forMs, signal));
    this.isSuspended = true;
    await this.#suspender.suspend();
    const fromMs = sharedNowMs();
    const wasUp = this.#pid !== null;
    await passed(forMs, signal);
    if (wasUp || this.#pid !== null) this.#record('suspended', wasUp ? fromMs : this.#startedMs);
    this.#suspender.resume();
    this.isSuspended = false;
  }

  /** @throws {ElectorateError} `leftBehind` */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cgroup?.[Symbol.asyncDispose]();
  }

  #counters(): Throttling | null {
    try {
      if (this.#cgroup !== null) return this.#cgroup.group.read();
      return this.#inherited?.throttling() ?? { periods: 0, throttledPeriods: 0, throttledMs: 0 };
    } catch {
      // The evidence reports that the counters are missing.
      return null;
    }
  }

  #admit(root: number): void {
    this.#suspender.includeNew();
    if (this.#cgroup === null) return;
    for (const pid of treeOf(root)) unlessExited(() => this.#cgroup?.group.admit(pid));
  }

  #record(cause: NodePause['cause'], fromMs: number): void {
    this.pauses.push({ node: this.id, cause, fromMs, untilMs: sharedNowMs() });
  }
}

function cpuTimeMs(pid: number): number {
  return timesOfThread(pid)?.ranMs ?? 0;
}

/** Moves a process between cgroups. An injected fault may have killed it already. */
function unlessExited(move: () => void): void {
  try {
    move();
  } catch (error) {
    if (codeOf(error) !== 'ESRCH') throw error;
  }
}
