/** Injects the fault of a case into one leader after another, while a group is under load. */
import { keepStopped } from '../../base/process/tree-suspender.js';
import { sharedNowMs } from '../../base/time/clock.js';
import type { Span } from '../../lab/analysis/spans.js';
import { pause } from '../../lab/faults/waiting.js';
import type { Cell } from '../../lab/result/cell.js';
import type { Found, Task } from '../../lab/run/cell-log.js';
import { asNodeId } from '../../raft/brands.js';
import { leaderLimitMs } from '../adapter.js';
import { measureFailover, restsOf, undoFault } from '../failover.js';
import { GroupObserver, inTime } from '../group-observer.js';
import type { Processes } from '../processes.js';
import type { System, SystemGroup } from '../system.js';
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
  { system, cell, task, group, processes, times }: RunningGroup,
  watch: LeaderWatch,
  during: Span,
  report: (found: Found) => void,
): Promise<void> {
  if (cell.fault === null) return;
  const ids = cell.cluster.voters;
  const [observer, waiting] = [new GroupObserver(group, failoverPollMs), new GroupObserver(group, pollMs)];
  const context = {
    system,
    cell,
    processes,
    observer,
    run: task.run,
    beganMs: during.fromMs,
    limitMs: leaderLimitMs(cell),
  };
  for (const restMs of restsOf(cell, task.seed)) {
    const rested = async (limit: AbortSignal): Promise<string> => {
      await waiting.serving(ids, limit);
      await pause(restMs, limit);
      return await waiting.serving(ids, limit);
    };
    const leader = await inTime(processes.signal, rested, Math.max(1, during.untilMs - sharedNowMs()));
    if (leader === null) return;
    times.sample();
    watch.beginFault(asNodeId(leader));
    const pid = processes.pidOf(leader);
    const hang = cell.fault === 'hang' && pid !== null ? keepStopped(pid) : null;
    const found = await measureFailover(context, leader).finally(() => hang?.[Symbol.dispose]());
    report(found);
    watch.endFault(found.election.winner);
    await undoFault(context, leader);
  }
}
