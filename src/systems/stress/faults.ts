/** Injects the fault of a case into one leader after another, while a group is under load. */
import { ElectorateError } from '../../base/errors.js';
import { keepStopped } from '../../base/process/tree-suspender.js';
import { sharedNowMs } from '../../base/time/clock.js';
import type { Span } from '../../lab/analysis/spans.js';
import { pause } from '../../lab/faults/waiting.js';
import type { Cell } from '../../lab/result/cell.js';
import type { Found, Task } from '../../lab/run/cell-log.js';
import { asNodeId } from '../../raft/brands.js';
import { leaderLimitMs } from '../adapter.js';
import { measureFailover, restsOf, undoFault, type FailoverContext } from '../failover.js';
import { GroupObserver, inTime } from '../group-observer.js';
import type { Processes } from '../processes.js';
import type { System, SystemGroup } from '../system.js';
import { runFailovers } from '../turn.js';
import { pollMs, type LeaderWatch } from './leader-watch.js';
import type { MemberTimes } from './member-times.js';

/** A group that has started, and the run that it belongs to. */
export interface RunningGroup {
  readonly system: System;
  readonly cell: Cell;
  readonly task: Task;
  readonly group: SystemGroup;
  readonly processes: Processes;
  readonly times: MemberTimes;
}

/** The interval of polls and extra writes during a failover. That of `bench` would exhaust a small quota. */
const failoverPollMs = 25;

/**
 * Each fault waits until all members serve again. The last one is completed and undone, even after the end of `during`.
 * @throws The abort reason of the processes' signal.
 */
export async function injectFaults(
  running: RunningGroup,
  watch: LeaderWatch,
  during: Span,
  report: (found: Found) => void,
): Promise<void> {
  const { cell, task, group, processes } = running;
  if (cell.fault === null) return;
  const ids = cell.cluster.voters;
  const waiting = new GroupObserver(group, pollMs);
  const context = contextOf(running, new GroupObserver(group, failoverPollMs), during.fromMs);
  for (const restMs of restsOf(cell, task.seed)) {
    const rested = async (limit: AbortSignal): Promise<string> => {
      await waiting.serving(ids, limit);
      await pause(restMs, limit);
      return await waiting.serving(ids, limit);
    };
    const leader = await inTime(processes.signal, rested, Math.max(1, during.untilMs - sharedNowMs()));
    if (leader === null) return;
    report(await measureUnderLoad(running, context, watch, leader));
    await undoFault(context, leader);
  }
}

/**
 * Runs the trials of `bench`, and undoes the last fault. A group that does not settle ends its case.
 * @throws The abort reason of the processes' signal.
 */
export async function benchmarkUnderLoad(
  running: RunningGroup,
  watch: LeaderWatch,
  fromMs: number,
): Promise<void> {
  const { task, group } = running;
  const context = contextOf(running, new GroupObserver(group), fromMs);
  try {
    const last = await runFailovers(context, task, (id) => measureUnderLoad(running, context, watch, id));
    await undoFault(context, last);
  } catch (error) {
    if (!(error instanceof ElectorateError && error.code === 'trialTimedOut')) throw error;
    task.giveUp(error);
  }
}

function contextOf(
  { system, cell, task, processes }: RunningGroup,
  observer: GroupObserver,
  beganMs: number,
): FailoverContext {
  return { system, cell, processes, observer, run: task.run, beganMs, limitMs: leaderLimitMs(cell) };
}

/** Leaves the fault in place. Neither the count of interruptions nor a load that resumes processes may disturb it. */
async function measureUnderLoad(
  { cell, processes, times }: RunningGroup,
  context: FailoverContext,
  watch: LeaderWatch,
  leader: string,
): Promise<Found> {
  times.sample();
  watch.beginFault(asNodeId(leader));
  const pid = processes.pidOf(leader);
  const hang = cell.fault === 'hang' && pid !== null ? keepStopped(pid) : null;
  const found = await measureFailover(context, leader).finally(() => hang?.[Symbol.dispose]());
  watch.endFault(found.election.winner);
  return found;
}
