/**
 * The rule for a suspension of the command, for every runner in real time: the suspension ends the turn, and nothing
 * that the turn reports afterwards counts. Its time limits have expired, its load has paused and its nodes may have
 * timed out, so the case goes on with a new cluster.
 */
import { ElectorateError } from '../../base/errors.js';
import { heldEventLoop } from '../../base/time/held-timers.js';
import type { Run } from '../result/format/run.js';
import { stuckType, type Trouble } from '../result/format/trouble.js';
import type { Task } from './log/cell-log.js';
import { SuspensionWatch } from './suspension-watch.js';

/**
 * Runs one turn, and returns the lengths of the suspensions that fell into it, in ms.
 * @throws Any error of the turn. After a suspension, only `leftBehind`.
 */
export async function runUntilSuspended(
  task: Task,
  takeTurn: (task: Task) => Promise<void>,
): Promise<number[]> {
  using watch = new SuspensionWatch(heldEventLoop);
  const unlessSuspended =
    <Args extends unknown[]>(report: ((...args: Args) => void) | undefined) =>
    (...args: Args): void =>
      watch.whenDecided(() => {
        if (!watch.signal.aborted) report?.(...args);
      });
  const delivered = (): Promise<void> => new Promise((resolve) => watch.whenDecided(resolve));
  const [outcome] = await Promise.allSettled([
    takeTurn({
      ...task,
      signal: AbortSignal.any([task.signal, watch.signal]),
      cancelled: task.signal,
      found: unlessSuspended(task.found),
      lostLeaders: unlessSuspended(task.lostLeaders),
      dropped: unlessSuspended(task.dropped),
      exited: unlessSuspended(task.exited),
      recordRun: (run) => (mustBeKept(run) ? task.recordRun : unlessSuspended(task.recordRun))(run),
      recordTrouble: (trouble) =>
        (mayFollowPause(trouble) ? unlessSuspended(task.recordTrouble) : task.recordTrouble)(trouble),
      wrote: unlessSuspended(task.wrote),
      giveUp: unlessSuspended(task.giveUp),
      delivered,
    }),
  ]);
  await delivered();
  if (outcome.status === 'rejected') {
    const error: unknown = outcome.reason;
    if (!watch.signal.aborted || (error instanceof ElectorateError && error.code === 'leftBehind'))
      throw error;
  }
  return watch.lengthsMs;
}

/** No pause excuses two leaders in one term, or a load that died, without which the earlier elections may have run. */
function mustBeKept(run: Run): boolean {
  return run.violations > 0 || (run.loads ?? []).some(({ died }) => died !== undefined);
}

/**
 * A pause can make a call look stuck, or end the connection to a host and thereby its nodes. It cannot mislead the
 * final check, which counts running time.
 */
function mayFollowPause(trouble: Trouble): boolean {
  if (trouble.type === 'snapshotFailed' || trouble.type === stuckType) return false;
  return trouble.class === 'trouble' || trouble.class === 'failure';
}
