/**
 * One benchmark run of a system: starts a group, repeatedly injects a fault into its leader, and removes the
 * group.
 */
import { sharedNowMs } from '../base/time/clock.js';
import { loadPhaseWaits } from '../lab/faults/load-phase.js';
import { pause } from '../lab/faults/waiting.js';
import type { Cell } from '../lab/result/cell.js';
import type { Found, Task } from '../lab/run/cell-log.js';
import { leaderLimitMs, startGroup, stopGroup, timedOut } from './adapter.js';
import { measureFailover, restsOf, undoFault, type FailoverContext } from './failover.js';
import { GroupObserver, inTime } from './group-observer.js';
import { Loopback } from './loopback.js';
import { Processes } from './processes.js';
import type { System } from './system.js';

/**
 * @throws {ElectorateError} `systemFailed` or `trialTimedOut`. Rejects with the abort reason if the task's
 * signal aborts.
 */
export async function takeTurn(system: System, cell: Cell, task: Task): Promise<void> {
  using loopback = new Loopback();
  await using processes = new Processes(system.name, task.signal);
  const group = await startGroup(system, cell, processes, loopback);
  const observer = new GroupObserver(group);
  const limitMs = leaderLimitMs(cell);
  const context = { system, cell, processes, observer, run: task.run, beganMs: sharedNowMs(), limitMs };
  try {
    await runFailovers(context, task, (leader) => measureFailover(context, leader));
  } finally {
    await stopGroup(system, group);
  }
}

/**
 * Measures the task's elections on a running group, each from a settled state.
 * @param measure Injects the fault, and measures the election.
 * @returns The last former leader, whose fault is still in place.
 * @throws {ElectorateError} `trialTimedOut`. Also throws the abort reason of the processes' signal.
 */
export async function runFailovers(
  context: FailoverContext,
  task: Task,
  measure: (leader: string) => Promise<Found>,
): Promise<string> {
  const { system, cell, processes, observer, limitMs } = context;
  const [rests, waits] = [restsOf(cell, task.seed), loadPhaseWaits(cell, task.seed)];
  for (let held = 1; ; held += 1) {
    const [restMs, waitMs] = [rests.next().value, waits.next().value];
    if (waitMs > 0) await pause(waitMs, processes.signal);
    const leader = await inTime(
      processes.signal,
      (limit) => observer.settle(cell.cluster.voters, restMs, limit),
      limitMs,
    );
    if (leader === null) throw timedOut(system.name, cell, 'settle on one leader', observer);
    const found = await measure(leader);
    if (cell.fault === 'transfer' && found.election.winner === null)
      throw timedOut(system.name, cell, 'transfer leadership', observer);
    task.found(found);
    if (held >= task.elections || task.isOver()) return leader;
    await undoFault(context, leader);
  }
}
