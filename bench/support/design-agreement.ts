/** Decides whether the samples of a design agree with those of its library. A trial without an election is infinite. */
import { inOrder, nearestRank } from '../../src/lab/result/statistics/statistics.js';
import type { Case } from './design-cases.js';

export interface Samples {
  readonly libraryMs: readonly number[];
  readonly designMs: readonly number[];
  readonly case: Pick<Case, 'judgesOnlyP50'>;
}

/** The allowed difference: of the p50, relative to the library's, and of the share of trials with an election. */
const tolerance = 0.1;
/** Chance exceeds this many standard errors in one direction about once in 700 samples. */
const standardErrors = 3;

export function percentile(samplesMs: readonly number[], share: number): number {
  return nearestRank(inOrder(samplesMs), share);
}

export function electedShare(samplesMs: readonly number[]): number {
  return samplesMs.filter(Number.isFinite).length / samplesMs.length;
}

/** Whether both sides elect about as often, and have about the same p50, or no election at the p50. */
export function agrees(samples: Samples): boolean {
  return margins(samples).every((margin) => margin >= 0);
}

/** Whether the library has enough trials that chance is unlikely to have decided {@link agrees}. */
export function isDecided(samples: Samples): boolean {
  return Math.abs(Math.min(...margins(samples))) >= standardErrors;
}

/**
 * Returns by how many standard errors the library meets each condition. Each condition concerns a share of its trials,
 * so no distribution is assumed: the p50 lies within two bounds if at most half of the trials lie beyond each.
 */
function margins({ libraryMs, designMs, case: { judgesOnlyP50 } }: Samples): number[] {
  const p50 = percentile(designMs, 0.5);
  const elected = electedShare(designMs);
  const atMost = (limit: number, holds: (ms: number) => boolean): number => {
    if (limit >= 1) return Infinity;
    const share = libraryMs.filter(holds).length / libraryMs.length;
    return (limit - share) / Math.sqrt((limit * (1 - limit)) / libraryMs.length);
  };
  const ofP50 = [
    atMost(0.5, (ms) => ms < p50 / (1 + tolerance)),
    atMost(0.5, (ms) => ms > p50 / (1 - tolerance)),
  ];
  if (judgesOnlyP50) return ofP50;
  return [
    ...ofP50,
    atMost(elected + tolerance, (ms) => ms < Infinity),
    atMost(1 - elected + tolerance, (ms) => ms === Infinity),
  ];
}
