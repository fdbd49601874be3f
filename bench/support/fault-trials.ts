/**
 * What the checks of `--fault` share: their cases, a series of trials on one cluster, and the verdict.
 *
 * Each fault is injected 30 times into one cluster of three nodes, with and without priorities. Two medians of the
 * election latency disagree if they differ by more than 15 % and more than 5 ms, but this build may be faster than
 * another by any amount. `kill` runs on processes. `start` has a new cluster in each trial, and no case with
 * priorities.
 */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { faultNames, type FaultName } from '../../src/lab/model/faults.js';
import type { CellResult } from '../../src/lab/result/format/result.js';
import { median } from '../../src/lab/result/statistics/statistics.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import { figure, isSmoke, size } from './harness.js';

/** The measurements of one case. */
export interface Trials {
  /** The election latency of each trial in order, or null if the trial had no winner. */
  readonly electedMs: readonly (number | null)[];
  readonly costs: CellResult['costs'];
}

/** Two medians may differ by this share, which covers the sampling error of ten trials. */
const toleratedShare = 0.15;
/** They may always differ by this much, because scheduling dominates an election that waits for no timeout. */
const toleratedMs = 5;

/** Returns the cases for `all` or a comma-separated list of faults. Exits if a name is unknown. */
export function faultCases(list: string): CellOptions[] {
  const names = list === 'all' ? faultNames : list.split(',');
  return names.flatMap((name) => {
    const fault = faultNames.find((known) => known === name);
    if (fault !== undefined) return casesOf(fault);
    console.error(`Expected --fault to be all or a list of ${faultNames.join(', ')}, got ${list}`);
    return process.exit(2);
  });
}

function casesOf(fault: FaultName): CellOptions[] {
  // With three nodes, the faults soon hit a node for the second time.
  const cluster: ClusterOptions = {
    nodes: 3,
    seed: 1,
    placement: fault === 'kill' ? 'processes' : 'threads',
  };
  const plain: CellOptions = { name: fault, fault, elections: size(30, 3), cluster };
  // Priorities have no effect on the first election.
  if (fault === 'start') return [plain];
  return [
    plain,
    { ...plain, name: `${fault} with priorities`, cluster: { ...cluster, priorities: { n1: 2 } } },
  ];
}

/** Runs a case on a built checkout, in a new process. It runs alone, because a sweep would renew its cluster. */
export function runTrials(build: string, options: CellOptions): Trials {
  const program = fileURLToPath(new URL('fault-trials-turn.js', import.meta.url));
  const words = [program, build, JSON.stringify(options)];
  return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' })) as Trials;
}

/**
 * Prints the medians of two series of trials, and whether they agree. A miss sets the exit code to 1, except in a smoke
 * run. With `atMost`, the measured series may be faster by any amount.
 */
export function checkMedians(
  what: string,
  measured: Trials['electedMs'],
  relation: 'near' | 'atMost',
  reference: Trials['electedMs'],
): void {
  const measuredMs = medianOf(measured);
  const referenceMs = medianOf(reference);
  const excessMs = relation === 'near' ? Math.abs(measuredMs - referenceMs) : measuredMs - referenceMs;
  const isReached =
    Number.isFinite(excessMs) && excessMs <= Math.max(toleratedMs, toleratedShare * referenceMs);
  console.log(
    `${isReached ? 'reached' : 'MISSED '}  ${what}: p50 ${figure(measuredMs)} vs. ${figure(referenceMs)} ms`,
  );
  if (!isReached && !isSmoke) process.exitCode = 1;
}

function medianOf(electedMs: Trials['electedMs']): number {
  return median(electedMs.map((ms) => ms ?? Infinity));
}
