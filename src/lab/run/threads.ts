/**
 * Measures elections on real clusters: either injects a fault into a stable leader, or times the first
 * election of a new cluster.
 */
import { cpus } from 'node:os';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { sharedNowMs } from '../../base/time/clock.js';
import type { NodeStatus } from '../../actor/node-ports.js';
import { timerSlackMs } from '../../base/time/timer-resolution.js';
import { startWith, type Cluster } from '../../cluster/cluster.js';
import type { StartOptions } from '../../cluster/start.js';
import type { Leader } from '../../supervision/leader-view.js';
import type { ClusterStatus } from '../../cluster/supervisor-api.js';
import { deriveSeed } from '../../supervision/seeds.js';
import { StallMonitor } from '../../contention/stall-monitor.js';
import {
  resolveClusterOptions,
  type ClusterOptions,
  type ResolvedClusterOptions,
} from '../../options/cluster-options.js';
import { asTerm } from '../../raft/brands.js';
import { invariant } from '../../raft/invariant.js';
import { createRandom, drawBetween, type RandomState } from '../../raft/random.js';
import { analyse, type ElectionAnalysis, type LeaderLoss, type Measured } from '../analysis/analyse.js';
import { Clients } from '../faults/clients.js';
import { beyondSlack, toMicrosecond } from '../result/election.js';
import type { Task } from './cell-log.js';
import { faults, defaultFault } from '../faults/faults.js';
import { findElections, withTimeline } from '../analysis/find-elections.js';
import { nextHeartbeatPhase, waitForHeartbeatPhase } from '../faults/heartbeat-phase.js';
import { divergeLogs } from '../faults/diverge-logs.js';
import { Recorder } from '../analysis/recorder.js';
import type { Cell } from '../result/cell.js';
import { InjectedSettings } from '../faults/injected-settings.js';
import { heartbeatsToLearnLinks } from '../faults/network.js';
import { nextDataDir } from './data-folders.js';
import { settleCase, statusOf, type Settled } from '../faults/settle.js';
import { timelineOf } from '../analysis/timeline.js';
import { electionLimitMs, pause, within } from '../faults/waiting.js';
import type { WatchedRun } from '../analysis/watched-run.js';

/**
 * Measures the task's elections on one cluster or, for the fault `start`, on a new cluster each.
 * @throws The signal's reason.
 */
export async function measureElections(cell: Cell, task: Task): Promise<void> {
  await using monitor = await StallMonitor.start();
  if (faults[cell.fault ?? defaultFault].keepsThread) task.restarts?.(mayReuseThreads(cell.cluster));
  if (faults[cell.fault ?? defaultFault].inject === null) {
    for (let at = 0; at < task.elections && (at === 0 || !task.isOver()); at += 1) {
      const seed = deriveSeed(task.seed, at + 1, 0);
      await measureStart(cell, { ...task, run: task.run + at, seed }, monitor);
    }
    return;
  }
  const beganMs = sharedNowMs();
  /** Each recorder covers the time from one steady state to the next. */
  let recorder = new Recorder();
  await using cluster = await startMeasured(
    optionsToStart(cell.cluster, task.seed),
    {
      signal: task.signal,
      onEvent: (event) => recorder.see(event),
    },
    mayReuseThreads(cell.cluster),
  );
  using settings = new InjectedSettings(cluster);
  task.began(cluster);
  const random = createRandom(task.seed);
  const context = { cluster, settings, monitor, beganMs, random };
  let heartbeatPhase = drawBetween(random, 0, 1);
  await settings.addCase(cell);
  // The leader was elected before the links were slowed, and has yet to learn their new delay.
  if (cell.linkDelay !== null)
    await pause(heartbeatsToLearnLinks(cell) * cell.cluster.heartbeatMs, task.signal);
  let settled = await settleCase(cluster, cell, task.signal);
  reportFalseElections(recorder, task, context, null);
  for (let found = 0; found < task.elections && (found === 0 || !task.isOver());) {
    recorder = new Recorder();
    const wasInjected = await loseLeader(cell, task, { ...context, recorder, heartbeatPhase }, settled);
    heartbeatPhase = nextHeartbeatPhase(heartbeatPhase);
    // If the leader had just been replaced, the fault caused no election and is repeated.
    if (wasInjected) found += 1;
    const { leader: id, term } = settled;
    settled = await settleCase(cluster, cell, task.signal);
    reportFalseElections(recorder, task, context, wasInjected ? null : { id, term });
  }
}

/**
 * Whether a node may restart on the threads that it had. A restarted node is usually the next candidate, so new threads
 * would put cold code into every election. They are needed if the exit of the old ones can be observed: by an exit
 * notice, or by a state machine, which a crash must not close.
 */
