/** A comparison does not pass for lack of samples, nor with a second result that is unstable or defective. */
import test from 'ava';
import { compare, compareCases } from '../../../src/lab/comparison/compare.js';
import { hasPassed, outcomeOf } from '../../../src/lab/comparison/outcome.js';
import type { CellResult, Result } from '../../../src/lab/result/format/result.js';
import type { Trouble } from '../../../src/lab/result/format/trouble.js';
import { cellOf, electionOf, needlessOf, resultOf } from '../../report/fixture.js';
import { watchWarnings } from '../warnings.js';

const engines = ['simulation', 'threads'] as const;

function measured(engine: (typeof engines)[number], faults: number, lost = 0): CellResult {
  const elections = Array.from({ length: faults }, (_, at) => electionOf(150 + (at % 5)));
  if (engine === 'simulation')
    return { ...cellOf({ engine }, elections), stability: { durationMs: 5000, falseElections: lost } };
  return cellOf({}, [...elections, ...Array.from({ length: lost }, () => needlessOf('unknown'))]);
}

const bench = (cell: CellResult): Result => resultOf('bench', [cell]);

for (const engine of engines) {
  test.serial(
    `regression: on ${engine}, a comparison fails if only the second result keeps losing leaders`,
    (t) => {
      watchWarnings(t);
      // A tolerance judges simulations with the same seed by their values.
      const many = engine === 'threads' ? 7 : 1;
      for (const [first, second, passes] of [
        [0, many, false],
        [0, many - 1, true],
        [many, many, true],
        [many, 0, true],
      ] as const) {
        const a = bench(measured(engine, 20, first));
        const b = bench(measured(engine, 20, second));
        t.is(hasPassed(compareCases([a], [b], 0.05)), passes, `${first} against ${second}`);
        t.is(
          compare(a, b, 0.05)[0]?.figures.some(({ regressed }) => regressed),
          !passes,
        );
      }
    },
  );

  test(`regression: on ${engine}, a comparison fails if it could judge no figure`, (t) => {
    const few = bench(measured(engine, 2));
    const comparison = compareCases([few], [few], 0);
    t.false(hasPassed(comparison));
    t.is(outcomeOf(comparison).type, 'incomparable');
    t.throws(() => compare(few, few), { code: 'invalidOption', message: /No figure could be judged/u });
  });
}

for (const defect of ['unsafe', 'divergence', 'failure'] as const)
  test(`regression: compare() rejects a result with trouble of the class ${defect}, on either side`, (t) => {
    const sound = measured('threads', 20);
    const trouble: Trouble[] = [{ type: 'any', class: defect, node: 'n1', count: 1, message: 'It broke' }];
    const broken = bench({ ...sound, trouble });
    t.throws(() => compare(bench(sound), broken), {
      code: 'invalidOption',
      message: /second result.*It broke/u,
    });
    t.throws(() => compare(broken, bench(sound)), {
      code: 'invalidOption',
      message: /first result.*It broke/u,
    });
  });
