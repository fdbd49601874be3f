/** Decides what the samples of two cases show about their medians. */
import { differenceOf, type Difference } from '../result/statistics/difference.js';
import type { CellResult } from '../result/format/result.js';
import type { Interval } from '../result/statistics/statistics.js';

/** The figure by which the cases of a sweep are compared. */
export interface SweepFigure {
  readonly name: string;
  readonly unit: string;
  /** The words around the amount by which one case exceeds another, as in `an election takes 5 ms longer`. */
  readonly excess: readonly [subjectAndVerb: string, comparative: string];
  /** Formats a median with its unit. */
  readonly format: (median: number) => string;
  /** Formats a figure for a table, without the unit. */
  readonly digits: (value: number) => string;
  /** The word before a median, such as `p50`. */
  readonly label: string;
  /** Whether the samples are elections, whose tails are compared too. */
  readonly hasTail: boolean;
  readonly samplesOf: (measured: CellResult) => readonly number[];
}

/** The difference of two medians. It is `unknown` if the samples show neither a difference nor a tie. */
export interface MedianDifference extends Difference {
  readonly verdict: 'different' | 'tie' | 'unknown';
  /** Whether the samples are too few for an interval of the medians. They then show no tie. */
  readonly isRough: boolean;
}

/** The fewest samples per case that can show a difference. */
const minSamples = 3;

/** Two medians are tied if the interval of their difference stays within this share of the first. */
export const tieShare = 0.1;

/** The cases of a sweep are interleaved, so the drift of the machine does not widen the interval. */
export function compareMedians(
  a: readonly number[],
  b: readonly number[],
  level: number,
  { format }: SweepFigure,
): MedianDifference {
  const medians = differenceOf(a, b, 0.5, level);
  const isRough = medians.interval === null;
  const bounds = medians.interval ?? intervalFromMeans(a, b, level, medians);
  if (bounds === null) {
    const isEndless = !Number.isFinite(medians.difference) && Math.min(a.length, b.length) >= minSamples;
    return { ...medians, isRough, verdict: isEndless ? 'different' : 'unknown' };
  }
  // Two faults without a leader have no difference, so that end of the interval is open.
  const from = Number.isNaN(bounds[0]) ? -Infinity : bounds[0];
  const to = Number.isNaN(bounds[1]) ? Infinity : bounds[1];
  const isDifferent = (from > 0 || to < 0) && format(medians.a) !== format(medians.b);
  const isTie = !isRough && medians.a < Infinity && Math.max(-from, to) <= tieShare * medians.a;
  return {
    ...medians,
    isRough,
    interval: [from, to],
    verdict: isDifferent ? 'different' : isTie ? 'tie' : 'unknown',
  };
}

/** Medians need more samples than means for an interval, so the ratio of the geometric means stands in. */
function intervalFromMeans(
  a: readonly number[],
  b: readonly number[],
  level: number,
  medians: Difference,
): Interval | null {
  const { interval } = differenceOf(a.map(Math.log), b.map(Math.log), 'mean', level);
  if (interval === null || !interval.every(Number.isFinite)) return null;
  return [
    Math.min(medians.difference, medians.a * Math.expm1(interval[0])),
    Math.max(medians.difference, medians.a * Math.expm1(interval[1])),
  ];
}
