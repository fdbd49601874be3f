/** Decides whether a comparison passes, and what its headline must say. No side effects. */
import { asksForStability } from '../result/figures/false-elections.js';
import { verdictOn, type Comparison } from './compare.js';
import type { ComparedFigure } from './compared.js';
import { isUndecided } from './judge.js';
import { countFalseElections } from './lost-leaders.js';
import type { NewFinding } from './new-findings.js';
import type { Table } from './sample-table.js';

/** What qualifies an improvement. */
export type Reservation =
  | { readonly type: 'unstable' }
  | { readonly type: 'finding'; readonly finding: NewFinding }
  /** The counts are too low to show whether false elections rose. */
  | { readonly type: 'fewFalseElections'; readonly first: number; readonly second: number };

/** The first of these that applies. A comparison fails with the first three. */
export type ComparisonOutcome =
  | { readonly type: 'regressed'; readonly figures: readonly ComparedFigure[] }
  /** Only the second result keeps losing leaders, and no figure counts them. */
  | { readonly type: 'unstable' }
  | { readonly type: 'incomparable' }
  /** These figures are significantly worse, but within the tolerance. */
  | { readonly type: 'tolerated'; readonly figures: readonly ComparedFigure[] }
  /** Some figures have too few samples. */
  | { readonly type: 'undecided' }
  /** More faults were never recovered from. A latency leaves those out, so they can make it look better. */
  | { readonly type: 'moreUnrecovered' }
  | {
      readonly type: 'better';
      readonly figures: readonly ComparedFigure[];
      readonly reservation: Reservation | null;
    }
  | { readonly type: 'notWorse' };

/** A comparison passes if no figure has regressed and all problems are notes. */
export function hasPassed(comparison: Comparison): boolean {
  return verdictOn(comparison) === 'passed';
}

/** Sums up all cases of a comparison. */
export function outcomeOf(comparison: Comparison): ComparisonOutcome {
  const { cells, problems } = comparison;
  const deciding = cells.flatMap(({ figures }) => figures).filter(({ decides }) => decides);
  const verdict = verdictOn(comparison);
  if (verdict === 'regressed')
    return { type: 'regressed', figures: deciding.filter(({ regressed }) => regressed) };
  if (verdict === 'failed')
    return { type: problems.some(({ type }) => type === 'unstable') ? 'unstable' : 'incomparable' };
  const worse = deciding.filter(({ shown }) => shown === 'worse');
  if (worse.length > 0) return { type: 'tolerated', figures: worse };
  if (deciding.some(isUndecided)) return { type: 'undecided' };
  if (deciding.some(({ figure, a, b }) => (figure === 'unelected' || figure === 'unanswered') && b > a))
    return { type: 'moreUnrecovered' };
  const better = deciding.filter(({ shown }) => shown === 'better');
  if (better.length === 0) return { type: 'notWorse' };
  return { type: 'better', figures: better, reservation: reservationOf(comparison) };
}

/** A count is too low to judge if it cannot rule out a rise by this share. */
const notableRise = 0.5;

function reservationOf({ cells, tables, newFindings, isSecondUnstable }: Comparison): Reservation | null {
  if (isSecondUnstable) return { type: 'unstable' };
  const [finding] = newFindings;
  if (finding !== undefined) return { type: 'finding', finding };
  for (const [at, { figures }] of cells.entries()) {
    const { a, b } = tables[at] as Table;
    const rate = figures.find(({ figure, decides }) => figure === 'needless' && decides);
    if (rate === undefined || rate.shown !== 'none' || rate.b === 0) continue;
    const canRunLonger = b.some((each) => each.cell.engine === 'threads' || asksForStability(each));
    if (canRunLonger && (rate.interval?.[1] ?? Infinity) > notableRise * rate.a)
      return { type: 'fewFalseElections', first: countFalseElections(a), second: countFalseElections(b) };
  }
  return null;
}
