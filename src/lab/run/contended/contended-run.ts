/**
 * One contention run, inside its child process: starts a cluster, applies the contention and analyses what
 * happened.
 */
import { once } from 'node:events';
import { cpus } from 'node:os';
import { PackedList } from '../../../base/packed-list.js';
import { nodeEventLoop, sharedNowMs } from '../../../base/time/clock.js';
import { realSleep } from '../../../base/time/real-timers.js';
import { clientOf, type Cluster } from '../../../cluster/cluster.js';
import { Commands } from '../../client/commands.js';
import type { NodeProcesses } from '../../contention/containers/node-containers.js';
import { followProcesses } from '../../contention/containers/follow-processes.js';
import { needsProcesses, readContention } from '../../contention/contentions.js';
import { loadsOf } from '../../contention/loads.js';
import { startContention } from '../../contention/start-contention.js';
import type { Evidence, NodePause } from '../../contention/pressure.js';
import { StallMonitor } from '../../contention/stall-monitor.js';
import { PressureWatch } from '../../contention/watch-pressure.js';
import type { ClusterEvent } from '../../../runtime/supervision/events.js';
import { ClusterWriter } from '../../client/cluster-writer.js';
import { ScheduledClient } from '../../client/scheduled-client.js';
import { toMicrosecond, type Election } from '../../result/format/election.js';
import {
  findElections,
  gapBefore,
  withTimeline,
  type InjectedLeaderFault,
} from '../../analysis/find-elections.js';
import { leadershipsOf, withoutLeaderMs } from '../../analysis/leaderless.js';
import { abortOnStoreFailure, electionLimitMs } from '../../watch/waiting.js';
import { longestTimeout } from '../../../raft/options.js';
import { Recorder } from '../../watch/recorder.js';
import { isLoadedBench, type Cell } from '../../model/cell.js';
import { loadFigures, movesOf } from '../../result/figures/loads.js';
import type { Run } from '../../result/format/run.js';
import type { Costs } from '../../result/format/result.js';
import type { Trouble } from '../../result/format/trouble.js';
import { RunWatch } from './run-watch.js';
import { settle } from '../../faults/settle.js';
import { slicesOf, suspensionsOf, withThrottledNodes } from '../../blame/slices.js';
import { heartbeatGapsOf } from '../../analysis/heartbeat-gaps.js';
import { seriesOf, type NodeSpan } from '../../analysis/run-series.js';
import { injectLeaderFaults } from './leader-faults.js';
import type { Found, Task } from '../log/cell-log.js';
import { runLoadedTrials } from './loaded-trials.js';
import { mayReuseThreads, optionsToStart, startMeasured } from '../threads/threads.js';
import { timeoutAt, type WatchedRun } from '../../watch/watched-run.js';
import { defaultFault } from '../../model/faults.js';
import { recoveryMs } from '../../result/figures/observed-time.js';
import { LastPauses, type LoadPause, type LeaderGap } from '../../contention/last-pauses.js';
import { awaitOpenGaps } from './open-gaps.js';
import { PauseTally } from './pause-tally.js';

export interface ContendedTask {
  readonly cell: Cell;
  readonly run: number;
  readonly seed: number;
  /** The number of elections to measure in this run, if the case counts them. */
  readonly elections: number;
  /** The command's CPU count, which `2x` refers to. A quota would lower the child's own count. */
  readonly cores: number;
}

export interface ContendedReport {
  readonly run: Run;
  /** The elections of a stress run. Those of a benchmark have gone to `ParentProcess.found`. */
  readonly found: readonly SentElection[];
  /** Why the cluster of a benchmark did not settle under its load, or null. */
  readonly unsettled: string | null;
}

/** An election in the form that crosses a process boundary. */
export interface SentElection {
  readonly election: Election;
  readonly costs: Costs;
}

/**
 * The parent process, which applies the kinds of contention that only work from outside, such as CPU quotas
 * and SIGSTOP.
 */
