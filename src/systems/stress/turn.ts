/** One run of a system under contention: starts a group under its limits, has it observed under the load, and removes it. */
import { ElectorateError } from '../../base/errors.js';
import { sharedNowMs } from '../../base/time/clock.js';
import { Watchdog } from '../../cluster/watchdog.js';
import { ExternalLoads } from '../../contention/containers/external-loads.js';
import { readContention } from '../../contention/contentions.js';
import { endAll, type RunningLoad } from '../../contention/running-load.js';
import { isLoadedBench, type Cell } from '../../lab/result/cell.js';
import { toMicrosecond } from '../../lab/result/election.js';
import type { Task } from '../../lab/run/cell-log.js';
import { skipsRun } from '../../lab/run/contended.js';
import { asNodeId, type NodeId } from '../../raft/brands.js';
import { leaderLimitMs, startGroup, stopGroup, timedOut } from '../adapter.js';
import { GroupObserver, inTime } from '../group-observer.js';
import { Loopback } from '../loopback.js';
import { Processes } from '../processes.js';
import type { System, SystemGroup } from '../system.js';
import { MemberTimes } from './member-times.js';
import { observe, unstarted, type Observation } from './observe.js';
import { runOf } from './run-figures.js';

/** The pause between two attempts to reach a member that is starting. */
const startPollMs = 100;

/**
 * If the signal aborts after the load has begun, the run ends early and is recorded with its real duration.
 * @throws {ElectorateError} `systemFailed` if a process exits, `trialTimedOut` if a group without a quota does not start,
 * `startFailed` or `leftBehind`. Also throws the signal's reason.
 */
export async function stressTurn(system: System, cell: Cell, task: Task): Promise<void> {
  const contention = readContention(cell.contention ?? 'none');
  if (await skipsRun(contention, task)) return;
  const ids = cell.cluster.voters;
  await using watchdog = await Watchdog.start();
  await using loads = new ExternalLoads(contention.generators, watchdog, task.seed);
  const { containers } = loads;
  const neighbours: RunningLoad[] = [];
  const broken = new AbortController();
  using loopback = new Loopback();
  await using processes = new Processes(
    system.name,
    AbortSignal.any([task.signal, broken.signal]),
    async (name, pid) => {
      const member = ids.find((id) => id === name);
      if (member !== undefined) await containers.admit(member, pid);
    },
  );
  using times = new MemberTimes(ids, processes);
  const moveLoad = (leader: NodeId): Promise<void> =>
    containers
      .update({ leader, pids: new Map(ids.map((id) => [id, processes.pidOf(id)])) })
      .catch((error: unknown) => broken.abort(error));
  const beginLoad = async (leader: NodeId): Promise<void> => {
    for (const generator of contention.generators)
      if ('beginOutside' in generator) neighbours.push(await generator.beginOutside(processes.folder));
    await moveLoad(leader);
    loads.begin();
  };

  let group: SystemGroup | undefined;
  try {
    await loads.hold(await processes.parentPid());
    await containers.prepare(ids.length);
    const spawnedMs = sharedNowMs();
    group = await startGroup(system, cell, processes, loopback);
    const observer = new GroupObserver(group, startPollMs);
    const leader = await inTime(
      processes.signal,
      (limit) => observer.serving(ids, limit),
      leaderLimitMs(cell),
    );
    const startMs = leader === null ? null : toMicrosecond(sharedNowMs() - spawnedMs);
    let seen: Observation;
    if (leader !== null)
      seen = await observe(
        { system, cell, task, group, processes, times, beginLoad, moveLoad },
        asNodeId(leader),
      );
    else if (containers.limited.length > 0)
      seen = unstarted(spawnedMs, times, timedOut('it', cell, 'start', observer).message);
    else throw timedOut(system.name, cell, 'settle on one leader', observer);
    await endAll(neighbours.splice(0));
    const evidence = await loads.end();
    for (const found of seen.failovers) task.found(found);
    task.ran(runOf(seen, { cell, run: task.run, startMs, contention, evidence, containers }));
    // A benchmark would otherwise try to get its elections for ever.
    if (isLoadedBench(cell) && seen.stoppedServing !== null)
      task.giveUp(
        new ElectorateError('trialTimedOut', `${system.name} stopped serving: ${seen.stoppedServing}`),
      );
  } finally {
    // A suspended process cannot exit.
    await Promise.allSettled([endAll(neighbours), loads.end()]);
    if (group !== undefined) await stopGroup(system, group);
  }
  task.signal.throwIfAborted();
}
