/**
 * Spreads the runs without a fault of an experiment over the calling thread and the threads of its pool. The runs begin
 * in the order of their cases. Each depends only on its case, so its figures are the same on any thread.
 */
import { sharedNowMs } from '../../../base/time/clock.js';
import { realTimeout } from '../../../base/time/real-timers.js';
import { invariant } from '../../../raft/invariant.js';
import type { Cell } from '../../model/cell.js';
import { withTrouble, type Trouble } from '../../result/format/trouble.js';
import { longRunMs, simulateLongRun, type LongRunFigures } from './simulated-stability.js';
import { startAfterMs, type SimulationPool } from './simulation-pool.js';
import { TroubleWatch } from '../log/trouble-watch.js';

/** What one run has measured. */
interface LongRunOutcome {
  /** Undefined if no leader committed an entry before the loads began. */
  readonly figures: LongRunFigures | undefined;
  readonly trouble: readonly Trouble[];
}

/** A run as it crosses threads. Its arrays have one element each, in shared memory. */
interface LongRunRequest {
  readonly cell: Cell;
  readonly durationMs: number;
  /** Any value but 0 ends the run early. */
  readonly stop: Int32Array;
  /** The completed part of the run, of `wholeProgress`. */
  readonly progress: Int32Array;
}

interface PlannedRun {
  readonly request: LongRunRequest;
  /** Null until a thread has taken the run. */
  outcome: Promise<LongRunOutcome> | null;
  isOver: boolean;
}

/** A new worker thread runs cold code, so it would finish less work than this later than the calling thread. */
const minDelegatedMs = 4 * startAfterMs;
const wholeProgress = 1_000_000;
/** While only worker threads compute, the calling thread reads their progress at this interval. */
const pollMs = 100;

/** The runs without a fault of one experiment. */
export class LongRuns {
  readonly #pool: SimulationPool;
  readonly #runs = new Map<Cell, PlannedRun>();
  /** The runs that no thread has taken. */
  #waiting: PlannedRun[];
  #isComputing = false;
  /** The time that the calling thread has spent on finished runs. */
  #spentMs = 0;
  /** Resumes `outcomeOf` when a run has advanced or ended. */
  #wake: () => void = () => {};

  constructor(cells: readonly Cell[], pool: SimulationPool) {
    this.#pool = pool;
    for (const cell of cells) {
      const durationMs = cell.engine === 'simulation' ? longRunMs(cell) : null;
      if (durationMs === null) continue;
      const request = { cell, durationMs, stop: sharedInteger(), progress: sharedInteger() };
      this.#runs.set(cell, { request, outcome: null, isOver: false });
    }
    this.#waiting = [...this.#runs.values()];
  }

  /** Returns the completed fraction of a case's run, or null if the case has none. */
  shareOf(cell: Cell): number | null {
    const run = this.#runs.get(cell);
    return run === undefined ? null : Atomics.load(run.request.progress, 0) / wholeProgress;
  }

  /**
   * Resolves with the outcome of a case's run. Call it for one case at a time.
   * @param signal Ends the run early. The outcome then covers the time up to that point.
   */
  async outcomeOf(cell: Cell, signal: AbortSignal, onProgress: () => void): Promise<LongRunOutcome> {
    const run = this.#runs.get(cell);
    invariant(run !== undefined, 'the case has a run without a fault');
    this.#waiting = this.#waiting.filter((each) => each !== run);
    const hasBegunAhead = run.outcome !== null;
    const outcome = run.outcome ?? this.#track(run, this.#compute(run.request));
    while (!run.isOver) {
      onProgress();
      if (signal.aborted) Atomics.store(run.request.stop, 0, 1);
      else this.#assign();
      // A run in this thread wakes the loop itself.
      const cancel = hasBegunAhead ? realTimeout(pollMs, () => this.#wake()) : null;
      await new Promise<void>((resolve) => (this.#wake = resolve));
      cancel?.();
    }
    return await outcome;
  }

  /** Ends the runs that began ahead of a case that never ran. */
  async [Symbol.asyncDispose](): Promise<void> {
    const runs = [...this.#runs.values()];
    for (const { request } of runs) Atomics.store(request.stop, 0, 1);
    await Promise.allSettled(runs.flatMap(({ outcome }) => outcome ?? []));
  }

  /** Gives the next runs to the idle threads. */
  #assign(): void {
    while (!this.#isComputing || this.#pool.hasFreeWorker) {
      const run = this.#waiting.shift();
      if (run === undefined) return;
      const { request } = run;
      // If the run or its thread fails, computing it again throws the run's own error with its class and code.
      const outcome = this.#isComputing
        ? this.#pool.occupyWorker<LongRunOutcome>('longRun', request).catch(() => this.#compute(request))
        : this.#compute(request);
      void this.#track(run, outcome);
    }
  }

  #track(run: PlannedRun, outcome: Promise<LongRunOutcome>): Promise<LongRunOutcome> {
    const end = (): void => {
      run.isOver = true;
      this.#wake();
    };
    outcome.then(end, end);
    return (run.outcome = outcome);
  }

  /** Computes a run in the calling thread, and starts the worker threads once the waiting runs are worth it. */
  async #compute(request: LongRunRequest): Promise<LongRunOutcome> {
    const beganMs = sharedNowMs();
    this.#isComputing = true;
    const outcome = computeLongRun(request, (share) => {
      const tookMs = sharedNowMs() - beganMs;
      // The very beginning of a run forecasts nothing.
      const forecastMs = share < 0.001 && tookMs < startAfterMs ? 0 : (tookMs / share) * this.#waiting.length;
      if (this.#spentMs + tookMs >= startAfterMs && forecastMs >= minDelegatedMs) void this.#pool.start();
      this.#wake();
    });
    return await outcome.finally(() => {
      this.#spentMs += sharedNowMs() - beganMs;
      this.#isComputing = false;
    });
  }
}

/** Simulates a run in the current thread. `workers/simulate-batch.ts` exports it as `longRun`. */
export async function computeLongRun(
  { cell, durationMs, stop, progress }: LongRunRequest,
  onProgress?: (share: number) => void,
): Promise<LongRunOutcome> {
  let trouble: readonly Trouble[] = [];
  const isStopped = (): boolean => Atomics.load(stop, 0) !== 0;
  const figures = await simulateLongRun(cell, {
    durationMs,
    seed: cell.cluster.seed,
    watch: new TroubleWatch((added) => void (trouble = withTrouble(trouble, added))),
    isStopped,
    onProgress: (share) => {
      Atomics.store(progress, 0, Math.floor(share * wholeProgress));
      onProgress?.(share);
    },
  });
  if (!isStopped()) Atomics.store(progress, 0, wholeProgress);
  return { figures, trouble };
}

function sharedInteger(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
}
