/** Finds the reasons to doubt a case in which no figure has regressed. */
import type { CellResult } from '../result/result.js';
import { problemOf, type CaseProblem } from './case-problems.js';
import { listFigures } from './figures.js';
import type { ComparedCells, ComparedFigure } from './compared.js';
import { isFarWorse, isUndecided, judgeRow, suspiciousRatio } from './judge.js';
import type { Table } from './sample-table.js';
import { noiseOfMethods, olderMethodsIn } from './older-methods.js';

export function suspicionOf(
  table: Table,
  { b: side, figures }: ComparedCells,
  maxRegression: number,
): CaseProblem[] {
  const isSuspicious = (compared: ComparedFigure, at: number): boolean => {
    const turns = table.rows[at]?.turns ?? [];
    return isUndecided(compared) && isFarWorse(table, compared, turns, maxRegression);
  };
  const suspicious = figures.filter(isSuspicious);
  const flag = side.cell.runs === null ? '--elections' : '--runs';
  const what = `looks more than twice as bad in ${listFigures(suspicious)}, but has too few samples to tell: measure both sides again with more \`${flag}\`, at least 3`;
  return suspicious.length > 0 ? [problemOf(side.cell, 'weak', what)] : [];
}

/** Drift can hide what every turn shows, but a figure that is this many times worse must not pass because of it. */
const implausibleDrift = 1.5;

/** Names a case that passes although a figure has regressed in each of its turns. */
export function hiddenByDrift(
  table: Table,
  { b: side, figures, level }: ComparedCells,
  maxRegression: number,
): CaseProblem[] {
  if (figures.some(({ regressed }) => regressed)) return [];
  const hidden = figures.filter(({ figure, statistic, decides }, at) => {
    const turns = table.rows[at]?.turns ?? [];
    const regresses = (turn: (typeof turns)[number]): boolean =>
      judgeRow(table, { figure, statistic, turns: [turn] }, level, maxRegression).regressed;
    return decides && turns.length > 1 && turns.every(regresses);
  });
  if (hidden.length === 0) return [];
  const exceedsDrift = hidden.some(({ a, b }) => Math.max(a, b) > implausibleDrift * Math.min(a, b));
  const what =
    'is worse in every round, but the rounds differ too much to rule out drift: measure more rounds';
  return [problemOf(side.cell, exceedsDrift ? 'weak' : 'note', what)];
}

/** Names a case that passes only because of the allowance for different clients, which can also hide a regression. */
export function hiddenByMethod(
  table: Table,
  { b: side, figures }: ComparedCells,
  maxRegression: number,
): CaseProblem[] {
  if (figures.some(({ regressed }) => regressed)) return [];
  const isHidden = ({ a, b, interval }: ComparedFigure, at: number): boolean => {
    const shift = noiseOfMethods(table, table.rows[at]?.turns ?? []);
    const excess =
      interval === null
        ? b - a * Math.max(suspiciousRatio, 1 + maxRegression)
        : interval[0] + shift - a * maxRegression;
    return excess > 0 && excess <= shift;
  };
  const what =
    'has longer client waits, which may be a regression or come from the different clients: measure the older result again';
  return figures.some(isHidden) ? [problemOf(side.cell, 'note', what)] : [];
}

/** Names a case that one side measured by an older method. */
export function methodNote(first: readonly CellResult[], second: readonly CellResult[]): CaseProblem[] {
  const [method] = olderMethodsIn({ a: first, b: second });
  if (method?.note === undefined) return [];
  const what = method.note(first.includes(method.older) ? 'first' : 'second');
  return [{ ...problemOf(method.older.cell, 'note', what), isDueToUpgrade: true }];
}

export function oneSidedFigures({ a, b }: Table): CaseProblem[] {
  const first = a[0] as CellResult;
  const second = b[0] as CellResult;
  if ((first.cell.clients === null) === (second.cell.clients === null)) return [];
  const side = first.cell.clients === null ? 'second' : 'first';
  return [
    problemOf(second.cell, 'note', `has clients only in the ${side} result, so their outage is not compared`),
  ];
}
