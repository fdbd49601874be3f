/** Pairs each case of a sweep with its reference, and decides what the samples of each pair show. */
import { campaignsOf } from '../../lab/result/latency.js';
import type { CellResult } from '../../lab/result/result.js';
import { studentQuantile } from '../../lab/result/statistics.js';
import { isComparable, type SweepComparison, type SweepGrid } from './grid.js';
import { compareMedians, type MedianDifference, type SweepFigure } from './medians.js';

/** The cases of a sweep, compared along each of its options. */
export interface ComparedSweep extends SweepGrid {
  readonly cells: readonly CellResult[];
  readonly figure: SweepFigure;
  /** Those that show an effect come first. The first gives the headline and the tables. */
  readonly comparisons: readonly PairedComparison[];
  /** The number of intervals that share the risk of a false alarm. */
  readonly intervals: number;
}

/** A comparison with the pairs in which both cases have samples, and no finding excludes either. */
export interface PairedComparison extends SweepComparison {
  readonly pairs: readonly Pair[];
}

/** Two cases that differ in one option. */
export interface Pair {
  readonly reference: CellResult;
  readonly measured: CellResult;
  /** The difference in the figure of the sweep. */
  readonly whole: MedianDifference;
  /** Null for systems and for throughput. */
  readonly campaign: MedianDifference | null;
}

/** A difference that the samples show. */
export interface Effect extends Pair {
  /** The difference in the whole figure or, if that shows none, in the campaign. */
  readonly shown: MedianDifference;
}

/** The confidence with which all intervals of a sweep hold together. */
export const pairsLevel = 0.95;

/** Compares each case with its reference, along each option. */
export function compareSweep(
  cells: readonly CellResult[],
  grid: SweepGrid,
  figure: SweepFigure,
): ComparedSweep {
  const matches = grid.comparisons.map((comparison) => matchesOf(cells, comparison));
  const hasCampaign = cells.some(({ summary }) => summary.phases !== null);
  const intervals = matches.flat().length * (hasCampaign ? 2 : 1);
  // The headline may pick any of them, and one of many equal pairs would otherwise often differ by chance.
  const level = 1 - (1 - pairsLevel) / intervals;
  const comparisons = grid.comparisons.map((comparison, at) => ({
    ...comparison,
    pairs: (matches[at] ?? []).map(([reference, measured]) => ({
      reference,
      measured,
      whole: compareMedians(figure.samplesOf(reference), figure.samplesOf(measured), level, figure),
      campaign: hasCampaign ? compareCampaigns(reference, measured, level, figure) : null,
    })),
  }));
  return {
    ...grid,
    cells,
    figure,
    intervals,
    comparisons: comparisons.toSorted((a, b) => Number(hasEffect(b)) - Number(hasEffect(a))),
  };
}

/** Returns what a pair shows, or null. */
export function effectOf(pair: Pair): Effect | null {
  const shown = [pair.whole, pair.campaign].find((each) => each?.verdict === 'different');
  return shown ? { ...pair, shown } : null;
}

function hasEffect({ pairs }: PairedComparison): boolean {
  return pairs.some((pair) => effectOf(pair) !== null);
}

function matchesOf(
  cells: readonly CellResult[],
  { option, isLoad, referenceOf }: SweepComparison,
): (readonly [reference: CellResult, measured: CellResult])[] {
  return cells.flatMap((measured) => {
    const reference = referenceOf(measured);
    if (reference === undefined || option.valueIn(reference) === option.valueIn(measured)) return [];
    return isComparable(reference, isLoad) && isComparable(measured, isLoad)
      ? [[reference, measured] as const]
      : [];
  });
}

/** A smaller difference of the campaigns, as a share of the reference's, is too small for a headline. */
const minCampaignShare = 0.1;

/**
 * All campaigns of one cluster share an offset, which the interval cannot see. This allows for a standard deviation of
 * 5 %, and a fifth more because a median varies more than a mean.
 */
const clusterOffsetShare = 0.06;

function compareCampaigns(
  a: CellResult,
  b: CellResult,
  level: number,
  figure: SweepFigure,
): MedianDifference {
  const medians = compareMedians(campaignsOf(a), campaignsOf(b), level, figure);
  // This exceeds `minCampaignShare` only with few clusters or many cases.
  const byOffsets =
    studentQuantile(level, Infinity) * clusterOffsetShare * Math.sqrt(1 / clustersOf(a) + 1 / clustersOf(b));
  const isSmall = Math.abs(medians.difference) < Math.max(minCampaignShare, byOffsets) * medians.a;
  return medians.verdict === 'different' && isSmall ? { ...medians, verdict: 'unknown' } : medians;
}

function clustersOf({ elections }: CellResult): number {
  return new Set(elections.map(({ run }) => run)).size;
}
