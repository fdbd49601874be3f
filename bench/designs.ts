/**
 * Checks the designs `etcd`, `hashicorp` and `sofajraft` against the libraries that they model:
 * `node dist/bench/designs.js [latency] [pauses] [--svg FOLDER]`. A library whose tools are missing is skipped.
 * A full run exits with 1 if a simulated latency on lossless links is more than 5 % off at the p50, or 10 % at the p90.
 */
import { parseArgs } from 'node:util';
import { medianInterval, summarize } from '../src/lab/result/statistics.js';
import { writeChart } from './support/design-chart.js';
import { compareLatency, type Comparison } from './support/design-latency.js';
import { comparePauses } from './support/design-pauses.js';
import { figure, isSmoke, printHeader } from './support/harness.js';
import { buildGoDriver, buildJavaDriver, findGo, findJava } from './support/peer-drivers.js';

const allParts = ['latency', 'pauses'];
const boundPercent = { p50: 5, p90: 10 };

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
const [go, java] = [findGo(), parts.includes('latency') ? findJava() : null];
if (go === null && java === null) process.exit(0);
printHeader(`Election designs vs. the real libraries (${[go, java].filter(Boolean).join(', ')})`);
const goDriver = go === null ? null : buildGoDriver();

if (parts.includes('latency')) {
  const comparisons = await compareLatency(goDriver, java === null ? null : buildJavaDriver());
  for (const comparison of comparisons) checkLatency(comparison);
  if (values.svg !== undefined) await writeChart(comparisons, values.svg);
}
if (parts.includes('pauses') && goDriver !== null) await comparePauses(goDriver);

function checkLatency({ design, nodes, timeoutMs, links, ticks, realMs, simulatedMs }: Comparison): void {
  const [real, simulated] = [summarize(realMs), summarize(simulatedMs)];
  const setup = [design, `${nodes} nodes`, `timeout ${timeoutMs} ms`];
  if (ticks !== undefined) setup.push(`${ticks} ticks`);
  if (links?.linkDelay !== undefined) setup.push(`${links.linkDelay} ms delay`);
  if (links?.linkLoss !== undefined) setup.push(`${100 * links.linkLoss} % loss`);
  console.log(`\n${setup.join(', ')}: ${real.count} real and ${simulated.count} simulated elections`);
  for (const key of ['p50', 'p90'] as const) {
    const percent = 100 * (simulated[key] / real[key] - 1);
    const isWithin = Math.abs(percent) <= boundPercent[key];
    const interval = key === 'p50' ? medianInterval(realMs) : null;
    const error = interval === null ? '' : ` (95 % CI ${interval.map(figure).join('–')})`;
    console.log(
      `${isWithin ? 'reached' : 'MISSED '}  ${key}: library ${figure(real[key])} ms${error}, design ${figure(simulated[key])} ms: ${percent.toFixed(1)} % (aim ±${boundPercent[key]})`,
    );
    // With loss, about a tenth of the elections need a second round, so the p90 varies widely.
    if (!isWithin && !isSmoke && links?.linkLoss === undefined) process.exitCode = 1;
  }
}