function mayReuseThreads({ placement, rules, stateMachine }: ResolvedClusterOptions): boolean {
  return placement === 'threads' && !rules.exitNotice && stateMachine === null;
}

/**
 * Reports the false elections in the recording. They get no diagnosis, because thread statistics are not
 * sampled here.
 * @param leader The leader at the start of the recording. With null, the first leader to commit is the
 * expected one and is not reported.
 */
function reportFalseElections(
  recorder: Recorder,
  task: Task,
  { cluster, beganMs }: RunContext,
  leader: Leader | null,
): void {
  const seen: WatchedRun = {
    cluster: cluster.options,
    measured: { fromMs: beganMs, untilMs: Infinity },
    events: recorder.events,
    slices: () => [],
    suspensions: [],
    cores: cpus().length || 1,
    taken: new Set(),
  };
  for (const each of findElections(seen, [], { run: task.run, acknowledged: null, leader })) {
    const { analysis, election, isHandover } = each;
    // A transfer to a node with higher priority is not a false election, and neither is a timeout that
    // started no new term.
    if (isHandover || election.outcome === 'saved') continue;
    task.found({
      election: { ...election, blame: null },
      costs: () => analysis.costs,
      timeline: () => withTimeline(each).timeline,
    });
  }
}

/**
 * Starts a cluster whose nodes warm up before they start, so that no measurement has cold code or a warm-up in it.
 * It runs in a new subfolder of `dataDir`, so that no cluster continues from the data of another.
 */
export async function startMeasured(
  options: ClusterOptions,
  start: StartOptions,
  reusesThreads = false,
): Promise<Cluster> {
  const dataDir =
    options.dataDir && (await nextDataDir(options.dataDir, resolveClusterOptions(options), start.signal));
  return await startWith({ ...options, dataDir }, { isMeasured: true, reusesThreads }, start);
}

/** Converts resolved options back into options with which `Cluster.start` starts an equivalent cluster. */
export function optionsToStart(
  { voters, adaptiveTimeout, dataDir, restart, isSnapshotAfterGiven, ...same }: ResolvedClusterOptions,
  seed: number,
): ClusterOptions {
  return {
    ...same,
    nodes: voters,
    electionTimeoutMs: adaptiveTimeout === null ? same.electionTimeoutMs : 'adaptive',
    adaptiveTimeout: adaptiveTimeout ?? undefined,
    dataDir: dataDir ?? undefined,
    restart: restart ?? false,
    snapshotAfter: isSnapshotAfterGiven === true ? same.snapshotAfter : undefined,
    seed,
  };
}

/**
 * Measures the first election of a new cluster, from the start of its first node until all nodes know the
 * leader.
 */
async function measureStart({ cluster: options }: Cell, task: Task, monitor: StallMonitor): Promise<void> {
  using recorder = new Recorder();
  await monitor.longestMs();
  let atMs = Number.POSITIVE_INFINITY;
  await using cluster = await startMeasured(optionsToStart(options, task.seed), {
    signal: task.signal,
    // Subscribe from the very start, because the election may finish before `Cluster.start` resolves.
    onEvent: (event) => {
      if (event.type === 'nodeStarted') atMs = Math.min(atMs, event.atMs);
      recorder.see(event);
    },
  });
  task.began(cluster);
  const loss: LeaderLoss = { fault: 'start', leader: null, term: asTerm(0), atMs, survivors: options.voters };
  const analysis = await follow(loss, recorder, cluster, task.signal);
  const host = await monitor.longestMs();
  const status = await cluster.status();
  const lateMs = {
    router: toMicrosecond(status.router.maxLagMs),
    host: toMicrosecond(host),
    ...clocksOf(status),
  };
  const messages = messagesOf(status);
  deliver(analysis, recorder, task, { run: task.run, atMs: 0, messages, outageMs: null, lateMs });
}

interface RunContext {
  readonly cluster: Cluster;
  readonly settings: InjectedSettings;
  readonly monitor: StallMonitor;
  readonly beganMs: number;
  readonly random: RandomState;
}

/**
 * Injects the fault into the leader of a stable cluster, measures the election and undoes the fault.
 * @returns False if another node was already leader, so that nothing was measured.
 * @throws {ElectorateError} `trialTimedOut`. Also throws the signal's reason.
 */
