/**
 * Checks the designs `etcd`, `hashicorp` and `sofajraft` against the libraries that they model:
 * `node dist/bench/designs.js [faults] [latency] [pauses] [--svg FOLDER]`. `faults` runs the Go libraries in virtual
 * time. `latency` runs all three in real time and draws the chart, and `pauses` stops whole processes, so both need a
 * quiet machine. A library whose tools are missing is skipped. A full run exits with 1 if a design differs from its
 * library in a case that `model-scope.ts` claims.
 *
 * A design differs if its p50 is off by more than 10 %, or its share of lost leaders by more than 10 points. The shares
 * that differ because of etcd/raft's ticks cannot fail the run. A case has at least 100 trials, and more near a bound.
 *
 * The Go libraries run unchanged, in virtual time under `testing/synctest`. etcd/raft has `PreVote`, `CheckQuorum` and
 * ten ticks per election timeout. In real time, logs are in memory, and SOFAJRaft uses TCP on loopback.
 *
 * A full run takes ten minutes. It needs Go 1.27 or later, and Maven and JDK 25 or later for SOFAJRaft.
 */
import { parseArgs } from 'node:util';
import { agrees, electedShare, percentile } from './support/design-agreement.js';
import { baseCase, labelOf, realTimeCases, virtualTimeCases } from './support/design-cases.js';
import { writeChart } from './support/design-chart.js';
import { compareInRealTime, compareInVirtualTime, type Comparison } from './support/design-latency.js';
import { comparePauses } from './support/design-pauses.js';
import { isInScope } from './support/design-simulation.js';
import { figure, isSmoke, printHeader } from './support/harness.js';
import { buildGoDriver, buildJavaDriver, findGo, findJava, type Command } from './support/peer-drivers.js';

const allParts = ['faults', 'latency', 'pauses'];

const { values, positionals } = parseArgs({
  options: { smoke: { type: 'boolean' }, svg: { type: 'string' } },
  allowPositionals: true,
});
const unknown = positionals.find((name) => !allParts.includes(name));
if (unknown !== undefined) {
  console.error(`Expected PART to be one of ${allParts.join(', ')}, got ${unknown}`);
  process.exit(2);
}
const parts = positionals.length > 0 ? positionals : allParts;
if (values.svg !== undefined && !parts.includes('latency')) {
  console.error(`Expected --svg to come with the part latency, got ${parts.join(', ')}`);
  process.exit(2);
}
const go = findGo();
const java = parts.includes('latency') ? findJava() : null;
if (go === null && java === null) process.exit(0);
printHeader(`Election designs vs. the real libraries (${[go, java].filter(Boolean).join(', ')})`);
const goDriver = go === null ? null : buildGoDriver();

if (parts.includes('faults') && goDriver !== null) await checkInVirtualTime(goDriver);
if (parts.includes('latency')) await checkInRealTime(java === null ? null : buildJavaDriver());
if (parts.includes('pauses') && goDriver !== null) await comparePauses(goDriver);

async function checkInVirtualTime(driver: Command): Promise<void> {
  printHeading('Virtual time');
  const queue = virtualTimeCases.values();
  const work = async (): Promise<void> => {
    for (const each of queue) check(await compareInVirtualTime(each, driver));
  };
  await Promise.all([work(), work()]);
}

async function checkInRealTime(javaDriver: Command | null): Promise<void> {
  printHeading('Real time');
  const comparisons: Comparison[] = [];
  for (const each of realTimeCases) {
    const driver = each.design === 'sofajraft' ? javaDriver : goDriver;
    if (driver === null) continue;
    const comparison = await compareInRealTime(each, driver);
    check(comparison);
    comparisons.push(comparison);
  }
  if (values.svg !== undefined) await writeChart(comparisons, values.svg);
}

function printHeading(time: string): void {
  const { nodes, timeoutMs } = baseCase;
  console.log(`\n${time}: p50 / p90 in ms, by default with ${nodes} nodes and a timeout of ${timeoutMs} ms`);
}

function check(comparison: Comparison): void {
  const { case: each, libraryMs, designMs } = comparison;
  const outcome = agrees(comparison) ? 'agrees' : 'DIFFERS';
  const verdict = isInScope(each) ? outcome : 'outside';
  const library = percentile(libraryMs, 0.5);
  const design = percentile(designMs, 0.5);
  const difference = Number.isFinite(library + design)
    ? `: ${(100 * (design / library - 1)).toFixed(1)} %`
    : '';
  console.log(
    `${verdict.padEnd(9)}${labelOf(each)}: library ${describe(libraryMs)}, design ${describe(designMs)}${difference}`,
  );
  if (verdict === 'DIFFERS' && !isSmoke) process.exitCode = 1;
}

function describe(samplesMs: readonly number[]): string {
  const latencies = [0.5, 0.9]
    .map((share) => percentile(samplesMs, share))
    .map((ms) => (ms === Infinity ? 'none' : figure(ms)));
  return `${latencies.join(' / ')} (${Math.round(100 * electedShare(samplesMs))} % of ${samplesMs.length} elect)`;
}
