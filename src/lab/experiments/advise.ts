/**
 * Recommends timeouts and validates them: measures the machine, computes the advice, predicts its latency,
 * and then measures that latency. Each step is an experiment of one or two cases.
 */
import { absolutePaths } from '../../base/options/paths.js';
import { fixedDelay, type Delay } from '../../base/options/delay.js';
import { ElectorateError } from '../../base/errors.js';
import type { ClusterOptions } from '../../base/options/cluster-options.js';
import { advise } from '../result/prediction/advice.js';
import { isFaultInduced, isWon } from '../result/format/election.js';
import type { CellOptions } from '../run/options/cell-options.js';
import { partOf, type ExperimentRun } from '../run/experiment-run.js';
import { runExperiment } from '../run/experiment.js';
import { validateAdvice } from '../analysis/validate-advice.js';
import type { AdviceTrial, CellResult, Result } from '../result/format/result.js';
import { median, summarize } from '../result/statistics/statistics.js';
import { parseLoads } from '../load/parse.js';
import { resolveAdviseOptions, type AdviseOptions } from './advise-options.js';
import { costsOf, stallsOf, toleratedStallsOf } from './advise-basis.js';

/** Short timeouts speed up the measurement. Message, write and stall times do not depend on them. */
const quick = { electionTimeoutMs: 80, electionJitterMs: 40, heartbeatMs: 4 };

/**
 * Recommends election and heartbeat timeouts for this machine, or for the given latencies, and validates them
 * by crashing leaders.
 *
 * @returns A result with the recommendation in `advice` and one case per measurement step. `advice` is null
 * after an abort.
 * @throws {ElectorateError} `invalidOption` if an option is invalid or no timeout meets the requirements on
 * this machine, `startFailed` if stalls cannot be measured or the contention cannot be applied, and any error of {@link runExperiment}.
 * @example
 * ```js
 * import { adviseTimeouts } from 'electorate/lab';
 *
 * const { advice } = await adviseTimeouts({ nodes: 3, roundTripMs: 2, flushMs: 1, loopLagMs: 100 });
 * console.log(advice.electionTimeoutMs, advice.heartbeatMs, advice.holds);
 * ```
 */
export async function adviseTimeouts(options: AdviseOptions = {}, run: ExperimentRun = {}): Promise<Result> {
  const settings = resolveAdviseOptions(options);
  const { given, engine, nodes, profile, seed, watchMs, contention } = settings;
  const { store, hosts, certificate } = settings;
  const placement = { store, hosts, certificate };
  const paths = absolutePaths(placement);
  const isAborted = (): boolean => run.signal?.aborted === true;
  const cells: CellResult[] = [];
  let last: Result | null = null;
  /** Runs one step, and reports its progress as the range from `fromShare` to `untilShare`. */
  const measure = async (
    fromShare: number,
    untilShare: number,
    ...steps: CellOptions[]
  ): Promise<CellResult[]> => {
    // A caller may build the partial result after this step has been added to `cells`.
    const earlier = [...cells];
    const part = partOf(
      run,
      fromShare,
      untilShare,
      (result) => ({
        ...result,
        cells: [...earlier, ...result.cells],
      }),
      paths,
    );
    const result = await runExperiment('advise', steps, part);
    last = { ...result, machine: withLaterStep(last?.machine, result.machine) };
    cells.push(...result.cells);
    if (!isAborted()) result.cells.forEach(checkMeasured);
    return [...result.cells];
  };
  const resultWith = (advice: Result['advice'], complete: boolean): Result => {
    if (last === null)
      throw new TypeError('Expected at least one experiment to have run before the advice is returned');
    return { ...last, complete, cells, advice };
  };

  // Under contention clients write, as in a stress test, because a slow disk has no effect on an idle cluster.
  const clients = contention === 'none' ? {} : { clients: 2, clientIntervalMs: 20 };
  const watched: CellOptions = { contention, durationMs: watchMs, ...clients };
  const timed = crashes(20, quick.electionTimeoutMs, withoutDiskStalls(contention));
  const here: ClusterOptions = { nodes, ...placement, seed, ...quick };
  const wanted: CellOptions[] = [
    ...(given.includes('roundTripMs') && given.includes('flushMs')
      ? []
      : [{ name: 'messages and writes', ...timed, cluster: here }]),
    ...(given.includes('loopLagMs') ? [] : [{ name: 'stalls', ...watched, cluster: here }]),
  ];
  const measured = wanted.length === 0 ? [] : await measure(0, 0.25, ...wanted);
  if (isAborted()) return resultWith(null, false);

  const costs = costsOf(settings, measured);
  const advice = advise(
    { delayMs: median(costs.message), writeMs: median(costs.write), stalls: stallsOf(measured, settings) },
    { ...settings.wishes, ...toleratedStallsOf(measured, settings) },
  );
  const { electionTimeoutMs, electionJitterMs, heartbeatMs, retryJitterMs, successorSlotMs, expected } =
    advice;
  const advised: ClusterOptions = {
    nodes,
    profile,
    electionTimeoutMs,
    electionJitterMs,
    heartbeatMs,
    ...(profile === 'standard' && { retryJitterMs, successorSlotMs }),
    seed,
  };
  const simulated = {
    engine: 'simulation',
    linkDelay: asDelay(costs.message),
    storeDelay: asDelay(costs.write),
  } as const;
  const [prediction] = await measure(0.25, 0.3, {
    ...simulated,
    name: 'predicted',
    elections: 4000,
    cluster: advised,
  });
  const isReal = engine === 'threads';
  const [tried, leftAlone] = isReal
    ? await measure(
        0.3,
        1,
        {
          name: 'tried',
          ...crashes(settings.elections, electionTimeoutMs, contention),
          cluster: { ...advised, ...placement },
        },
        // Stalls can only be measured on this machine's threads.
        ...(hosts === null ? [{ name: 'left alone', ...watched, cluster: { ...advised, store } }] : []),
      )
    : await measure(0.3, 1, {
        ...simulated,
        name: 'tried',
        elections: settings.elections,
        cluster: { ...advised, seed: seed + 1 },
      });
  if (isAborted() || tried === undefined || prediction === undefined) return resultWith(null, false);
  // Threads are checked against the simulation, and the simulation against the formulas, so that no method
  // validates itself.
  const predicted = isReal
    ? expectationOf(prediction)
    : { meanMs: expected.meanMs, p99Ms: expected.p99Ms, splitVotes: expected.splitVoteProbability };
  const stability = leftAlone && { of: leftAlone, perHour: settings.wishes.falseElectionsPerHour };
  return resultWith({ ...advice, ...validateAdvice(predicted, tried, costs, stability), given }, true);
}

