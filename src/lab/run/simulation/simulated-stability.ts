/**
 * The run without a fault, which counts the false elections of a simulated case. A stress test consists of it. The trials
 * of a benchmark are too short to see them, so a cluster of its own runs beside them, and leaves their seeds alone.
 */
import { sharedNowMs } from '../../../base/time/clock.js';
import { realImmediate } from '../../../base/time/real-timers.js';
import { longestTimeout } from '../../../raft/options.js';
import { loadPeriodOf } from '../../faults/fault-moments.js';
import { isSimulatedControl, isStressCase, isRepetitive, type Cell } from '../../model/cell.js';
import { hasPlainLinks } from '../../model/network.js';
import { partsPerRun } from '../../result/figures/bursts.js';
import { noPauses, reachOf } from '../../result/figures/loads.js';
import type { CellResult } from '../../result/format/result.js';
import type { Run } from '../../result/format/run.js';
import { declareLoad } from '../../load/declared-load.js';
import { pausesOf } from '../../load/loads.js';
import { SimulatedPauses } from './simulated-pauses.js';
import { timeUnderLoadMs } from './simulated-trial.js';
import type { TroubleWatch } from '../log/trouble-watch.js';
import { WatchedCluster } from './watched-cluster.js';
import { defaultRunMs } from '../options/run-length.js';

/** A long run yields after this much real time, so that progress shows and an abort takes effect. */
const sliceMs = 40;
/** A long run looks at the real clock after this many heartbeat intervals. */
const heartbeatsPerStep = 20;
/** A leader that a pause costs is lost within this many timeouts after it, which includes two quorum checks. */
const aftermathTimeouts = 3;

/** Returns the length of the run that a stress test, a duration or a load asks for, or null if a brief run is enough. */
export function longRunMs(cell: Cell): number | null {
  if (isSimulatedControl(cell)) return briefDurationMs(cell, false);
  const runMs = cell.durationMs ?? (defaultRunMs(cell) || null);
  return runMs === null && isStressCase(cell) ? briefDurationMs(cell, false) : runMs;
}

/** Returns the stability of a brief run, or undefined if no leader commits an entry. */
export function simulateBriefRun(cell: Cell, seed: number, watch: TroubleWatch): CellResult['stability'] {
  const cluster = new WatchedCluster(cell, seed, watch, 'brief');
  const { world, firstLeader } = cluster;
  if (firstLeader === null) return undefined;
  const beganMs = world.nowMs;
  const lastStep = world.steps + maxStepsPerNode(cell) * world.nodes.length;
  cluster.run(
    briefDurationMs(cell, world.node(firstLeader).state.unfit !== null),
    () => world.steps >= lastStep,
  );
  return {
    durationMs: Math.max(1, Math.round(world.nowMs - beganMs)),
    falseElections: cluster.falseElections,
  };
}

interface LongRun {
  readonly durationMs: number;
  readonly seed: number;
  readonly watch: TroubleWatch;
  /** Whether to end the run early. The result then covers the time up to that point. */
  readonly isStopped: () => boolean;
  readonly onProgress: (share: number) => void;
}

/** What a long run has measured. Only a stress test records more than the stability. */
export interface LongRunFigures extends Pick<
  Run,
  'clients' | 'heartbeatGaps' | 'timedOutGaps' | 'nearMisses'
> {
  readonly stability: NonNullable<CellResult['stability']>;
}

/** Returns the figures under the case's loads, or undefined if no leader commits an entry before they begin. */
export async function simulateLongRun(cell: Cell, run: LongRun): Promise<LongRunFigures | undefined> {
  const { durationMs, seed, watch, isStopped, onProgress } = run;
  const cluster = new WatchedCluster(cell, seed, watch, 'long');
  const { world, writer, firstLeader: leader } = cluster;
  if (leader === null) return undefined;
  const { heartbeatMs, voters, adaptiveTimeout } = cell.cluster;
  const loads = pausesOf(cell);
  // A benchmark counts with the timeout that its trials have. A stress test includes the learning, as on threads.
  const isLearning = adaptiveTimeout !== null && loads.length > 0 && !isStressCase(cell);
  const uncountedMs = isLearning ? timeUnderLoadMs(loads, cell) + loadPeriodOf(cell) : 0;
  const beganMs = world.nowMs + uncountedMs;
  const excerpt = { seed, leader, fromMs: 0, untilMs: uncountedMs + durationMs };
  const pauses = new SimulatedPauses(world, loads, excerpt);
  const coveredMs = (): number => Math.min(durationMs, Math.max(1, Math.round(world.nowMs - beganMs)));
  let yieldMs = -Infinity;
  const runWhile = async (leftMs: () => number): Promise<void> => {
    while (leftMs() > 0.001 && !isStopped()) {
      if (sharedNowMs() >= yieldMs) {
        onProgress(coveredMs() / durationMs);
        await realImmediate();
        yieldMs = sharedNowMs() + sliceMs;
      }
      cluster.run(Math.min(leftMs(), heartbeatsPerStep * heartbeatMs));
    }
  };
  if (isLearning) {
    await runWhile(() => beganMs - world.nowMs);
    cluster.forget();
    pauses.counts.clear();
  }
  const countsAtBorders = [0];
  for (let part = 1; part <= partsPerRun; part += 1) {
    await runWhile(() => beganMs + (part * durationMs) / partsPerRun - world.nowMs);
    if (part < partsPerRun && !isStopped()) countsAtBorders.push(cluster.unplannedElections);
  }
  await runWhile(() => (pauses.haveAllBegun ? 0 : heartbeatMs));
  writer?.endSchedule();
  // The election that the last pause causes counts, although it comes after the run. So do the open writes.
  const aftermathMs = aftermathTimeouts * longestTimeout(cell.cluster);
  await runWhile(() => pauses.lastEndMs + aftermathMs - world.nowMs);
  await runWhile(() => (writer?.hasOpenWrites === true ? heartbeatMs : 0));

  const { falseElections } = cluster;
  const gaps = cluster.gaps.figures();
  const leaders = { ids: voters, first: leader, ...cluster.leaderships() };
  const stability = {
    durationMs: coveredMs(),
    falseElections,
    falseElectionsByPart: countsAtBorders.map(
      (from, at) => (countsAtBorders[at + 1] ?? falseElections) - from,
    ),
    ...(gaps.heartbeatGaps !== null && { longestGapShare: gaps.heartbeatGaps.max }),
    ...(loads.length > 0 && {
      loads: loads.map((load) => ({
        ...declareLoad(load, voters),
        exerted: pauses.exerted.has(load),
        ...reachOf(load, leaders),
        pauseCounts: pauses.counts.get(load) ?? noPauses,
      })),
    }),
  };
  return { stability, ...gaps, clients: writer?.figures() ?? null };
}

/**
 * Without loss or random delays, each round of heartbeats repeats the last, so a longer run would show nothing new.
 * An unfit leader is the exception, because it waits longer for its quorum only for a while.
 */
export function briefDurationMs(cell: Cell, isUnfit: boolean): number {
  const { cluster } = cell;
  return isRepetitive(cell) && !isUnfit
    ? 20 * cluster.electionTimeoutMs
    : Math.max(60_000, 400 * cluster.electionTimeoutMs);
}

/**
 * Keeps the cost below a tenth of that of 1,000 trials, which lossy links and clients make costlier too. A round of
 * heartbeats takes about two steps per node.
 */
function maxStepsPerNode(cell: Cell): number {
  if (cell.clients !== null) return 8000;
  return hasPlainLinks(cell) ? 1500 : 4000;
}