export interface ParentProcess extends Pick<Task, 'recordTrouble' | 'recordWrites' | 'recordSnapshot'> {
  /** Called with each warning about a node, which the script must get. */
  readonly warn: (message: string) => void;
  /** Reports the nodes' processes, before `exert` and after each change, if a load acts on them. */
  readonly locate: (processes: NodeProcesses) => void;
  /** Resolves when the external contention has started. */
  exert(): Promise<void>;
  /** Called when all contention has started. From then on, an interrupted run is worth keeping. */
  began(): void;
  /** Called with each election of a benchmark, as soon as it has been measured. */
  found(found: SentElection): void;
  /** Called with each trial that is no sample, because the leader changed before its fault. */
  readonly dropped: () => void;
  /** Returns the recent pauses of the external contention. */
  pauses(): Promise<readonly LoadPause[]>;
  /** Resolves when the external contention has ended, with the evidence of its effect. */
  relieve(): Promise<{
    readonly evidence: readonly (Evidence & { readonly text: string })[];
    readonly pauses: readonly NodePause[];
  }>;
}

/** The number of slowest elections per run that keep their timelines. */
const maxTimelines = 20;
/** The maximum number of stalls in the result. */
const maxStalls = 1_000;
/** An injected hang begins at most this long after the time at which it is recorded. */
const hangDelayMs = 100;
/** After Ctrl-C, the load stays on for the open writes only this long, so that the command ends soon. */
const interruptGraceMs = 500;
/** After the load, an open election gets at least this long, because the machine itself may be busy. */
const minLastElectionMs = 1_000;

/**
 * Performs one run. The measurement starts once the cluster is stable and before the contention starts, so
 * that no effect of the contention is missed.
 * @param interrupted Ends the measurement early. The report then covers the shorter time.
 * @throws {ElectorateError} `trialTimedOut` if the cluster does not become stable, `storeFailed`, or any
 * error of `Cluster.start`.
 */
