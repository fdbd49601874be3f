/**
 * Measures the failover while nodes pause, with and without the rule `backdateHeartbeats`. Arguments select parts:
 *
 * - `latency`: the election latency in virtual time, beside that of `etcd` and the limit of any such protocol.
 * - `trade`: what the rule costs in false elections, also where the pauses of all nodes adjoin or overlap, and the latency of `standard` and `etcd` at an equal rate of them.
 * - `threads`: the mean latency on threads. It is checked against virtual time, for a crash and an isolation.
 * - `shared`: the leaders that a long timeout loses to pauses of the whole process, idle and beside busy loops.
 * - `busy`: the false elections on threads beside busy loops.
 */
import { availableParallelism } from 'node:os';
import type { ClusterOptions } from '../src/base/options/cluster-options.js';
import { burnInProcesses } from '../src/lab/contention/burners.js';
import { pausesOf } from '../src/lab/load/loads.js';
import { falseElectionsOf } from '../src/lab/result/figures/false-elections.js';
import type { CellResult } from '../src/lab/result/format/result.js';
import { summarize, type Summary } from '../src/lab/result/statistics/statistics.js';
import type { CellOptions } from '../src/lab/run/options/cell-options.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import { findingsOf } from '../src/lab/verdict/findings.js';
import { renderText } from '../src/report/render/text.js';
import { printHeader, size } from './support/harness.js';
import { soonestElectionMs } from './support/pause-limit.js';

const seed = 1;
const withoutRule: ClusterOptions = { rules: { backdateHeartbeats: false } };
const hourMs = 3_600_000;

const parts: Readonly<Record<string, () => Promise<void>>> = { latency, trade, threads, shared, busy };
const words = process.argv.slice(2).filter((word) => word !== '--smoke');
const unknown = words.find((word) => !Object.hasOwn(parts, word));
if (unknown !== undefined) {
  console.error(`Expected a part (${Object.keys(parts).join(', ')}), got ${unknown}`);
  process.exit(2);
}
printHeader('The failover while nodes pause');
for (const [name, part] of Object.entries(parts))
  if (words.length === 0 || words.includes(name)) await part();

async function latency(): Promise<void> {
  const elections = size(10_000, 10);
  const rows: string[][] = [];
  for (const [nodes, timeoutMs, contention] of [
    [3, 1000, 'hog:700/~5000@all'],
    [3, 150, 'hog:100/~600@all'],
    [5, 150, 'hog:100/~600@all'],
    [3, 150, 'stop:50/100@all'],
  ] as const) {
    const cells = await measure(
      { engine: 'simulation', contention, elections, durationMs: size(400 * timeoutMs, 5000) },
      [withoutRule, {}, { design: 'etcd' } as const].map((each) => ({
        ...each,
        nodes,
        electionTimeoutMs: timeoutMs,
      })),
    );
    const limits = pausesOf({ contention })
      .flatMap(({ cycle }) => cycle ?? [])
      .flatMap((cycle) =>
        Array.from({ length: elections }, (_, trial) =>
          soonestElectionMs({ nodes, timeoutMs, heartbeatMs: timeoutMs / 5, cycle }, trial),
        ),
      );
    rows.push([
      `${nodes} nodes, T = ${timeoutMs}, ${contention}`,
      ...cells.map(({ summary }) => percentilesOf(summary.electedMs)),
      percentilesOf(summarize(limits)),
      cells.map((each) => falseElectionsOf(each).count).join(' / '),
    ]);
  }
  print(['p50 / p90 / p99, ms', 'without the rule', 'standard', 'etcd', 'limit', 'false elections'], rows);
}

