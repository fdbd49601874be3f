/**
 * The measurements that show whether a contention took effect, from the operating system and from the nodes.
 */

/** The scheduler times of one thread of the cluster's process during a measurement, in ms. */
export interface ThreadPressure {
  /** The name of the thread: `n1`, …, `supervisor` or `main`. */
  readonly thread: string;
  /** The time spent running on a CPU. */
  readonly ranMs: number;
  /** The time spent runnable but waiting for a CPU (the run-queue delay in `schedstat`). */
  readonly waitedMs: number;
}

/**
 * Steal time is read only once per this many samples, because its resolution is 10 ms and `/proc/stat` is
 * long.
 */
export const samplesPerSteal = 5;

/** The changes since the previous sample. */
export interface PressureSample {
  /** The time of the sample, on the monotonic clock that all processes of the machine share. */
  readonly atMs: number;
  /**
   * The times of the named threads. The kernel accounts a wait only when it ends, so a wait can appear in a
   * later sample and exceed the sampling interval.
   */
  readonly threads: readonly ThreadPressure[];
  /** The longest run-queue wait of any unnamed thread, such as the one that writes a node's log. */
  readonly othersWaitedMs: number;
  /**
   * The time for which a CPU quota throttled the process, summed over all CPUs. The kernel reports it when
   * the throttling ends. Null if unavailable.
   */
  readonly throttledMs: number | null;
  /**
   * How long the whole process was paused: the sampler was late, although no watched thread ran or waited for
   * a CPU. The value includes the normal sampling interval. It is 0 if there was no pause.
   */
  readonly stillMs: number;
  /**
   * The hypervisor's steal time over the last {@link samplesPerSteal} samples, summed over all CPUs, in steps
   * of 10 ms. It is 0 in the samples between, and null if unavailable.
   */
  readonly stealMs: number | null;
}

/** A span in which a load kept the process of one node from running, on the shared clock. */
export interface NodePause {
  readonly node: string;
  readonly cause: 'throttled' | 'suspended';
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The totals of one measurement. */
export interface Pressure {
  readonly durationMs: number;
  /** Null if the operating system does not report thread times. */
  readonly threads: readonly ThreadPressure[] | null;
  /** Whether a node may run on a CPU that the loads may not use, as when an adapter pins its members. */
  readonly hasOtherCpus?: boolean | undefined;
  /** For each node, the injected event loop blocking and memory allocation. */
  readonly burdened: readonly {
    readonly node: string;
    readonly blockedMs: number;
    readonly allocatedMb: number;
    /** How long the node was down or hung. */
    readonly downMs?: number;
  }[];
  /** The peak fill of any mailbox queue as a fraction of its capacity, and the number of dropped messages. */
  readonly mailbox: { readonly fullest: number; readonly dropped: number };
  /** The number of flushed disk writes, and their durations. */
  readonly writesMs: { readonly count: number; readonly p50: number; readonly max: number };
}
