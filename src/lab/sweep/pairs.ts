/** Pairs each case of a sweep with its reference, and decides what the samples of each pair show. */
import { campaignsOf, latencySummary } from '../result/figures/latency.js';
import type { CellResult } from '../result/format/result.js';
import { studentQuantile } from '../result/statistics/statistics.js';
import {
  areTailsWithin,
  compareTails,
  outgrowsMedian,
  type TailDifference,
} from '../result/figures/tails.js';
import { isComparable } from './exclusions.js';
import { subjectOptions, type SweepComparison, type SweepGrid } from './grid.js';
import { compareMedians, tieShare, type MedianDifference, type SweepFigure } from './medians.js';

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
  /** The lowest and the highest case of each setting, where the reference lies between them. */
  readonly extremes: readonly Pair[];
  /** The differences of the tails that the medians do not show, from the largest to the smallest. */
  readonly tails: readonly TailDifference[];
}

/** Two cases that differ in one option. */
export interface Pair {
  readonly reference: CellResult;
  readonly measured: CellResult;
  /** The difference in the figure of the sweep. */
  readonly whole: MedianDifference;
  /** Null for systems and for throughput. */
  readonly campaign: MedianDifference | null;
  /** Null if the samples show no difference of the tails, or if a difference of the medians explains it. */
  readonly tail: TailDifference | null;
  /** Whether the medians are tied, but the tails may differ by more than a tie allows. */
  readonly isMedianTieOnly: boolean;
}

/** A difference that the samples show. */
export interface Effect extends Pair {
  /** The difference in the whole figure or, if that shows none, in the campaign. */
  readonly shown: MedianDifference;
}

/** The confidence with which all intervals of a sweep hold together. */
export const pairsLevel = 0.95;

/** The risk of a false alarm that the tails of all pairs share. It is small, because it adds to that of the intervals. */
const tailsRisk = 0.05 / 3;

/** Compares the cases along each option. */
export function compareSweep(
  cells: readonly CellResult[],
  grid: SweepGrid,
  figure: SweepFigure,
): ComparedSweep {
  const hasCampaign = cells.some(({ summary }) => summary.phases !== null);
  // A load is compared only with its reference. Any two values of another option can turn out to be its extremes.
  const counts = grid.comparisons.flatMap((comparison) =>
    groupsOf(cells, comparison).map(([, { length }]) =>
      comparison.isLoad ? length : (length * (length + 1)) / 2,
    ),
  );
  const pairCount = counts.reduce((sum, count) => sum + count, 0);
  const intervals = pairCount * (hasCampaign ? 2 : 1);
  // Bonferroni correction: the headline may report any pair, so all pairs share one false positive rate.
  const level = 1 - (1 - pairsLevel) / intervals;
  const pairOf = (reference: CellResult, measured: CellResult): Pair => {
    const whole = compareMedians(figure.samplesOf(reference), figure.samplesOf(measured), level, figure);
    const risk = tailsRisk / pairCount;
    const tail = figure.hasTail ? compareTails(reference, measured, risk) : null;
    const isShift =
      whole.verdict === 'different' &&
      tail?.longer === (whole.difference > 0 ? measured : reference) &&
      !outgrowsMedian(tail, risk);
    return {
      reference,
      measured,
      whole,
      campaign: hasCampaign ? compareCampaigns(reference, measured, level, figure) : null,
      tail: isShift ? null : tail,
      isMedianTieOnly:
        figure.hasTail && whole.verdict === 'tie' && !areTailsWithin(tieShare, reference, measured, level),
    };
  };
  const comparisons = grid.comparisons.map((comparison) => {
    const groups = groupsOf(cells, comparison).map(([reference, others]) =>
      others.map((each) => pairOf(reference, each)),
    );
    const extremesBy = (excessOf: (pair: Pair) => number): Pair[] =>
      (comparison.isLoad ? [] : groups).flatMap((group) => {
        const sorted = group.toSorted((a, b) => excessOf(a) - excessOf(b));
        const low = sorted[0] as Pair;
        const high = sorted.at(-1) as Pair;
        return excessOf(low) < 0 && excessOf(high) > 0 ? pairOf(low.measured, high.measured) : [];
      });
    const pairs = groups.flat();
    const extremes = extremesBy(({ whole }) => whole.difference);
    const tailExtremes = extremesBy(({ reference, measured }) => skewOf(measured) - skewOf(reference));
    const tails = [...pairs, ...extremes, ...tailExtremes]
      .flatMap(({ tail }) => tail ?? [])
      .toSorted(({ shares: a }, { shares: b }) => b[0] - b[1] - (a[0] - a[1]));
    return { ...comparison, pairs, extremes, tails };
  });
  return {
    ...grid,
    cells,
    figure,
    intervals,
    comparisons: comparisons.toSorted((a, b) => prominenceOf(b) - prominenceOf(a)),
  };
}

/** Returns what the medians of a pair show, or null. */
export function effectOf(pair: Pair): Effect | null {
  const shown = [pair.whole, pair.campaign].find((each) => each?.verdict === 'different');
  return shown ? { ...pair, shown } : null;
}

/** Whether only the campaigns show the effect. */
export function isOfCampaign({ shown, campaign }: Effect): boolean {
  return shown === campaign;
}

/** Whether the whole latency points the other way than the campaign, and by more. */
export function isOutweighed({ whole, shown }: Effect): boolean {
  return whole.difference / shown.difference < -1;
}

/** Whether a pair without an effect may still differ, so that it is no tie. */
export function isOpen({ whole, campaign }: Pair): boolean {
  if (whole.verdict === 'unknown') return true;
  return campaign !== null && Math.abs(campaign.difference) > minCampaignShare * campaign.a;
}

/** Returns what the pairs of a comparison show, from the largest difference to the smallest. */
export function effectsOf({ pairs, extremes }: PairedComparison): Effect[] {
  return [...pairs, ...extremes]
    .flatMap((pair) => effectOf(pair) ?? [])
    .toSorted((a, b) => Math.abs(b.shown.difference) - Math.abs(a.shown.difference));
}

/** Returns the largest effect for the headline. One on the campaign alone yields to a difference of the tails. */
export function leadingEffectOf(comparison: PairedComparison): Effect | undefined {
  return effectsOf(comparison).find((effect) => comparison.tails.length === 0 || !isOfCampaign(effect));
}

/** Returns how far the tail of a case lifts its mean above its median, in ms. */
function skewOf(measured: CellResult): number {
  const latency = latencySummary(measured);
  return latency === null ? 0 : latency.mean - latency.p50;
}

/** An effect on the campaign alone yields to one on the whole figure or its tail, unless the sweep is about its option. */
function prominenceOf(comparison: PairedComparison): number {
  if (comparison.tails.length > 0) return 2;
  const effects = effectsOf(comparison);
  if (effects.length === 0) return 0;
  return subjectOptions.includes(comparison.option.name) ||
    effects.some(({ shown, whole }) => shown === whole)
    ? 2
    : 1;
}

/** Returns each reference with the cases that can be compared with it. */
function groupsOf(
  cells: readonly CellResult[],
  { option, referenceOf }: SweepComparison,
): [reference: CellResult, others: CellResult[]][] {
  const groups = new Map<CellResult, CellResult[]>();
  for (const measured of cells) {
    const reference = referenceOf(measured);
    if (reference === undefined || option.valueIn(reference) === option.valueIn(measured)) continue;
    if (isComparable(measured)) groups.getOrInsert(reference, []).push(measured);
  }
  return [...groups].filter(([reference]) => isComparable(reference));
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
