/** Detects that campaigns got faster or slower during a benchmark, as when V8 is still optimizing their code. */
import { isFaultInduced, isWon } from '../../lab/result/election.js';
import type { CellResult } from '../../lab/result/result.js';
import { kolmogorovSmirnov, kolmogorovSmirnovP, median } from '../../lab/result/statistics.js';
import { inMs } from '../../base/text/format.js';
import { say, type Block } from '../blocks.js';
import { expectsIdleMachine } from './conditions.js';

/** The p-value is accurate from this many samples on each side. */
const minSamples = 10;
/** The level is strict, because consecutive elections are not quite independent. */
const maxP = 0.001;
/** In a long run, even a change that is too small to matter is significant. */
const minRatio = 1.25;

/** Returns a warning for each case whose pre-vote and vote differ between the first and the last third of its elections. */
export function campaignDrift(cells: readonly CellResult[]): Block[] {
  return cells.filter(expectsIdleMachine).flatMap(({ cell, elections }) => {
    const times = elections
      .filter(isFaultInduced)
      .filter(isWon)
      .map(({ phases }) => phases.preVote + phases.vote);
    const third = Math.floor(times.length / 3);
    if (third < minSamples) return [];
    const [first, last] = [times.slice(0, third), times.slice(-third)];
    const [firstMs, lastMs] = [median(first), median(last)];
    if (Math.max(firstMs, lastMs) <= minRatio * Math.min(firstMs, lastMs)) return [];
    if (kolmogorovSmirnovP(kolmogorovSmirnov(first, last), third, third) > maxP) return [];
    const text =
      `The time for pre-vote and vote${cell.name === '' ? '' : ` (${cell.name})`} drifted: ` +
      `p50 ${inMs(firstMs)} in the first ${third} elections, and ${inMs(lastMs)} in the last ${third}.`;
    return [say(text, 'warning')];
  });
}
