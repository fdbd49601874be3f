/** The record of one run under contention. */
import type { Summary } from './statistics.js';

/** One run under contention. Each run has its own cluster in its own process. */
export interface Run {
  /** The number of the run, starting at 1. */
  readonly run: number;
  /**
   * Why the run has no measurements: `skipped` if this machine cannot apply the contention, `failed` if the
   * process failed. Null if it was measured.
   */
  readonly missing: { readonly type: 'skipped' | 'failed'; readonly reason: string } | null;
  /** The measured duration of the run, in ms. */
  readonly durationMs: number;
  /** Whether every part of the requested contention measurably took effect. */
  readonly exerted: boolean;
  /** A description of the measurements on which `exerted` is based. */
  readonly evidence: string;
  /** When the contention ended, in ms since the run began. Later elections measure recovery. */
  readonly relievedMs: number;
  /** The total time in which no leader was followed by a quorum, in ms. */
  readonly withoutLeaderMs: number;
  /** The number of heartbeat gaps that reached 80% of the election timeout. */
  readonly nearMisses: number;
  /** The number of safety violations, such as two leaders in one term. It must be 0. */
  readonly violations: number;
  /** Availability as seen by open-loop clients. Null without clients. */
  readonly clients: {
    /** The number of writes sent. */
    readonly sent: number;
    /** The number of writes acknowledged. */
    readonly acknowledged: number;
    /**
     * The number of periods longer than 150 ms in which writes were due but none was acknowledged. Results
     * without `longestWaitMs` count the periods longer than the election timeout.
     */
    readonly outages: number;
    /** The total duration of the outages, in ms. */
    readonly outageMs: number;
    /** The duration of the longest outage, in ms. */
    readonly longestOutageMs: number;
    /**
     * The longest time for which writes were due and none was acknowledged, in ms, however short. Absent in
     * results of earlier releases.
     */
    readonly longestWaitMs?: number | undefined;
  } | null;
  /**
   * The gaps between two messages from the leader at a follower, as fractions of the current election
   * timeout. Null if there were none.
   */
  readonly heartbeatGaps: Summary | null;
  /** The cluster's election timeout over time. It has one entry unless the timeout is adaptive. */
  readonly timeouts: readonly { readonly atMs: number; readonly electionTimeoutMs: number }[];
  /** The durations of the 1000 longest stalls of node threads, in ms, longest first. */
  readonly stallsMs: readonly number[];
  /** The longest stall and the thread that had it, or null if there was none. */
  readonly longestStall: { readonly thread: string; readonly ms: number } | null;
}
