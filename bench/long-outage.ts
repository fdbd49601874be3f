/** Measures how the time to analyze an election grows with the time without a quorum before it. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { median } from '../src/lab/result/statistics/statistics.js';
import { checkTarget, figure, printHeader, size } from './support/harness.js';
import { analysesOf, outages } from './support/outages.js';

const shortMs = size(10_000, 1000);
const rounds = size(15, 1);

printHeader(
  `Outages of ${shortMs / 1000} s and ${shortMs / 100} s with 7 nodes: medians of ${rounds} rounds`,
);
await using folder = await mkdtempDisposable(join(tmpdir(), 'electorate-outage-'));
for (const [name, outage] of Object.entries(outages)) {
  const short = await analysesOf(outage, shortMs, folder.path);
  const long = await analysesOf(outage, 10 * shortMs, folder.path);
  for (const command of ['up', 'replay', 'explain'] as const) {
    const shortTimesMs: number[] = [];
    const longTimesMs: number[] = [];
    for (let round = 0; round < rounds; round += 1) {
      shortTimesMs.push(await timeOf(short[command]));
      longTimesMs.push(await timeOf(long[command]));
    }
    const longMs = median(longTimesMs);
    checkTarget(
      `${command}, ${name} (${figure(longMs)} ms)`,
      longMs / median(shortTimesMs),
      '≤',
      15,
      'times',
    );
  }
}

/** Returns the CPU time of this thread, in ms. */
async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const before = process.threadCpuUsage();
  await work();
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1000;
}
