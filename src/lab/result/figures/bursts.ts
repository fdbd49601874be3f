/**
 * Confidence intervals for false elections that come in bursts, whose count varies more between runs than that of
 * independent events. No interval here is narrower than the Poisson one. No side effects.
 */
import { mean, sampleVariance } from '../../../base/libraries/simple-statistics.cjs';
import { differenceOfRates, type Difference } from '../statistics/difference.js';
import type { RunLoad } from '../format/run.js';
import { countInterval, studentQuantile, type Interval } from '../statistics/statistics.js';

/** A run counts its false elections in this many parts of equal length. */
export const partsPerRun = 20;

/** What a case shows about its bursts. */
export interface Bursts {
  /** The variance of the parts' counts over their mean, and at least 1, which is that of independent events. */
  readonly dispersion: number;
  /**
   * Under a load on some nodes, the rate depends on who leads. A leader without the load may stay for most of a run, so
   * the parts do not show how much another run can differ. Null under other loads.
   */
  readonly exposure: {
    /** The share of the time in which a node with the load led. */
    readonly share: number;
    /** How often leadership passed between a node with the load and one without. */
    readonly moves: number;
  } | null;
}

/** @param partialLoads The record of one load on some nodes, from each run. */
export function burstsOf(countsByPart: readonly number[], partialLoads: readonly RunLoad[]): Bursts {
  const counts = [...countsByPart];
  const dispersion = counts.length < 2 ? 1 : Math.max(1, sampleVariance(counts) / (mean(counts) || 1));
  const total = (field: 'ledMs' | 'othersLedMs' | 'leaderMoves'): number =>
    partialLoads.reduce((sum, load) => sum + (load[field] ?? 0), 0);
  const share = total('ledMs') / (total('ledMs') + total('othersLedMs'));
  return { dispersion, exposure: share > 0 ? { share, moves: total('leaderMoves') } : null };
}

/** Returns the 95 % confidence interval of the mean count of such a run. */
export function burstyCountInterval(count: number, bursts: Bursts): Interval {
  const [low, high] = countInterval(count);
  if (count === 0) return [low, high];
  const independent = Math.max(1, Math.round(count / bursts.dispersion));
  const [fewest, most] = countInterval(independent);
  const [least, greatest] = exposureFactors(bursts, 0.95);
  return [
    Math.min(low * least, (fewest * count) / independent),
    Math.max(high * greatest, (most * count) / independent),
  ];
}

/**
 * Returns the bounds of the long-run share of loaded leaders, as multiples of the observed share. The log of its odds is
 * that of a ratio of two mean durations, each from half of the moves.
 */
function exposureFactors({ exposure }: Bursts, level: number): Interval {
  if (exposure === null) return [1, 1];
  const { share, moves } = exposure;
  if (moves === 0) return [0, 1 / share];
  const ratio = Math.exp((studentQuantile(level, Infinity) * 2) / Math.sqrt(moves));
  return [1 / (share + (1 - share) * ratio), 1 / (share + (1 - share) / ratio)];
}

/** One side of a comparison of rates. */
interface Side {
  /** The time observed, in the unit that the rates refer to. */
  readonly time: number;
  readonly bursts: Bursts;
}

/**
 * Widens the result of `differenceOfRates` for bursts. A side without any event had no burst either, so a rise from 0 is
 * judged as it is.
 */
export function allowForBursts(plain: Difference, a: Side, b: Side, level: number): Difference {
  const { difference, interval } = plain;
  if (interval === null || plain.a === 0 || plain.b === 0) return plain;
  const dispersion = Math.max(a.bursts.dispersion, b.bursts.dispersion);
  const poisson = marginOf(differenceOfRates([plain.a], [plain.b], [a.time, b.time], level));
  if (differsUnderLoadedLeaders(plain, a, b, level)) return plain;
  const [lowA, highA] = exposureFactors(a.bursts, level);
  const [lowB, highB] = exposureFactors(b.bursts, level);
  const margin = poisson * Math.sqrt(dispersion);
  return {
    ...plain,
    interval: [
      Math.min(interval[0], difference - margin, plain.b * lowB - plain.a * highA - poisson),
      Math.max(interval[1], difference + margin, plain.b * highB - plain.a * lowA + poisson),
    ],
  };
}

/** Whether the difference remains per time under a loaded leader, so that it cannot come from who happened to lead. */
function differsUnderLoadedLeaders(plain: Difference, a: Side, b: Side, level: number): boolean {
  const shareA = a.bursts.exposure?.share;
  const shareB = b.bursts.exposure?.share;
  if (shareA === undefined || shareB === undefined) return false;
  const exposed = differenceOfRates(
    [plain.a / shareA],
    [plain.b / shareB],
    [a.time * shareA, b.time * shareB],
    level,
  );
  return Math.sign(plain.difference) * exposed.difference > marginOf(exposed);
}

function marginOf({ difference, interval }: Difference): number {
  return (interval?.[1] ?? Infinity) - difference;
}
