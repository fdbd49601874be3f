/** Under random simulated loads, the first lines of a report name a timeout at which the same run loses no leader. */
import test from 'ava';
import { stress } from '../../src/lab/experiments/stress.js';
import { createRandom, drawBetween } from '../../src/raft/random.js';
import { pauseFile, rowsOf } from '../lab/pause-file/pause-files.js';
import { seeded } from '../support/seeded.js';
import { textOf } from './sweep-cases.js';

const { seed: firstSeed, numRuns } = seeded(20, 2);

for (const kind of ['hog', 'stop', 'disk'])
  for (const lengths of ['fixed', 'random', 'recorded'])
    test(`three lines name a timeout that withstands ${kind} with ${lengths} lengths`, async (t) => {
      for (let seed = firstSeed; seed < firstSeed + numRuns; seed += 1) {
        const random = createRandom(seed);
        const pauseMs = Math.round(10 ** drawBetween(random, 1.5, 1.8));
        const periodMs = Math.round(pauseMs * drawBetween(random, 2, 3));
        let amount = `${lengths === 'random' ? '~' : ''}${pauseMs}/~${periodMs}`;
        if (lengths === 'recorded')
          amount = pauseFile(t, rowsOf([Math.ceil(pauseMs / 3), pauseMs, Math.ceil(pauseMs / 2)], periodMs));
        const options = {
          engine: 'simulation',
          contentions: [`${kind}:${amount}@current-leader`],
          durationMs: lengths === 'recorded' ? undefined : Math.max(500, 4 * periodMs),
          // Only a write meets a stall of the disk.
          clients: kind === 'disk' ? 1 : 0,
          clientIntervalMs: kind === 'disk' ? Math.ceil(pauseMs / 4) : undefined,
        } as const;
        const cluster = { nodes: 3, seed };
        const lines = textOf(await stress({ ...options, cluster }), 80).split('\n');
        const top = lines.slice(0, 3).join(' ');
        const named = [...top.matchAll(/timeout of (?:at least )?([\d,]+) ms/gu)].at(-1)?.[1];
        const electionTimeoutMs = Number((named ?? t.fail(top)).replace(',', ''));
        const { cells } = await stress({ ...options, cluster: { ...cluster, electionTimeoutMs } });
        t.is(cells[1]?.stability?.falseElections, 0, `seed ${seed}: ${top}`);
      }
    });