async function trade(): Promise<void> {
  const options = {
    engine: 'simulation',
    contention: 'hog:~80/~1000@all',
    elections: size(10_000, 10),
    durationMs: size(18 * hourMs, 60_000),
  } as const;
  const [off, on, etcd, longer] = (await measure(options, [
    withoutRule,
    {},
    { design: 'etcd' },
    { electionTimeoutMs: 180 },
  ])) as [CellResult, CellResult, CellResult, CellResult];
  // Pauses of exponential length make the logarithm of the rate nearly linear in the timeout.
  const share = Math.log(perHour(on) / perHour(etcd)) / Math.log(perHour(on) / perHour(longer));
  const equalMs = Math.round(150 + 30 * Math.min(2, Math.max(0, share || 0)));
  const equal = await measure(options, [{ electionTimeoutMs: equalMs }]);
  const names = ['without the rule', 'standard', 'etcd', 'standard'];
  print(
    [options.contention, 'T, ms', 'false elections', 'per hour', 'p50 / p90 / p99, ms'],
    [off, on, etcd, ...equal].map((each, at) => [
      names[at] ?? '',
      String(each.cell.cluster.electionTimeoutMs),
      String(falseElectionsOf(each).count),
      perHour(each).toFixed(0),
      percentilesOf(each.summary.electedMs),
    ]),
  );
  const rows: string[][] = [];
  for (const contention of ['hog:135/405@all', 'hog:135/~405@all']) {
    const dense = { ...options, contention, elections: 1, durationMs: size(450_000, 5000) };
    const cells = await measure(dense, [{ ...withoutRule, nodes: 3 }, { nodes: 3 }]);
    rows.push([contention, ...cells.map((each) => String(falseElectionsOf(each).count))]);
  }
  print(['False elections of 3 nodes in 450 s', 'without the rule', 'standard'], rows);
}

async function threads(): Promise<void> {
  const rows: string[][] = [];
  for (const fault of ['crash', 'isolate'] as const) {
    const options = { contention: 'hog:240/400@follower', fault, elections: size(200, 2) };
    const cluster = { ...withoutRule, nodes: 3, electionTimeoutMs: 300 };
    const real = await measure(options, [cluster]);
    const simulated = await measure({ ...options, engine: 'simulation', durationMs: 5000 }, [cluster]);
    rows.push([fault, ...[...real, ...simulated].map(({ summary }) => meanOf(summary.electedMs))]);
  }
  print(
    ['3 nodes without the rule, T = 300, hog:240/400@follower', 'mean on threads, ms', 'simulated'],
    rows,
  );
}

async function shared(): Promise<void> {
  const pauses = size(100, 2);
  const options = { contention: 'stop:1300/2100', fault: null, runs: 1, durationMs: 2100 * pauses };
  const rows: string[][] = [];
  for (const loopCount of [0, 4 * availableParallelism()]) {
    // As a further load of the case, the loops would be children of the cluster's process, and would pause with it.
    const loops = await burnInProcesses(loopCount, 0);
    const cells = await measure(options, [{ nodes: 3, electionTimeoutMs: 1000 }]).finally(loops.end);
    rows.push([String(loopCount), ...cells.map((each) => String(falseElectionsOf(each).count))]);
  }
  print(['Busy loops beside 3 nodes on threads, T = 1000', `leaders lost in ${pauses} pauses`], rows);
}

async function busy(): Promise<void> {
  const rows: string[][] = [];
  for (const loops of [size(32, 2), size(64, 4)]) {
    const options = { contention: `burners:${loops}`, runs: size(10, 1), durationMs: size(10_000, 500) };
    const cells = await measure(options, [withoutRule, {}]);
    const counts = cells.map(falseElectionsOf);
    rows.push([
      String(loops),
      ...counts.map(({ count, observedMs }) => `${count} in ${(observedMs / 1000).toFixed(0)} s`),
    ]);
  }
  print(['False elections beside busy loops', 'without the rule', 'standard'], rows);
}

/** Measures the clusters in one experiment, so that they take turns and get the same pauses. */
async function measure(
  options: CellOptions,
  clusters: readonly ClusterOptions[],
): Promise<readonly CellResult[]> {
  const cases = clusters.map((cluster) => ({ ...options, cluster: { ...cluster, seed } }));
  const result = await runExperiment('bench', cases);
  // The false elections are what is measured, so the verdict of a stress test does not apply.
  const findings = findingsOf(result, 'command', 'limits');
  if (findings.length > 0) {
    console.error(findings.map(({ message }) => message).join('\n'));
    process.exitCode = 1;
  }
  return result.cells;
}

function perHour(measured: CellResult): number {
  const { count, observedMs } = falseElectionsOf(measured);
  return (count * hourMs) / observedMs;
}

function meanOf(summary: Summary | null): string {
  return `${summary?.mean.toFixed(0)} (95 % CI ${summary?.meanCi95?.map((ms) => ms.toFixed(0)).join(' to ') ?? 'unknown'})`;
}

function percentilesOf(summary: Summary | null): string {
  return [summary?.p50, summary?.p90, summary?.p99].map((ms) => ms?.toFixed(0) ?? '-').join(' / ');
}

function print(head: readonly string[], rows: readonly (readonly string[])[]): void {
  console.log(`${renderText({ blocks: [{ type: 'table', head, rows }] }, { columns: 160 })}\n`);
}
