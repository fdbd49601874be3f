import test from 'ava';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { withTrouble, type Trouble } from '../../../src/lab/result/format/trouble.js';
import { checkResult } from '../../../src/lab/verdict/check-result.js';
import { renderText } from '../../../src/report/render/text.js';
import { reportOf } from '../../../src/report/report.js';
import { kinds, resultWith } from './kinds.js';

function tested(
  of: CellResult,
  snapshots: CellResult['snapshots'],
  stateMachine = 'file:///a.js',
  clientCommands = [1],
): CellResult {
  const cell = { ...of.cell, clientCommands, cluster: { ...of.cell.cluster, stateMachine } };
  return { ...of, cell, snapshots, appliedWrites: 77 };
}

const none = { taken: 0, restored: 0 };
const some = { taken: 9, restored: 1 };

for (const [title, cases, line] of [
  ['a benchmark', [tested(kinds.bench, some)], /had 77 writes, 6 faults, 9 snapshots and 1 restore\./u],
  [
    'a run without snapshots',
    [tested(kinds.faultStress, none)],
    /`snapshot` and `restore` are untested.*a sound follower/u,
  ],
  [
    'a run without restarts',
    [tested(kinds.stress, { taken: 9, restored: 0 })],
    /0 faults.*so `restore` is untested.*follower/u,
  ],
  [
    'two cases of one class',
    [tested(kinds.stress, none), tested(kinds.faultStress, some)],
    /machine had .* 1 restore\./u,
  ],
  [
    'a list that no case has finished',
    [3, 2].map((unsentCommands) => ({
      ...tested(kinds.stress, none, undefined, [1, 2, 3, 4]),
      unsentCommands,
    })),
    /untested.* The last 2 of 4 commands were never sent/u,
  ],
  [
    'an unfinished list with a restore',
    [{ ...tested(kinds.bench, some, undefined, [1, 2]), unsentCommands: 1 }],
    /1 restore\. The last 1 of 2 commands was never sent/u,
  ],
  [
    'two classes',
    [tested(kinds.stress, some), tested(kinds.stress, none, 'file:///b.js')],
    /b\.js had .* untested/u,
  ],
  [
    'two lists of commands',
    [tested(kinds.stress, some), tested(kinds.stress, none, undefined, [2])],
    /with \[2\] had .* untested/u,
  ],
  ['a result of 0.9.0', [tested(kinds.stress, undefined)], /counted no snapshots/u],
] as const)
  test(`regression: the verdict on ${title} says what the state machine went through`, (t) => {
    const result = resultWith(...cases);
    const verdict = checkResult(result);
    t.deepEqual([verdict.passed, verdict.findings], [true, []]);
    t.regex(verdict.message, line);
    t.regex(renderText(reportOf(result)).replaceAll(/\s+/gu, ' '), line);
  });

test('a verdict without clientCommands does not mention a state machine', (t) => {
  t.notRegex(checkResult(resultWith({ ...kinds.stress, snapshots: none })).message, /state machine/u);
});

test('only a snapshot that the state machine fails with clientCommands fails the verdict', (t) => {
  const failure: Trouble = { type: 'snapshotFailed', class: 'trouble', node: 'n1', count: 1, message: 'no' };
  const ofStore = withTrouble([], { ...failure, source: 'store' });
  const ofBoth = withTrouble(ofStore, { ...failure, source: 'stateMachine' });
  t.true(checkResult(resultWith({ ...kinds.stress, trouble: ofBoth })).passed);
  t.true(checkResult(resultWith({ ...tested(kinds.stress, none), trouble: ofStore })).passed);
  const { passed, message } = checkResult(resultWith({ ...tested(kinds.stress, none), trouble: ofBoth }));
  t.false(passed);
  t.notRegex(message, /untested/u);
});