export async function runUnderContention(
  { cell, run: number, seed, cores, elections }: ContendedTask,
  parent: ParentProcess,
  interrupted: AbortSignal,
): Promise<ContendedReport> {
  const broken = new AbortController();
  const { signal } = broken;
  const { fault, durationMs } = cell;
  using recorder = new Recorder(null, longestTimeout(cell.cluster));
  // A benchmark brings the instruments and the clients of its trials.
  await using monitor = isLoadedBench(cell) ? await StallMonitor.start() : null;
  const recording = { recorder: new Recorder() };
  const clients = monitor === null ? cell.clients : null;
  const onEvent = (event: ClusterEvent): void => {
    recorder.see(event);
    if (monitor !== null) recording.recorder.see(event);
  };
  let violations = 0;
  const recordTrouble = (trouble: Trouble): void => {
    if (trouble.class === 'unsafe') violations += trouble.count;
    parent.recordTrouble(trouble);
  };
  await using started = await startMeasured(
    optionsToStart(cell.cluster, seed),
    { signal, onEvent, recordTrouble, recordSnapshot: parent.recordSnapshot, onWarning: parent.warn },
    monitor !== null && mayReuseThreads(cell.cluster),
  );
  const { cluster } = started;
  abortOnStoreFailure(cluster, broken);
  using commands = new Commands(cell.clientCommands, parent.recordWrites);
  const writer = new ClusterWriter(cluster, sharedNowMs, commands);
  if (clients !== null) await writer.openSession(signal);
  const { leader } = await settle(cluster, signal);
  await using threads = await watchThreads(cluster);
  const watch = await RunWatch.begin(cluster);
  const fromMs = sharedNowMs();
  // Start the clients before the contention. Starting CPU burners takes seconds, which would otherwise have
  // no writes.
  using client = clients && new ScheduledClient(writer.write, clients, seed, nodeEventLoop);
  const contention = readContention(cell.contention ?? 'none', cores);
  const followed = needsProcesses(contention) ? await followProcesses(cluster, leader, parent.locate) : null;
  await parent.exert();
  const exerted = await startContention(contention, cluster, { leader, seed, commands });
  parent.began();
  const awaitProgress = cell.clientCommands && started.awaitProgress;
  const schedule = { forMs: durationMs ?? 0, seed, commands, signal, interrupted, awaitProgress };
  const sendFound = ({ election, costs, timeline }: Found): void =>
    parent.found({ election: { ...election, timeline: timeline() }, costs: costs() });
  const trials =
    monitor &&
    (await runLoadedTrials(
      cell,
      {
        run: number,
        elections,
        seed,
        signal,
        isOver: () => false,
        found: sendFound,
        dropped: parent.dropped,
      },
      {
        cluster,
        monitor,
        commands,
        beganMs: fromMs,
        recording,
        load: { interrupted, beforeTrial: () => watch.pollNow(), firstLeader: leader },
      },
    ));
  const underLoad = { ...schedule, contention: cell.contention, dropped: parent.dropped };
  const injected =
    trials?.injected ?? (fault === null ? [] : await injectLeaderFaults(cluster, fault, underLoad));
  const readPauses = async (): Promise<LoadPause[]> => [
    ...(await exerted.pauses()),
    ...(await parent.pauses()),
  ];
  const tally = fault === null ? new PauseTally(contention, leader, recorder) : null;
  await tally?.follow(schedule.forMs, readPauses, interrupted, signal);

  const untilMs = sharedNowMs();
  // The open writes finish under the load, or they would look too fast.
  const draining = client?.end();
  // A benchmark judges only its trials, and a fault without a new leader must not get one from the end of the load.
  const isFinal = trials !== null || (fault !== null && clientOf(cluster).nodes.current === null);
  const last = isFinal ? null : new LastPauses(readPauses, untilMs, schedule.forMs);
  const stopped = AbortSignal.any([interrupted, signal]);
  const roundMs =
    timeoutAt({ cluster: cluster.options, events: [...recorder.events] }, untilMs) +
    cluster.options.electionJitterMs;
  const loads = loadsOf({ contention: contention.text });
  // A steady load, such as a quota, has no schedule that tells when its last stall ends.
  const isSteady = loads.some(({ periodMs }) => periodMs === undefined);
  await Promise.all([
    Promise.race([draining, graceAfter(interrupted)]),
    last?.awaitEnd(stopped),
    last && isSteady ? awaitOpenGaps(cluster, roundMs, stopped) : null,
  ]);
  const { samples: packed, ...system } = await threads.end();
  await exerted.end();
  await followed?.end();
  const outside = await parent.relieve();
  const blockMs = Math.max(
    0,
    ...loads.filter(({ kind }) => kind === 'hog').map(({ longestPauseMs }) => longestPauseMs),
  );
  if (last !== null) {
    await last.update();
    tally?.add(last.own);
    await awaitOpenGaps(cluster, blockMs + electionLimitMs(cluster.options, minLastElectionMs), stopped);
  }
  const isOfRun = (gap: LeaderGap): boolean => last?.includes(gap) ?? gap.untilMs <= untilMs;
  const counted = await watch.end();
  const served = await draining;
  const relievedMs = sharedNowMs();
  const recovers = cell.recovery && !interrupted.aborted;
  const recovered = recovers
    ? await injectLeaderFaults(cluster, fault ?? defaultFault, { ...schedule, forMs: recoveryMs })
    : [];

  const shown = [...exerted.evaluate({ ...system, ...counted }), ...outside.evidence].map(
    (each) => last?.verify(each) ?? each,
  );
  const samples = new PackedList(packed);
  const seen: WatchedRun = {
    cluster: cluster.options,
    measured: { fromMs, untilMs: recovers || !isFinal ? sharedNowMs() : untilMs },
    events: [...recorder.events],
    slices: slicesOf(samples),
    suspensions: suspensionsOf(samples),
    pauses: outside.pauses,
    cores: cpus().length || 1,
    taken: new Set(contention.generators.map(({ takes }) => takes)),
  };
  const acknowledged = client && writer.firstWrites;
  const found = findElections(seen, [...injected, ...recovered], { run: number, acknowledged })
    // An election that a pause after the run caused belongs neither to the run nor to the recovery.
    .filter((each) => (each.analysis.loss.atMs < relievedMs ? isOfRun(gapBefore(seen, each)) : recovers));
  const judged = { ...seen, measured: { fromMs, untilMs: isFinal ? untilMs : relievedMs } };
  const during = { ...seen, measured: { fromMs, untilMs } };
  const { long: gaps, ...gapFigures } = heartbeatGapsOf(judged, counted.heartbeats, injected, isOfRun);
  const stalls = new PackedList<NodeSpan>();
  for (const stall of counted.stalls)
    if (stall.fromMs < untilMs && !isInjected(stall, injected)) stalls.push(stall);
  const periods = leadershipsOf(during).map((span) => ({
    leader: span.leader,
    ms: span.untilMs - span.fromMs,
  }));
  const charted = { ...during, slices: withThrottledNodes(during.slices, outside.pauses) };
  const report: ContendedReport = {
    found: trials === null ? withTimelines(found.filter(({ isHandover }) => !isHandover)) : [],
    unsettled: trials?.unsettled ?? null,
    run: {
      run: number,
      missing: null,
      durationMs: toMicrosecond(untilMs - fromMs),
      ...loadFigures(
        contention,
        shown,
        { ids: cluster.nodeIds, first: leader, periods, moves: movesOf(periods) },
        tally?.counts,
      ),
      relievedMs: toMicrosecond(relievedMs - fromMs),
      withoutLeaderMs: toMicrosecond(
        withoutLeaderMs(judged, (span) => span.fromMs <= untilMs || isOfRun(span)),
      ),
      handovers: found.filter(({ isHandover, analysis }) => isHandover && analysis.loss.atMs < relievedMs)
        .length,
      violations,
      clients: served?.figures ?? null,
      ...(served?.hasStoppedServing === true && { stoppedServing: true }),
      ...gapFigures,
      timeouts: timeoutsOf(during),
      ...stallFigures(stalls),
      longestWriteMs: toMicrosecond(counted.writesMs.max),
      series: seriesOf(charted, {
        stalls,
        writes: counted.writes,
        gaps,
        acknowledged: served?.acknowledged ?? [],
        waits: served?.waits ?? [],
      }),
    },
  };
  await started.checkNodes(interrupted, cell.clientCommands && commands, blockMs);
  return report;
}

