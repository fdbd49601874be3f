/**
 * Checks that a healed cluster fails over as fast as a new one. The header of bench/partial-failures.ts has the
 * target. The outage lasts until another node commits a write. In about one history of thirteen, all links stay slow
 * for 3,000 T, so that leaders fail repeatedly and the nodes must forget those failures once they are healthy.
 *
 * The search never edits a node's state, and keeps the comparison fair as follows:
 *
 * - Without priorities, the new cluster transfers leadership to the node that leads the healed one.
 * - Both faults begin at the same point of the heartbeat interval, and the clients call each new leader at once.
 * - A history that misses the target is replayed with four other moments for the last fault, and the medians decide.
 *   A delay that occurs only at a minority of moments therefore goes unreported.
 */
import type { World } from '../../src/lab/core-simulator/world.js';
import { checkTarget, figure, printHeader } from './harness.js';
import { describeHistory, drawHistory, type History } from './history-cases.js';
import { HistoryRun, type Outage } from './history-run.js';
import { T } from './partial-cases.js';

/** The healthy time after which a cluster's past must not matter. */
const healedMs = 200 * T;
/** The time in which a new cluster's adaptive timeouts, ranks and preferred leader settle. */
const warmUpMs = 60 * T;
const maxRatio = 1.3;
const maxExceptionShare = 0.01;
/** The moments of the last fault, as fractions of a heartbeat interval. Their number is odd, for the median. */
const phases = [0.5, 0.1, 0.3, 0.7, 0.9] as const;

interface Comparison {
  readonly healed: Outage;
  readonly fresh: Outage;
  readonly heartbeatMs: number;
}

/** Prints each exception and the verdict, and sets the exit code if the target is missed. */
export function searchHistories(Engine: typeof World, seeds: readonly number[], isTraced: boolean): void {
  printHeader(`Healed against new clusters in ${seeds.length} histories from seed ${seeds[0]}`);
  let repeated = 0;
  let exceptions = 0;
  for (const history of seeds.map(drawHistory)) {
    const first = compare(Engine, history, 0, isTraced);
    if (isWithinTarget(first)) continue;
    // One unlucky timeout or split vote can double an outage, so the medians of several samples decide.
    repeated += 1;
    const samples = phases.map((_, at) => (at === 0 ? first : compare(Engine, history, at, isTraced)));
    const healed = samples.map((sample) => sample.healed);
    const fresh = samples.map((sample) => sample.fresh);
    if (isWithinTarget({ ...first, healed: medianOf(healed), fresh: medianOf(fresh) })) continue;
    exceptions += 1;
    console.log(`  seed ${history.seed}: ${describeHistory(history)}`);
    printOutages('healed', healed);
    printOutages('new', fresh);
    console.log(`    replay with --histories --seed ${history.seed} --cases 1 --trace`);
  }
  const maxExceptions = Math.floor(maxExceptionShare * seeds.length);
  console.log(`${repeated} histories missed the target in their first sample, and were repeated.`);
  checkTarget('histories that lengthen an outage', exceptions, '≤', maxExceptions, `of ${seeds.length}`);
  if (exceptions > maxExceptions) process.exitCode = 1;
}

/** Each sample replays the same history and injects the last fault one T later, where other random draws apply. */
function compare(Engine: typeof World, history: History, sample: number, isTraced: boolean): Comparison {
  const phase = phases[sample] ?? 0;
  const healedRun = new HistoryRun(Engine, history, isTraced);
  healedRun.runEpisodes();
  healedRun.serve(healedMs + sample * T);
  const healed = healedRun.measureOutage(phase);

  const freshRun = new HistoryRun(Engine, history, isTraced);
  // With priorities, the cluster itself must bring the lead to the right place.
  if (history.preferred === null) freshRun.transferTo(healed.leader);
  freshRun.serve(warmUpMs + sample * T);
  return { healed, fresh: freshRun.measureOutage(phase), heartbeatMs: freshRun.heartbeatMs };
}

/** An outage that never ends misses the target, even if a new cluster's does not end either. */
function isWithinTarget({ healed, fresh, heartbeatMs }: Comparison): boolean {
  return healed.ms < Infinity && healed.ms <= maxRatio * fresh.ms + heartbeatMs;
}

function medianOf(outages: readonly Outage[]): Outage {
  return outages.toSorted((a, b) => a.ms - b.ms)[Math.floor(outages.length / 2)] as Outage;
}

function printOutages(cluster: string, outages: readonly Outage[]): void {
  const { ms, notes } = medianOf(outages);
  const samples = outages.map((outage) => figure(outage.ms)).join(' / ');
  console.log(`    ${cluster}: ${figure(ms)} ms, the median of ${samples}\n      ${notes.join('; ')}`);
}
