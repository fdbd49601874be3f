/** Runs the trials of a benchmark inside the child process of a contention run, for `bench --contention`. */
import { ElectorateError } from '../../../base/errors.js';
import type { InjectedLeaderFault } from '../../analysis/find-elections.js';
import type { Cell } from '../../model/cell.js';
import { runTrials, type MeasuredCluster, type TrialTask } from '../threads/trials.js';

interface LoadedTrials {
  readonly injected: InjectedLeaderFault[];
  /** Why the cluster did not settle, or null if the trials ended in order. */
  readonly unsettled: string | null;
}

/**
 * A cluster that does not settle is a result here, and so is an interruption.
 * @throws The reason of the task's signal.
 */
export async function runLoadedTrials(
  cell: Cell,
  task: TrialTask,
  measured: Required<MeasuredCluster>,
): Promise<LoadedTrials> {
  const { interrupted } = measured.load;
  const injected: InjectedLeaderFault[] = [];
  const found: TrialTask['found'] = (each) => {
    const { fault, leader, atMs } = each.election;
    if (fault !== null && cell.fault !== null && leader !== null)
      injected.push({ fault: cell.fault, leader, atMs: measured.beganMs + atMs });
    task.found(each);
  };
  try {
    await runTrials(cell, { ...task, found }, measured);
  } catch (error) {
    task.signal.throwIfAborted();
    if (error instanceof ElectorateError && error.code === 'trialTimedOut')
      return { injected, unsettled: error.message };
    if (!interrupted.aborted) throw error;
  }
  return { injected, unsettled: null };
}
