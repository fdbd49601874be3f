/** Random pairs of small results, sound and flawed, and the verdict that a script gets for them. */
import * as fc from 'fast-check';
import { compareTurns } from '../../../src/lab/comparison/compare.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import type { Run } from '../../../src/lab/result/format/run.js';
import type { CellOptions } from '../../../src/lab/run/options/cell-options.js';
import {
  cellOf,
  clientsOf,
  electionOf,
  measuredOf,
  needlessOf,
  resultOf,
  runOf,
  throughputOf,
} from '../../report/fixture.js';

export interface Pair {
  readonly a: Result[];
  readonly b: Result[];
  /** The value of `--max-regression`. */
  readonly percent: number | null;
}

export type Verdict = 'passed' | 'regressed' | 'failed';

const kinds = ['bench', 'simulated bench', 'writes', 'stress', 'simulated stress'] as const;
const flaws = ['failedRun', 'diverged', 'incomplete', 'olderMethod', 'extraCase', 'lostLeaders'] as const;

interface Side {
  readonly samples: number;
  readonly ms: number;
  readonly seed: number;
  readonly flaw: (typeof flaws)[number] | null;
}

const side: fc.Arbitrary<Side> = fc.record({
  samples: fc.constantFrom(1, 2, 3, 8, 8),
  ms: fc.constantFrom(100, 100, 103, 120, 180, 400),
  seed: fc.constantFrom(1, 1, 2),
  flaw: fc.oneof({ arbitrary: fc.constant(null), weight: 3 }, fc.constantFrom(...flaws)),
});

export const pairs: fc.Arbitrary<Pair> = fc
  .record({
    kind: fc.constantFrom(...kinds),
    first: side,
    second: side,
    rounds: fc.constantFrom(1, 1, 2, 3),
    percent: fc.constantFrom(null, 0, 5, 150),
  })
  .map(({ kind, first, second, rounds, percent }) => ({
    a: Array.from({ length: rounds }, () => resultFor(kind, first)),
    b: Array.from({ length: rounds }, () => resultFor(kind, second)),
    percent,
  }));

/** Does what the manual's example does. */
export function verdictOfScript({ a, b, percent }: Pair): Verdict {
  try {
    const cases = compareTurns(a, b, percent === null ? undefined : `${percent}%`);
    return cases.some(({ figures }) => figures.some(({ regressed }) => regressed)) ? 'regressed' : 'passed';
  } catch (error) {
    if (Reflect.get(Object(error), 'code') !== 'invalidOption') throw error;
    return 'failed';
  }
}

/** Builds a stress case with a client and without a fault. */
export function stressCaseOf(options: CellOptions, runs: readonly Run[]): CellResult {
  const { cell, ...rest } = cellOf(
    { contention: 'stop:90/1000@current-leader', clients: 1, ...options },
    [],
    runs,
  );
  return measuredOf({ ...rest, cell: { ...cell, fault: null, elections: null, runs: runs.length } });
}

function resultFor(kind: (typeof kinds)[number], given: Side): Result {
  const experiment = kind.endsWith('stress') ? 'stress' : 'bench';
  const measured = caseFor(kind, given);
  const resultWith = (changes: Partial<CellResult>): Result =>
    resultOf(experiment, [{ ...measured, ...changes }]);
  switch (given.flaw) {
    case null:
      return resultWith({});
    case 'failedRun':
      return resultWith({
        runs: [...measured.runs, runOf({ run: 9, missing: { type: 'failed', reason: 'it ended' } })],
      });
    case 'diverged':
      return resultWith({
        trouble: [{ type: 'outcomesDiffer', class: 'divergence', node: 'n1', count: 1, message: 'It broke' }],
      });
    case 'lostLeaders':
      return resultWith({
        elections: [...measured.elections, ...Array.from({ length: 8 }, () => needlessOf('unknown'))],
      });
    case 'incomplete':
      return { ...resultWith({}), complete: false };
    case 'olderMethod':
      return { ...resultWith({}), version: '1.0.0' };
    case 'extraCase':
      return resultOf(experiment, [measured, caseFor(kind, given, 3)]);
  }
}

function caseFor(kind: (typeof kinds)[number], { samples, ms, seed }: Side, nodes = 5): CellResult {
  const engine = kind.startsWith('simulated') ? 'simulation' : 'threads';
  const options = { engine, cluster: { seed, nodes } } as const;
  const times = Array.from({ length: kind === 'simulated stress' ? 1 : samples }, (_, at) => ms + (at % 3));
  if (kind === 'writes') {
    const runs = times.map((each, at) => ({ ...throughputOf(1e5 / each), run: at + 1, newTerms: 0 }));
    return cellOf({ ...options, writes: true }, [], [], runs);
  }
  if (kind.endsWith('stress')) {
    const runs = times.map((each, at) => runOf({ run: at + 1, clients: clientsOf(each) }));
    return stressCaseOf(options, runs);
  }
  return cellOf(
    options,
    times.map((each) => electionOf(each)),
  );
}