/** A step that crashes leaders. Under contention it is limited by time, with one crash per second. */
function crashes(elections: number, timeoutMs: number, contention: string): CellOptions {
  return contention === 'none'
    ? { elections }
    : { contention, fault: 'crash', ...runsLasting(elections * Math.max(1000, 1.5 * timeoutMs)) };
}

/**
 * Returns the load under which the usual time of a write is measured. The few writes of that step can miss periodic
 * disk stalls, so the step with clients measures those.
 */
function withoutDiskStalls(contention: string): string {
  const others = parseLoads(contention).filter(({ kind, cycle }) => kind !== 'disk' || cycle === null);
  return others.map(({ text }) => text).join('+') || 'none';
}

/** Divides a duration into runs of at most an hour, the limit of one run. */
function runsLasting(totalMs: number): CellOptions {
  const runs = Math.ceil(totalMs / 3_600_000);
  return { runs, durationMs: totalMs / runs };
}

/**
 * @throws {ElectorateError} `startFailed` if a run was skipped or failed, or if the load kept the cluster from
 * electing any leader.
 */
function checkMeasured({ cell, runs, elections }: CellResult): void {
  const what = cell.contention === 'none' ? 'thread stalls' : `under the contention ${cell.contention}`;
  const reason =
    runs.find(({ missing }) => missing !== null)?.missing?.reason ??
    (runs.length > 0 && cell.fault !== null && !elections.filter(isFaultInduced).some(isWon)
      ? `no leader was elected with an election timeout of ${cell.cluster.electionTimeoutMs} ms`
      : null);
  if (reason !== null) throw new ElectorateError('startFailed', `Could not measure ${what}: ${reason}`);
}

/**
 * Converts latencies to a simulated delay. A single value is used as it is. Of measured samples the slowest
 * 1% are dropped, because they are due to stalls, which are modelled separately.
 */
function asDelay(samplesMs: readonly number[]): Delay {
  const [first = 0, ...others] = samplesMs;
  if (others.length === 0) return fixedDelay(first);
  const { p99 } = summarize(samplesMs);
  return { type: 'sampled', ms: samplesMs.filter((ms) => ms <= p99) };
}

function expectationOf({ summary, elections }: CellResult): AdviceTrial['predicted'] {
  const { mean = 0, p99 = 0 } = summary.electedMs ?? {};
  return { meanMs: mean, p99Ms: p99, splitVotes: summary.splitVotes / elections.length };
}

/** Keeps the machine of the first step in real time, with the most CPU time that was withheld in any step. */
function withLaterStep(first: Result['machine'] | undefined, later: Result['machine']): Result['machine'] {
  if (first?.stolen === undefined) return later;
  const isMoreThrottled = (later.cpuQuota?.throttled ?? 0) > (first.cpuQuota?.throttled ?? 0);
  return {
    ...first,
    stolen: Math.max(first.stolen, later.stolen ?? 0),
    cpuQuota: (isMoreThrottled ? later : first).cpuQuota,
  };
}
