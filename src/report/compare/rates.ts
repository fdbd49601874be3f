/** Shows the rates of a comparison in the unit of its results, with their counts. */
import type { Comparison } from '../../lab/comparison/compare.js';
import type { ComparedFigure } from '../../lab/comparison/compared.js';
import { specOf } from '../../lab/comparison/figures.js';
import type { Table } from '../../lab/comparison/sample-table.js';
import { falseElectionsOf } from '../../lab/result/figures/false-elections.js';
import { completedRuns } from '../../lab/result/figures/completed-runs.js';
import { rateUnitOf, type RateUnit } from '../../lab/result/figures/observed-time.js';
import type { CellResult } from '../../lab/result/format/result.js';

export function unitOf({ tables }: Pick<Comparison, 'tables'>): RateUnit {
  return rateUnitOf(tables.flatMap(({ a, b }) => [...a, ...b]));
}

/** Whether a figure counts events per minute. */
export function isRate({ figure }: Pick<ComparedFigure, 'figure'>): boolean {
  return specOf(figure).perMinute === 'events';
}

/** Converts a rate to the unit. */
export function inUnit(rate: ComparedFigure, { minutes }: RateUnit): ComparedFigure {
  const { a, b, difference, interval } = rate;
  return {
    ...rate,
    a: a * minutes,
    b: b * minutes,
    difference: difference * minutes,
    interval: interval && [interval[0] * minutes, interval[1] * minutes],
  };
}

/** Returns the number of events behind a rate, on each side. */
export function countsOf({ figure }: ComparedFigure, { a, b }: Table): [a: number, b: number] {
  const countIn = (measured: CellResult): number =>
    figure === 'nearMisses'
      ? completedRuns(measured.runs).reduce((sum, { nearMisses }) => sum + nearMisses, 0)
      : falseElectionsOf(measured).count;
  const total = (turns: readonly CellResult[]): number => turns.reduce((sum, each) => sum + countIn(each), 0);
  return [total(a), total(b)];
}
