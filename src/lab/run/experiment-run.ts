/** The callbacks that follow an experiment, or one stage of it. */
import type { AbsolutePaths } from '../../base/options/paths.js';
import type { Cluster } from '../../cluster/cluster.js';
import type { Election } from '../result/format/election.js';
import type { Cell } from '../model/cell.js';
import type { Result } from '../result/format/result.js';

/** Progress callbacks and cancellation for an experiment. The callbacks must not throw. */
export interface ExperimentRun {
  /** Called before each turn. A turn is one batch of measurements of one case; the cases alternate. */
  readonly onTurn?: ((progress: ExperimentProgress) => void) | undefined;
  /**
   * Called after each measured election. Its `timeline` may be filled in only in the final result. `soFar()` builds
   * the partial result, which takes time.
   */
  readonly onElection?:
    | ((election: Election, progress: ExperimentProgress, soFar: () => Result) => void)
    | undefined;
  /** Called repeatedly while a simulation counts false elections. */
  readonly onProgress?: ((progress: ExperimentProgress) => void) | undefined;
  /**
   * Called when a cluster has started in this process, before it is measured. Not called for simulations or
   * contention runs.
   */
  readonly onCluster?: ((cluster: Cluster) => void) | undefined;
  /**
   * Called and awaited after each turn. `soFar()` builds the partial result, which the callback can save in
   * case the experiment fails later.
   */
  readonly onResult?:
    | ((soFar: () => Result, progress: ExperimentProgress) => void | Promise<void>)
    | undefined;
  /**
   * Cancels the experiment. The promise then resolves with the partial result (`complete: false`), and
   * nothing is left running.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The run of an experiment that may be one stage of a larger one. */
export interface StageRun extends ExperimentRun {
  /** The paths that the larger experiment resolved when it began. */
  readonly sharedPaths?: AbsolutePaths | undefined;
}

/** The progress of a running experiment. */
export interface ExperimentProgress {
  /** The case that is being measured. */
  readonly cell: Cell;
  /** The completed fraction of the whole experiment, from 0 to 1. */
  readonly share: number;
}

/**
 * Adapts callbacks for an experiment that is one stage of a larger one, scaling its progress to the range
 * from `fromShare` to `untilShare`.
 * @param whole Converts the result of the stage into a result of the whole experiment.
 */
export function partOf(
  { signal, onTurn, onElection, onProgress, onCluster, onResult }: ExperimentRun,
  fromShare: number,
  untilShare: number,
  whole: (part: Result) => Result,
  sharedPaths?: AbsolutePaths,
): StageRun {
  const scaled = (progress: ExperimentProgress): ExperimentProgress => {
    return { ...progress, share: fromShare + progress.share * (untilShare - fromShare) };
  };
  return {
    signal,
    sharedPaths,
    onCluster,
    onTurn: (progress) => onTurn?.(scaled(progress)),
    onProgress: (progress) => onProgress?.(scaled(progress)),
    onElection: (election, progress, soFar) => onElection?.(election, scaled(progress), () => whole(soFar())),
    onResult: (soFar, progress) => onResult?.(() => whole(soFar()), scaled(progress)),
  };
}
