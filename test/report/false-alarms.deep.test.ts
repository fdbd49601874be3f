/** Counts the sweeps of equal cases whose headline claims a difference. */
import test from 'ava';
import { streamOf } from '../../src/base/random-streams.js';
import type { Election } from '../../src/lab/result/format/election.js';
import { drawBetween } from '../../src/raft/random.js';
import { sweepGridOf } from '../../src/report/sweep/grid.js';
import { electionLatency, latencyHeadline } from '../../src/report/sweep/latency-summary.js';
import { compareSweep } from '../../src/lab/sweep/pairs.js';
import { electionOf } from './fixture.js';
import { sweepOver } from './sweep-cases.js';

const sweeps = 200;

for (const [lists, turns] of [
  [{ nodes: [3, 5] }, 2],
  [{ nodes: [3, 5, 9] }, 5],
  [{ nodes: [3, 5, 9], electionTimeoutMs: [150, 300] }, 5],
] as const)
  for (const [offsetShare, noiseShare] of [
    [0, 0.2],
    [0.05, 0.2],
    [0.05, 0.01],
  ] as const)
    test(`at most 5 % of the sweeps of ${JSON.stringify(lists)} in ${turns} turns are false alarms, with offsets of ${offsetShare} and noise of ${noiseShare}`, (t) => {
      const random = streamOf(1, t.title);
      const uniform = (): number => drawBetween(random, 0, 1);
      const normal = (): number =>
        Math.sqrt(-2 * Math.log(1 - uniform())) * Math.cos(2 * Math.PI * uniform());
      const turn = (_: unknown, at: number): Election[] => {
        const clusterMs = 4 * (1 + offsetShare * normal());
        return Array.from({ length: 4 }, () => {
          const detect = 120 + 30 * uniform();
          const vote = clusterMs * Math.exp(noiseShare * normal());
          return electionOf(detect + vote, {
            run: at + 1,
            phases: { detect, lostRounds: 0, preVote: 0, vote, establish: 1, ready: 1 },
          });
        });
      };
      const alarms = Array.from({ length: sweeps }, () => {
        const { cells } = sweepOver(lists, () => Array.from({ length: turns }, turn).flat());
        return JSON.stringify(latencyHeadline(compareSweep(cells, sweepGridOf(cells), electionLatency))[0]);
      }).filter((headline) => !/too few samples to show|a tie/u.test(headline));
      t.log(`${alarms.length} of ${sweeps}`);
      t.true(alarms.length <= 0.05 * sweeps);
    });
