/** Detects that campaigns got faster or slower during a benchmark, as when V8 is still optimizing their code. */
import { inMs } from '../../base/text/format.js';
import { isFaultInduced, isWon } from '../result/format/election.js';
import { expectsIdleMachine } from '../result/figures/machine-stalls.js';
import type { CellResult } from '../result/format/result.js';
import { kolmogorovSmirnov, kolmogorovSmirnovP, median } from '../result/statistics/statistics.js';

/** The p-value is accurate from this many samples on each side. */
const minSamples = 10;
/** The level is strict, because consecutive elections are not quite independent. */
const maxP = 0.001;
/** In a long run, even a change that is too small to matter is significant. */
const minRatio = 1.25;

/** Says by which factor pre-vote and vote differ between the first and the last third of the elections, or returns null. */
export function driftOf(measured: CellResult): { ratio: number; text: string } | null {
  if (!expectsIdleMachine(measured)) return null;
  const times = measured.elections
    .filter(isFaultInduced)
    .filter(isWon)
    .map(({ phases }) => phases.preVote + phases.vote);
  const third = Math.floor(times.length / 3);
  if (third < minSamples) return null;
  const first = times.slice(0, third);
  const last = times.slice(-third);
  const firstMs = median(first);
  const lastMs = median(last);
  if (Math.max(firstMs, lastMs) <= minRatio * Math.min(firstMs, lastMs)) return null;
  if (kolmogorovSmirnovP(kolmogorovSmirnov(first, last), third, third) > maxP) return null;
  const text = `p50 ${inMs(firstMs)} in the first ${third} elections, and ${inMs(lastMs)} in the last ${third}`;
  return { ratio: Math.max(firstMs / lastMs, lastMs / firstMs), text };
}
