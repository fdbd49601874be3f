/**
 * Is this build cheaper than another? `node dist/bench/two-builds.js FOLDER` takes a built checkout; without one, this build meets itself,
 * which shows the noise. The two take turns, each turn in a new process: in one process they would share their garbage.
 */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { median } from '../src/lab/statistics.js';
import { after, callAgain } from '../src/lab/throughput.js';
import { ask, figure, size } from './harness.js';

type Figures = Record<string, number>;

const own = fileURLToPath(new URL('../..', import.meta.url));
const { values, positionals } = parseArgs({
  options: { smoke: { type: 'boolean' }, turn: { type: 'string' } },
  allowPositionals: true,
});
if (values.turn === undefined) compare(positionals[0] ?? own);
else console.log(JSON.stringify(await measure(values.turn)));

function compare(other: string): void {
  if (!existsSync(join(other, 'dist/src/index.js'))) {
    console.error(`Expected FOLDER to be a built checkout, got ${other}`);
    process.exit(2);
  }
  const rounds = size(5, 1);
  ask(`This build beside another: medians of ${rounds} rounds`);
  const pairs = Array.from({ length: rounds }, (_, round) =>
    round % 2 === 0
      ? { theirs: turnOf(other), ours: turnOf(own) }
      : { ours: turnOf(own), theirs: turnOf(other) },
  );
  for (const name of Object.keys(pairs[0]?.ours ?? {})) {
    const of = (side: 'ours' | 'theirs'): string =>
      figure(median(pairs.map((pair) => pair[side][name] ?? NaN)));
    const ratios = pairs.map(({ ours, theirs }) => figure((ours[name] ?? NaN) / (theirs[name] ?? NaN)));
    console.log(`${name}: ${of('ours')} against ${of('theirs')}; by round ${ratios.join(', ')} times`);
  }
}

function turnOf(folder: string): Figures {
  const words = [...process.argv.slice(1), '--turn', folder];
  return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' })) as Figures;
}

async function measure(folder: string): Promise<Figures> {
  const library = pathToFileURL(join(folder, 'dist/src/index.js')).href;
  const { Cluster } = (await import(library)) as typeof import('../src/cluster/cluster.js');
  const beganMs = performance.now();
  await using cluster = await Cluster.start({ nodes: 3, store: 'memory' });
  await cluster.waitForLeader();
  const figures: Figures = { 'ms to the first leader': performance.now() - beganMs };
  const value = 'x'.repeat(100);
  const write = (): Promise<unknown> => cluster.propose(value);
  for (const clients of [1, 64, 1024]) {
    await callAgain(clients, write, after(size(3000, 20)));
    const { perSecond } = await callAgain(clients, write, after(size(2000, 20)));
    figures[`writes a second, ${clients} at once`] = perSecond;
  }
  return figures;
}
