/** Counts how often equal set-ups of ten elections fail a comparison, where their latencies vary most. */
import test from 'ava';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';

const trials = 500;
const vanilla = { profile: 'vanilla' } as const;

for (const options of [
  {},
  { cluster: vanilla },
  { cluster: vanilla, linkDelay: 10 },
  { linkLoss: 0.1 },
  { linkLoss: 0.2, clients: 1 },
  { linkLoss: 0.1, cluster: vanilla },
  { fault: 'transfer' },
  { fault: 'transfer', linkLoss: 0.1, clients: 1 },
] satisfies readonly CellOptions[])
  test.serial(`equal set-ups fail at most once in a hundred: ${JSON.stringify(options)}`, async (t) => {
    const given: CellOptions = options;
    const all = await runExperiment('bench', [
      { ...given, engine: 'simulation', elections: 20 * trials, cluster: { ...given.cluster, seed: 1 } },
    ]);
    const sideOf = (at: number) => [
      {
        ...all,
        cells: all.cells.map((each) => ({
          ...each,
          stability: undefined,
          elections: each.elections.slice(10 * at, 10 * (at + 1)),
        })),
      },
    ];
    const failures = Array.from({ length: trials }, (_, at) =>
      compareCases(sideOf(2 * at), sideOf(2 * at + 1), null),
    ).filter(
      ({ cells, problems }) =>
        cells.some(({ figures }) => figures.some(({ regressed }) => regressed)) ||
        problems.some(({ type }) => type !== 'note'),
    );
    t.log(`${failures.length} of ${trials}`);
    t.true(failures.length <= trials / 100);
  });
