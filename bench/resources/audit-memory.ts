/** Measures the peak memory of a simulated cluster with and without `audit`. Each run has its own process. */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { Cluster } from '../../src/cluster/cluster.js';
import { checkTarget, figure, isSmoke, printHeader, size } from '../support/harness.js';

/** Values of about 100 kB as JSON. Small objects take several times that on the heap. */
const values = {
  strings: () => 'x'.repeat(100_000),
  objects: () => Array.from({ length: 2000 }, (_, id) => ({ id, name: `customer-${id}`, balance: id * 100 })),
};

interface Run {
  readonly shape: keyof typeof values;
  readonly megabytes: number;
  readonly commands: number;
  readonly audit: boolean;
}

const [, , mode, json = ''] = process.argv;
if (mode === '--child') await measure(JSON.parse(json) as Run);
else compare();

async function measure({ shape, megabytes, commands, audit }: Run): Promise<void> {
  const stateMachine = new URL('../../src/machine/map.js', import.meta.url);
  const cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, audit, stateMachine });
  for (let key = 0; key < megabytes * 10; key += 1)
    await cluster.propose({ set: `${key}`, to: values[shape]() });
  for (let count = 0; count < commands; count += 1) await cluster.propose({ set: 'count', to: count });
  await cluster.stop();
  console.log(process.resourceUsage().maxRSS / 1024);
}

function compare(): void {
  printHeader('Peak resident memory with and without the audit, 3 simulated nodes');
  for (const shape of ['strings', 'objects'] as const)
    for (const megabytes of isSmoke ? [0.1] : [0.5, 2]) {
      const run = { shape, megabytes, commands: size(40, 2) };
      const plain = peakOf({ ...run, audit: false });
      const audited = peakOf({ ...run, audit: true });
      const what = `${megabytes} MB of ${shape}, ${figure(audited)} MB against ${figure(plain)} MB`;
      checkTarget(what, audited / plain, '≤', 3, 'times');
    }
}

function peakOf(run: Run): number {
  const child = [fileURLToPath(import.meta.url), '--child', JSON.stringify(run)];
  return Number(execFileSync(process.execPath, child, { encoding: 'utf8' }));
}