async function graceAfter(interrupted: AbortSignal): Promise<void> {
  if (!interrupted.aborted) await once(interrupted, 'abort');
  await realSleep(interruptGraceMs);
}

/** Whether the stall is a hang that was injected as a fault, and so no effect of the contention. */
function isInjected({ node, fromMs, untilMs }: NodeSpan, injected: readonly InjectedLeaderFault[]): boolean {
  return injected.some(
    ({ fault, leader, atMs }) =>
      fault === 'hang' && leader === node && fromMs <= atMs + hangDelayMs && atMs < untilMs,
  );
}

function stallFigures(stalls: PackedList<NodeSpan>): Pick<Run, 'stallsMs' | 'longestStall'> {
  let longest: NonNullable<Run['longestStall']>[] = [];
  for (let at = 0; at < stalls.length; at += maxStalls) {
    const next = stalls
      .slice(at, at + maxStalls)
      .map(({ node, fromMs, untilMs }) => ({ thread: node, ms: toMicrosecond(untilMs - fromMs) }));
    longest = [...longest, ...next].toSorted((a, b) => b.ms - a.ms).slice(0, maxStalls);
  }
  return { stallsMs: longest.map(({ ms }) => ms), longestStall: longest[0] ?? null };
}

/** Starts sampling the CPU statistics of each node's thread under the node's id, and follows restarts. */
export async function watchThreads(cluster: Cluster): Promise<PressureWatch> {
  const { nodes, supervisorThreadId } = await cluster.status();
  const threads = new Map<number, string>();
  for (const { id, threadId } of nodes) if (threadId !== null) threads.set(threadId, id);
  if (supervisorThreadId !== null) threads.set(supervisorThreadId, 'supervisor');
  const watch = await PressureWatch.start(threads);
  cluster.subscribe((event) => {
    if (event.type === 'restarted' && event.node !== null && event.threadId !== null) {
      watch.name(event.node, event.threadId);
    }
  });
  return watch;
}

function lengthOf({ outcome, electedMs }: Election): number {
  return outcome === 'saved' ? 0 : (electedMs ?? Infinity);
}

/** Adds timelines to the slowest elections. */
function withTimelines(found: ReturnType<typeof findElections>): ContendedReport['found'] {
  const longest = new Set(
    found.toSorted((a, b) => lengthOf(b.election) - lengthOf(a.election)).slice(0, maxTimelines),
  );
  return found.map((each) => ({
    election: longest.has(each) ? withTimeline(each) : each.election,
    costs: each.analysis.costs,
  }));
}

function timeoutsOf(seen: WatchedRun): Run['timeouts'] {
  const { fromMs, untilMs } = seen.measured;
  return [
    { atMs: 0, electionTimeoutMs: timeoutAt(seen, fromMs) },
    ...seen.events.flatMap((event) =>
      event.type === 'timeoutChanged' && event.atMs >= fromMs && event.atMs <= untilMs
        ? [{ atMs: toMicrosecond(event.atMs - fromMs), electionTimeoutMs: event.toMs }]
        : [],
    ),
  ];
}
