/** Decides whether a faster case of a sweep pays for its speed with false elections. */
import { allowForBursts } from '../result/figures/bursts.js';
import { burstsIn } from '../result/figures/case-bursts.js';
import { differenceOfRates } from '../result/statistics/difference.js';
import { latenciesOf, latencySummary } from '../result/figures/latency.js';
import type { CellResult } from '../result/format/result.js';
import { isComparable } from './exclusions.js';
import { compareMedians } from './medians.js';
import { pairsLevel, type ComparedSweep } from './pairs.js';

/** A case with its rate of false elections, and the time that the rate covers. */
interface RatedCase {
  readonly of: CellResult;
  readonly perHour: number;
  readonly hours: number;
  /** Whether the rate is 0 under a load that had no effect. */
  readonly isUntestedZero: boolean;
}

/** One side of a trade, with its median latency in ms. */
type Side = RatedCase & { readonly p50: number };

/**
 * Finds the fastest case that has significantly more false elections than a significantly slower one. It prefers a
 * slower case that differs only in the sweep's leading option.
 */
export function findTrade(
  { comparisons, figure }: ComparedSweep,
  rated: readonly RatedCase[],
): { readonly fast: Side; readonly slow: Side } | undefined {
  const byLatency = rated
    .filter(({ of }) => isComparable(of))
    .map((each) => ({ ...each, p50: latencySummary(each.of)?.p50 ?? Infinity }))
    .filter(({ p50 }) => p50 < Infinity)
    .toSorted((a, b) => a.p50 - b.p50);
  const pairs = byLatency.flatMap((fast, at) =>
    byLatency
      .slice(at + 1)
      .filter(({ isUntestedZero }) => !isUntestedZero)
      .filter(
        ({ of: { cell } }) =>
          cell.contention === fast.of.cell.contention && cell.fault === fast.of.cell.fault,
      )
      .map((slow) => {
        const along = comparisons.findIndex(({ settingOf }) => settingOf(fast.of) === settingOf(slow.of));
        return { fast, slow, rank: along === -1 ? comparisons.length : along };
      }),
  );
  // Bonferroni correction: the headline may report any pair.
  const level = 1 - (1 - pairsLevel) / pairs.length;
  return pairs
    .toSorted((a, b) => a.fast.p50 - b.fast.p50 || a.rank - b.rank)
    .find(({ slow: a, fast: b }) => {
      const { interval } = allowForBursts(
        differenceOfRates([a.perHour], [b.perHour], [a.hours, b.hours], level),
        { time: a.hours, bursts: burstsIn(a.of) },
        { time: b.hours, bursts: burstsIn(b.of) },
        level,
      );
      return (
        (interval?.[0] ?? 0) > 0 &&
        compareMedians(latenciesOf(a.of), latenciesOf(b.of), level, figure).verdict === 'different'
      );
    });
}
