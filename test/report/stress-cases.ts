/** Builds the cases of a stress test from short sketches, and checks them against limits. */
import { withTimeout } from '../../src/lab/result/cases/case-design.js';
import type { Election } from '../../src/lab/result/format/election.js';
import type { CellResult } from '../../src/lab/result/format/result.js';
import type { Run, RunLoad } from '../../src/lab/result/format/run.js';
import { summarize } from '../../src/lab/result/statistics/statistics.js';
import { checkLimits } from '../../src/lab/verdict/check-limits.js';
import { parseLimits } from '../../src/lab/verdict/limits.js';
import { declareLoad } from '../../src/lab/load/declared-load.js';
import { parseLoads } from '../../src/lab/load/parse.js';
import { cellOf, clientsOf, measuredOf, needlessOf, resultOf, runOf, unwon } from './fixture.js';

/** How a case differs from one quiet run. With `runs`, it has one run for each entry. */
export interface Sketch extends Partial<Run> {
  readonly runs?: readonly Partial<Run>[];
  readonly elections?: readonly Election[];
  readonly cell?: Partial<CellResult['cell']>;
}

export const pause = 'stop:90/100@current-leader';
export const broke: Sketch = { elections: [needlessOf('runQueue')] };
export const averted: Sketch = { elections: [needlessOf('runQueue', { ...unwon, outcome: 'saved' })] };
export const throttled: Sketch = { commandQuota: { cpus: 0.5, throttled: 0.2 } };
export const idle: Sketch = { exerted: false };
export const skipped: Sketch = { missing: { type: 'skipped', reason: 'no cgroup' } };
export const halfFailed: Sketch = { runs: [{}, { missing: { type: 'failed', reason: 'out of memory' } }] };
const base = cellOf({ contention: 'none' }, []).cell;

export function gap(share: number): Partial<Run> {
  return { heartbeatGaps: summarize([share]) };
}

export function writes(
  p99Ms: number,
  acknowledged = 1000,
  sent = 1000,
  p50Ms: number = p99Ms / 2,
): Partial<Run> {
  const latency = { p50Ms, p99Ms, maxMs: 2 * p99Ms };
  return {
    clients: { ...clientsOf(30), sent, acknowledged, latency },
  };
}

export function led(
  contention: string,
  ledMs: number,
  othersLedMs: number,
  changes: Partial<RunLoad> = {},
): Partial<Run> {
  const measured = { exerted: true, nodes: ['n1'], ledMs, othersLedMs, ...changes };
  return { loads: parseLoads(contention).map((load) => ({ ...declareLoad(load), ...measured })) };
}

export function caseOf(
  contention: string,
  sketch: Sketch = {},
  varied: CellResult['cell']['varied'] = {},
): CellResult {
  const { runs: each = [{}], elections = [], cell, ...common } = sketch;
  const timeoutMs = varied['electionTimeoutMs'];
  const cluster = typeof timeoutMs === 'number' ? withTimeout(base.cluster, timeoutMs) : base.cluster;
  return measuredOf({
    cell: { ...base, cluster, name: contention, contention, varied: { contention, ...varied }, ...cell },
    elections,
    runs: each.map((run, at) => runOf({ run: at + 1, ...common, ...run })),
    throughput: [],
    costs: { message: [], candidateWrite: [], voterWrite: [], logWrite: [], notice: [] },
  });
}

/** The cases of each contention, at timeouts of 100, 200 and 300 ms. */
export function sweep(loads: Readonly<Record<string, readonly Sketch[]>>, varied: object = {}): CellResult[] {
  return Object.entries(loads).flatMap(([contention, sketches]) =>
    sketches.map((sketch, at) =>
      caseOf(contention, sketch, { electionTimeoutMs: 100 * (at + 1), ...varied }),
    ),
  );
}

export function gate(limits: string, ...cells: CellResult[]): { passed: boolean; text: string } {
  const parsed = parseLimits([limits], 'stress', [{ fault: 'crash' }]).limits;
  const { passed, sentences } = checkLimits(resultOf('stress', cells), parsed);
  return { passed, text: sentences.map(({ text }) => text).join('\n') };
}

/** The slowest write of each step of a run. */
export function steps(...clientMs: (number | null)[]): Partial<Run> {
  const zeros = clientMs.map(() => 0);
  const load = { stalled: zeros, cpuWait: zeros, throttled: zeros, writing: zeros, mainBusy: zeros };
  const leader = clientMs.map(() => 'n1');
  return {
    series: { stepMs: 1000, load, gapMs: zeros, sharedGapMs: zeros, timedOutMs: zeros, clientMs, leader },
  };
}
