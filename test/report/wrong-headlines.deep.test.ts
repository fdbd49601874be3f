/** Draws small sweeps from large simulated results, whose differences are known, and counts the wrong headlines. */
import test from 'ava';
import { streamOf } from '../../src/base/random-streams.js';
import { percent } from '../../src/base/text/format.js';
import type { Election } from '../../src/lab/result/format/election.js';
import type { CellResult } from '../../src/lab/result/format/result.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { drawUint32 } from '../../src/raft/random.js';
import { renderText } from '../../src/report/render/text.js';
import { sweepGridOf } from '../../src/report/sweep/grid.js';
import { electionLatency, latencyHeadline } from '../../src/report/sweep/latency-summary.js';
import { compareSweep } from '../../src/lab/sweep/pairs.js';
import { measuredOf } from './fixture.js';

const sweeps = 200;
const cluster = { profile: 'vanilla', seed: 1 } as const;
const { cells: populations } = await runExperiment(
  'bench',
  [
    { name: 'clean', cluster },
    { name: 'lossy', cluster, linkLoss: 0.15 },
    { name: 'shifted', cluster: { ...cluster, electionTimeoutMs: 300, electionJitterMs: 150 } },
    { name: 'narrow', cluster: { ...cluster, electionJitterMs: 25 }, linkDelay: 5 },
    { name: 'wide', cluster, linkDelay: 5 },
  ].map((options) => ({ ...options, engine: 'simulation', elections: 1000 })),
);

/** A simulation has a cluster for each election. On threads, a case has five turns, of which one may stall. */
type Turns = 'simulated' | 'in turns' | 'with a stalled turn';

/** The risks of the intervals and of the tails add up to 6.7 %. */
const anyDifference = /longer/u;
const missedTail = /^(?!.*(?:tail is longer with "1"|longer with "0".* tail is shorter|longer with "1"))/u;
const anyTail = /tail/u;

const kinds: [what: string, cases: string[], count: number, turns: Turns, wrong: RegExp, maxShare: number][] =
  [
    ['claim a difference', ['clean', 'clean'], 60, 'simulated', anyDifference, 0.07],
    ['claim a difference', ['lossy', 'lossy'], 300, 'simulated', anyDifference, 0.07],
    ['claim a difference', ['narrow', 'narrow', 'narrow', 'narrow'], 60, 'simulated', anyDifference, 0.07],
    ['claim a tail', ['lossy', 'lossy'], 20, 'simulated', anyTail, 0.02],
    ['claim a tail', ['lossy', 'lossy'], 60, 'simulated', anyTail, 0.02],
    ['claim a tail', ['clean', 'shifted'], 60, 'simulated', anyTail, 0],
    ['claim a tail', ['clean', 'clean'], 60, 'with a stalled turn', anyTail, 0.02],
    ['claim a tail', ['lossy', 'lossy'], 60, 'with a stalled turn', anyTail, 0.03],
    ['claim a full tie', ['clean', 'lossy'], 60, 'simulated', /a tie within/u, 0],
    ['miss the tail', ['clean', 'lossy'], 60, 'simulated', missedTail, 0.2],
    ['miss the tail', ['clean', 'lossy'], 60, 'in turns', missedTail, 0.3],
    ['miss the tail', ['clean', 'lossy'], 300, 'simulated', missedTail, 0],
    ['miss the tail', ['wide', 'narrow'], 60, 'simulated', missedTail, 0.2],
    [
      'miss a direction',
      ['wide', 'narrow'],
      300,
      'simulated',
      /^(?!.*longer with "0".* tail is shorter)/u,
      0,
    ],
  ];

for (const [what, cases, count, turns, wrong, maxShare] of kinds)
  test(`at most ${percent(maxShare)} of the sweeps of ${cases.join(', ')} ${what}: ${count} elections, ${turns}`, (t) => {
    const random = streamOf(1, `${cases.join()} ${count}`);
    const draw = (name: string, index: number): CellResult => {
      const population = populations.find(({ cell }) => cell.name === name) as CellResult;
      const elections = Array.from({ length: count }, (_, at) => {
        const election = population.elections[drawUint32(random) % population.elections.length] as Election;
        const run = 1 + (turns === 'simulated' ? at : Math.floor((5 * at) / count));
        const stallMs = turns === 'with a stalled turn' && index === 1 && run === 3 ? 400 : 0;
        return { ...election, run, electedMs: election.electedMs && election.electedMs + stallMs };
      });
      const engine = turns === 'simulated' ? 'simulation' : 'threads';
      const cell = { ...population.cell, name: `${index}`, varied: {}, engine } as const;
      return measuredOf({ ...population, cell, elections });
    };
    const headlines = Array.from({ length: sweeps }, () => {
      const cells = cases.map(draw);
      const blocks = latencyHeadline(compareSweep(cells, sweepGridOf(cells), electionLatency));
      return renderText({ blocks }, { columns: 1000 });
    }).filter((headline) => wrong.test(headline));
    t.log(`${headlines.length} of ${sweeps}`);
    t.true(headlines.length <= maxShare * sweeps, headlines[0]);
  });
