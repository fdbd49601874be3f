/**
 * Checks whether recommended timeouts gave the predicted latency, and looks for reasons if they did not. No
 * side effects.
 */
import { isFaultInduced, isWon } from '../result/format/election.js';
import { isDisturbed } from '../result/figures/machine-stalls.js';
import { loadsThatLeftLeader, testsContention } from '../result/figures/loads.js';
import type { AdviceTrial, CellResult, Costs } from '../result/format/result.js';
import { median, summarize } from '../result/statistics/statistics.js';
import { counted, inMs } from '../../base/text/format.js';

/** Samples of message and write latency, in ms. */
export interface KnownCosts {
  readonly message: readonly number[];
  readonly write: readonly number[];
}

export function writesOf(costs: Costs | undefined): readonly number[] {
  return costs === undefined ? [] : [...costs.candidateWrite, ...costs.voterWrite];
}

/** The allowed relative error of the mean and of the p99. */
const tolerance = { mean: 0.05, p99: 0.15 };
/** With fewer elections the advice cannot be confirmed, and the p99 is not checked. */
export const minElectionsToValidate = 30;
/** A measured cost explains a miss if it differs from the assumed one by this factor, in either direction. */
const notable = 1.5;

/**
 * Compares the measured election latency with the prediction, and lists possible reasons for a miss.
 * @param assumed The message and write latencies on which the advice was based.
 * @param stability A run with the advised timeouts and without faults, and the accepted false elections per hour.
 */
export function validateAdvice(
  predicted: AdviceTrial['predicted'],
  tried: CellResult,
  assumed: KnownCosts,
  stability?: { readonly of: CellResult; readonly perHour: number },
): Omit<AdviceTrial, 'given'> {
  const won = tried.elections.filter(isFaultInduced).filter(isWon);
  const { mean, p99 } = summarize(won.map(({ electedMs }) => electedMs));
  const meanError = mean / predicted.meanMs - 1;
  const p99Error = p99 / predicted.p99Ms - 1;
  const unstable = stability === undefined ? [] : falseElectionsIn(stability.of, stability.perHour);
  const isAccurate =
    Math.abs(meanError) <= tolerance.mean &&
    (won.length < minElectionsToValidate || Math.abs(p99Error) <= tolerance.p99);
  const isSlower = meanError > tolerance.mean || p99Error > tolerance.p99;
  const reasons = [
    ...(isSlower ? slowWritesIn(tried, assumed.write, tolerance.mean * predicted.meanMs) : []),
    ...stallsIn(tried),
    ...otherCost('A message', assumed.message, tried.costs.message),
    ...otherCost('A write', assumed.write, writesOf(tried.costs)),
    ...otherSplits(predicted.splitVotes * won.length, tried.summary.splitVotes),
  ];
  const unexplained = 'No cause for the deviation was observed; the sample may be too small.';
  return {
    predicted,
    holds: isAccurate && unstable.length === 0,
    meanError,
    p99Error,
    reasons: [...unstable, ...(isAccurate ? [] : reasons.length > 0 ? reasons : [unexplained])],
  };
}

/** Returns the contention for which advice was requested, or undefined. The first step may have only a part of it. */
export function advisedLoad(cells: readonly CellResult[]): string | undefined {
  return cells.map(({ cell }) => cell.contention ?? 'none').findLast((text) => text !== 'none');
}

/** Says how the check of the advice lacked the requested load, as a clause. Returns null if it lacked none. */
export function whyLoadUnchecked(cells: readonly CellResult[]): string | null {
  const contention = advisedLoad(cells);
  if (contention === undefined) return null;
  const checks = cells.filter(({ cell }) => cell.name === 'tried' || cell.name === 'left alone');
  if (checks.some(({ cell }) => cell.engine === 'simulation'))
    return 'the check ran in virtual time, without the load';
  const runs = checks.flatMap((each) => each.runs);
  if (runs.some((run) => !testsContention(contention, run)))
    return 'the load did not fully take effect in the check';
  const hasLeft = checks.flatMap(loadsThatLeftLeader).some(({ selector }) => selector === 'leader');
  return hasLeft ? 'only the first leader of the check had the load' : null;
}

function falseElectionsIn(watched: CellResult, perHour: number): string[] {
  const { runs, cell } = watched;
  const { falseElections } = watched.summary;
  const watchedMs = runs.reduce((sum, { durationMs }) => sum + durationMs, 0);
  const accepted = (perHour * watchedMs) / 3_600_000;
  // Allow three standard deviations of a Poisson count.
  if (falseElections <= accepted + 3 * Math.sqrt(accepted)) return [];
  const count = falseElections === 1 ? '1 false election' : `${falseElections} false elections`;
  const writeMs = Math.max(0, ...runs.map(({ longestWriteMs = 0 }) => longestWriteMs));
  const isDisk = writeMs > cell.cluster.electionTimeoutMs && outlastsThreadStalls(writeMs, watched);
  return [
    `With these timeouts the cluster had ${count} in ${Math.round(watchedMs / 1000)} s, but the accepted rate is ${perHour} per hour.`,
    ...(isDisk ? [`A disk stalled for ${inMs(writeMs)}, which is longer than the election timeout.`] : []),
  ];
}

/** Names the disk if a write delayed an election by more than `allowedMs`. The median hides such writes. */
function slowWritesIn(tried: CellResult, assumedMs: readonly number[], allowedMs: number): string[] {
  if (assumedMs.length === 0) return [];
  const usualMs = median(assumedMs);
  const longestMs = Math.max(0, ...writesOf(tried.costs));
  if (longestMs <= usualMs + allowedMs || !outlastsThreadStalls(longestMs, tried)) return [];
  return [`The disk delayed elections: a write took up to ${inMs(longestMs)} instead of ${inMs(usualMs)}.`];
}

/** A write also lasts long if its node is paused, which is not the disk's fault. */
function outlastsThreadStalls(writeMs: number, { runs }: CellResult): boolean {
  return runs.every(({ longestStall }) => writeMs > notable * (longestStall?.ms ?? 0));
}

function stallsIn({ cell, elections }: CellResult): string[] {
  const struck = elections.filter(isFaultInduced);
  const quiet = struck.filter((election) => !isDisturbed(election, cell));
  const stalled = struck.length - quiet.length;
  if (stalled === 0) return [];
  const quietMs = quiet.flatMap(({ electedMs }) => electedMs ?? []);
  const rest =
    quietMs.length === 0 ? '' : `; without them the mean is ${summarize(quietMs).mean.toFixed(1)} ms`;
  return [`The machine stalled during ${stalled} of ${counted(struck.length, 'election')}${rest}.`];
}

function otherCost(what: string, assumedMs: readonly number[], seenMs: readonly number[]): string[] {
  if (assumedMs.length === 0 || seenMs.length === 0) return [];
  const before = median(assumedMs);
  const now = median(seenMs);
  if (now <= notable * before && before <= notable * now) return [];
  return [`${what} took ${now.toFixed(2)} ms, but the advice assumed ${before.toFixed(2)} ms.`];
}

function otherSplits(expected: number, seen: number): string[] {
  // Allow three standard deviations of a Poisson count, plus one for very small counts.
  if (Math.abs(seen - expected) <= 3 * Math.sqrt(expected) + 1) return [];
  return [`${counted(seen, 'split vote')} occurred, but ${expected.toFixed(1)} were expected.`];
}
