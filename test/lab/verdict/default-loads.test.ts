/** A load that the user named must be applied, but a default one need not be. */
import test from 'ava';
import { defaultContentions } from '../../../src/lab/load/default-loads.js';
import { stressCells, withOrigin } from '../../../src/lab/experiments/stress.js';
import { resolveCells } from '../../../src/lab/run/options/cells.js';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { checkResult } from '../../../src/lab/verdict/check-result.js';
import { kinds, resultWith, withRuns } from './kinds.js';

const skipped = withRuns(kinds.stress, { missing: { type: 'skipped', reason: 'no cgroup' } });
const withCell = (measured: CellResult, changes: Partial<CellResult['cell']>): CellResult => ({
  ...measured,
  cell: { ...measured.cell, ...changes },
});

for (const [what, measured] of [
  ['was skipped', skipped],
  ['had no effect', withRuns(kinds.stress, { exerted: false })],
] as const)
  test(`a load that ${what} fails only if it was named`, (t) => {
    for (const limits of [undefined, 'false-elections=0', 'write-max=9s'])
      for (const isDefaultLoad of [true, false]) {
        const result = resultWith(kinds.stress, withCell(measured, { contention: 'disk:20', isDefaultLoad }));
        t.is(checkResult(JSON.parse(JSON.stringify(result)), limits).passed, isDefaultLoad, limits);
      }
  });

test('an older result has default loads if it has all of them', (t) => {
  const cells = defaultContentions.map((contention, at) =>
    withCell(at === 0 ? skipped : kinds.stress, { contention }),
  );
  t.true(checkResult(resultWith(...cells), 'false-elections=0').passed);
  t.false(checkResult(resultWith(...cells.slice(0, -1)), 'false-elections=0').passed);
});

test('a stress test records which loads were named', (t) => {
  const options = [{ name: 'a' }, { name: 'b', contentions: ['hog:9/100@leader'] }];
  t.deepEqual(
    resolveCells(stressCells(options), 'stress').map((cell) => withOrigin(cell, options).isDefaultLoad),
    [undefined, undefined, ...defaultContentions.map(() => true), false],
  );
});
