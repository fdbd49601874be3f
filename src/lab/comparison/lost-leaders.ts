/** Judges the false elections of a benchmark, which is too short to give them a useful interval. No side effects. */
import { counted } from '../../base/text/format.js';
import { stressRunsOf } from '../result/figures/completed-runs.js';
import { asksForStability, falseElectionsOf } from '../result/figures/false-elections.js';
import type { CellResult } from '../result/format/result.js';
import { hasFinding } from '../verdict/findings.js';
import { problemOf, type CaseProblem } from './case-problems.js';
import type { ComparedCells } from './compared.js';
import { specOf } from './figures.js';
import type { Table } from './sample-table.js';

/**
 * On threads, stalls of the machine cost leaders at random. At any rate of those, at most 0.2 % of equal setups have
 * none on one side and seven on the other. A simulation has no stalls, and watches for only a few seconds.
 */
const minLostLeaders = { threads: 7, simulation: 3 } as const;

/** False elections are a figure of a stress test, and of a simulation that counted some in its baseline too. */
export function isUnexpectedlyUnstable(first: readonly CellResult[], second: readonly CellResult[]): boolean {
  const wasUnstable = first.some((each) => asksForStability(each) && hasFinding(each, 'unstable'));
  return second
    .filter((each) => stressRunsOf(each).length === 0 && !(wasUnstable && asksForStability(each)))
    .some((each) => hasFinding(each, 'unstable'));
}

/** Returns the problem of a case that keeps losing leaders in the second result only. */
export function lostLeaderProblems(
  first: readonly CellResult[],
  second: readonly CellResult[],
): CaseProblem[] {
  if (!keepsLosingLeaders(first, second)) return [];
  const count = counted(countFalseElections(second), 'false election');
  const what = `had ${count} in the second result, and none in the first`;
  return [problemOf((second[0] as CellResult).cell, 'unstable', what)];
}

/** Marks the false elections of such a case as a regression, which is what a script looks at. */
export function withLostLeaders({ a, b }: Table, compared: ComparedCells): ComparedCells {
  if (!keepsLosingLeaders(a, b)) return compared;
  const figures = compared.figures.map((each) => {
    const isCount = specOf(each.figure).decides === 'stability' && each.b > each.a;
    return isCount ? { ...each, shown: 'worse' as const, decides: true, regressed: true } : each;
  });
  return { ...compared, figures };
}

/** Counts the false elections of one side, over all its turns. */
export function countFalseElections(turns: readonly CellResult[]): number {
  return turns.reduce((sum, each) => sum + falseElectionsOf(each).count, 0);
}

function keepsLosingLeaders(first: readonly CellResult[], second: readonly CellResult[]): boolean {
  return (
    first.length > 0 &&
    isUnexpectedlyUnstable(first, second) &&
    countFalseElections(first) === 0 &&
    countFalseElections(second) >= minLostLeaders[(second[0] as CellResult).cell.engine]
  );
}
