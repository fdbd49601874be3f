/** Tests what an experiment does when one of its cases fails. */
import test from 'ava';
import { ElectorateError, type ErrorCode } from '../../../src/base/errors.js';
import { noCosts } from '../../../src/lab/analysis/analyse.js';
import type { Result } from '../../../src/lab/result/result.js';
import { resolveCells, runCells } from '../../../src/lab/run/experiment.js';
import { electionOf } from '../../report/fixture.js';

/** Runs cases of five elections. A case named `fails after N` throws in the turn after N elections. */
function run(
  names: readonly string[],
  code: ErrorCode = 'trialTimedOut',
  experiment: Result['experiment'] = 'bench',
): Promise<Result> {
  const cells = resolveCells(names.map((name) => ({ name, engine: 'simulation', elections: 5 })));
  const done = new Map<string, number>();
  return runCells(
    experiment,
    cells,
    async ({ name }, { found }) => {
      const count = done.get(name) ?? 0;
      if (name.endsWith(`fails after ${count}`)) throw new ElectorateError(code, 'No leader.');
      done.set(name, count + 1);
      found({ election: electionOf(140), costs: () => noCosts, timeline: () => null });
    },
    {},
  );
}

test('a case that fails keeps its elections and its reason, and the sweep goes on', async (t) => {
  const { cells, complete } = await run(['fails after 0', 'works', 'fails after 2']);
  const failure = { code: 'trialTimedOut', message: 'No leader.' };
  t.true(complete);
  t.deepEqual(cells.map((each) => [each.elections.length, each.failure]), [[0, failure], [5, undefined], [2, failure]]); // prettier-ignore
});

test('an experiment rejects if its only case fails, or all of them before any measurement', async (t) => {
  await t.throwsAsync(run(['fails after 2']), { code: 'trialTimedOut', message: 'No leader.' });
  await t.throwsAsync(run(['a fails after 0', 'b fails after 0']), {
    code: 'trialTimedOut',
    message: 'All 2 cases failed. The first, "a fails after 0": No leader.',
  });
});

test('leftovers end a sweep, and any failure ends the steps of an advice', async (t) => {
  await t.throwsAsync(run(['fails after 1', 'works'], 'leftBehind'), { code: 'leftBehind' });
  await t.throwsAsync(run(['fails after 1', 'works'], 'trialTimedOut', 'advise'), { code: 'trialTimedOut' });
});
