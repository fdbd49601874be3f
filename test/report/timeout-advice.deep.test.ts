/** The timeout that a report names for a random file holds in every design, with and without clients. */
import test from 'ava';
import { designNames } from '../../src/base/options/designs.js';
import { stress } from '../../src/lab/experiments/stress.js';
import { toleratedShare } from '../../src/lab/result/cases/tolerance.js';
import { createRandom, drawBetween, type RandomState } from '../../src/raft/random.js';
import { pauseFile } from '../lab/pause-file/pause-files.js';
import { seeded } from '../support/seeded.js';
import { textOf } from './sweep-cases.js';

const { seed: firstSeed, numRuns } = seeded(20, 2);

/** Half of the rests are far shorter than a heartbeat interval, so that pauses come in bursts. */
function randomRows(random: RandomState): string {
  const scaleMs = 10 ** drawBetween(random, 1.3, 3.2);
  let startMs = 0;
  const rows = Array.from({ length: 12 }, () => {
    const lengthMs = scaleMs * drawBetween(random, 0.05, 1);
    const isBurst = drawBetween(random, 0, 1) < 0.5;
    const row = `${startMs.toFixed(2)}ms,${lengthMs.toFixed(2)}ms`;
    startMs += lengthMs + (isBurst ? drawBetween(random, 1, 10) : drawBetween(random, 10, 2000));
    return row;
  });
  return rows.join('\n');
}

for (const design of designNames)
  test(`at the timeout named for a random file, ${design} loses no leader and keeps its margin`, async (t) => {
    for (let seed = firstSeed; seed < firstSeed + numRuns; seed += 1) {
      const kind = seed % 2 === 0 ? 'hog' : 'stop';
      const contentions = [`${kind}:${pauseFile(t, randomRows(createRandom(seed)))}@current-leader`];
      const options = { engine: 'simulation', contentions } as const;
      const cluster = { design, nodes: seed % 3 === 0 ? 5 : 3, seed };
      const report = textOf(await stress({ ...options, clients: 0, cluster }));
      const electionTimeoutMs = Number(/Use a timeout of ([\d,]+) ms/u.exec(report)?.[1]?.replace(',', ''));
      for (const clients of [0, 2]) {
        const { cells } = await stress({ ...options, clients, cluster: { ...cluster, electionTimeoutMs } });
        const { cell, stability } = cells[1] ?? {};
        const about = `seed ${seed}, ${clients} clients, ${electionTimeoutMs} ms: ${JSON.stringify(stability)}`;
        t.is(stability?.falseElections, 0, about);
        t.true(Number(stability?.longestGapShare) < 0.8 * toleratedShare(cell?.cluster), about);
      }
    }
  });
