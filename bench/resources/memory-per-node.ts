/**
 * Measures the memory cost of one more node. Each cluster size runs in its own process, and the result is the
 * slope of a linear fit.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { linearRegression } from 'simple-statistics';
import { measureWarmNodes } from '../../src/runtime/supervision/warm-up/measured.js';
import { settle } from '../../src/lab/faults/settle.js';
import { Cluster } from '../../src/cluster/cluster.js';
import { checkTarget, printHeader, figure, isSmoke } from '../support/harness.js';

measureWarmNodes();

const megabyte = 2 ** 20;
const [, , mode, nodes] = process.argv;
if (mode === '--child') await measureOne(Number(nodes));
else await measureSlope();

async function measureOne(count: number): Promise<void> {
  await using cluster = await Cluster.start({ nodes: count, seed: 1 });
  await settle(cluster, AbortSignal.timeout(60_000));
  console.log(process.memoryUsage.rss());
}

async function measureSlope(): Promise<void> {
  printHeader('Resident memory by number of nodes, disk store');
  const points: [number, number][] = [];
  for (const count of isSmoke ? [5, 10] : [5, 10, 15, 20, 25]) {
    const child = [fileURLToPath(import.meta.url), '--child', String(count)];
    const { stdout } = await promisify(execFile)(process.execPath, child);
    points.push([count, Number(stdout) / megabyte]);
    console.log(`${count} nodes: ${figure(Number(stdout) / megabyte)} MB`);
  }
  checkTarget('memory growth', linearRegression(points).m, '≤', 12, 'MB per node');
}