async function loseLeader(
  cell: Cell,
  task: Task,
  context: RunContext & { readonly recorder: Recorder; readonly heartbeatPhase: number },
  { leader, term, statuses }: Settled,
): Promise<boolean> {
  const { cluster, settings, monitor, beganMs, random, recorder, heartbeatPhase } = context;
  const { signal } = task;
  const { voters, heartbeatMs } = cluster.options;
  const survivors = voters.filter((id) => id !== leader);
  // Start the clients only after the cluster is stable, because logs are never equal while clients write.
  using clients = cell.clients === null ? null : new Clients(cluster, cell.clients, leader);
  const firstWrite = async (limit: AbortSignal): Promise<unknown> => clients?.first(0, 0, limit);
  await within(electionLimitMs(cluster.options), signal, firstWrite);
  const hasDivergentLogs = cell.logs === 'different' && clients === null;
  const restoreLinks = settings.saveLinks(leader);
  if (hasDivergentLogs && !(await divergeLogs(cluster, { leader, term }, random, signal, settings))) {
    await restoreLinks();
    return false;
  }
  // With divergent logs, followers that got the last entries heard from the leader later than the others.
  // Wait for one more heartbeat, which reaches all of them.
  await waitForHeartbeatPhase(heartbeatPhase, cluster, survivors, {
    leastMs: hasDivergentLogs ? heartbeatMs : 0,
    signal,
  });

  const before = await cluster.status();
  await monitor.longestMs();
  const ownLateness = watchThisThread();
  const { inject } = faults[cell.fault ?? defaultFault];
  invariant(inject !== null, 'the fault can be injected into a running cluster');
  const { atMs, end } = await inject({ cluster, leader, settings });
  const loss: LeaderLoss = { fault: cell.fault, leader, term, atMs, survivors };
  const analysis = await follow(loss, recorder, cluster, signal);
  const host = await monitor.longestMs();
  const after = await cluster.status();
  const served = analysis.wasTooLate
    ? null
    : await within(electionLimitMs(cluster.options), signal, async (limit) =>
        clients?.first(atMs, term, limit),
      );
  clients?.[Symbol.dispose]();
  const survivor = longestStallMs(statuses, await statusOf(cluster, survivors, signal));
  const observer = ownLateness();
  await end();
  if (hasDivergentLogs) await restoreLinks();
  if (analysis.wasTooLate) return false;
  deliver(analysis, recorder, task, {
    run: task.run,
    atMs: atMs - beganMs,
    messages: messagesOf(after) - messagesOf(before),
    outageMs: served === null || served === undefined ? null : served.ackedMs - atMs,
    lateMs: {
      survivor: toMicrosecond(survivor),
      router: toMicrosecond(after.router.maxLagMs),
      observer: toMicrosecond(observer),
      host: toMicrosecond(host),
      ...clocksOf(after),
    },
  });
  return true;
}

/**
 * Waits until all survivors know the new leader or the election time limit passes, and returns the analysis.
 */
async function follow(
  loss: LeaderLoss,
  recorder: Recorder,
  { options }: Cluster,
  signal: AbortSignal,
): Promise<ElectionAnalysis> {
  const look = (): ElectionAnalysis | null => {
    const analysis = analyse(loss, recorder.events);
    return analysis.isOver || analysis.wasTooLate ? analysis : null;
  };
  const found = await within(electionLimitMs(options), signal, (limit) => recorder.first(look, limit));
  return found ?? analyse(loss, recorder.events);
}

function deliver(analysis: ElectionAnalysis, recorder: Recorder, { found }: Task, measured: Measured): void {
  const events = [...recorder.events];
  const election = analysis.election(measured);
  found({
    election: { ...election, lateMs: beyondSlack(election.lateMs, timerSlackMs()) },
    costs: () => analysis.costs,
    timeline: () => timelineOf(analysis.loss, events),
  });
}

/**
 * Monitors this thread's event loop. The returned function gives its longest stall, which is how late it may
 * have seen events.
 */
function watchThisThread(): () => number {
  const resolution = 2;
  const delay = monitorEventLoopDelay({ resolution });
  delay.enable();
  return () => {
    delay.disable();
    return Math.max(0, delay.max / 1e6 - resolution);
  };
}

/**
 * Returns the largest stall time of any one node between two statuses. Nodes that restarted in between are
 * ignored.
 */
function longestStallMs(before: readonly NodeStatus[], after: readonly NodeStatus[]): number {
  const lost = after.map(({ id, incarnation, lostMs }) => {
    const then = before.find((status) => status.id === id && status.incarnation === incarnation);
    return then === undefined ? 0 : lostMs - then.lostMs;
  });
  return Math.max(0, ...lost);
}

/** Returns the clock uncertainty between hosts. There is none if all nodes share one machine. */
function clocksOf({ clockErrorMs }: ClusterStatus): { readonly clocks?: number } {
  return clockErrorMs === 0 ? {} : { clocks: toMicrosecond(clockErrorMs) };
}

function messagesOf({ router }: ClusterStatus): number {
  return router.routed + router.direct;
}
