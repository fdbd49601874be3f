/** Pairs each case of a sweep with its reference, and finds the phase in which the two differ most. */
import { differenceOf, type Difference } from '../../lab/result/difference.js';
import type { Phases } from '../../lab/result/election.js';
import { measuredFaults } from '../../lab/result/latency.js';
import type { CellResult } from '../../lab/result/result.js';
import { caseFindings, type MatchedRule } from '../../lab/verdict/findings.js';
import type { Comparison } from './grid.js';
import { compareMedians, type MedianDifference, type SweepFigure } from './medians.js';

/** Two cases that differ in one option. */
export interface Pair extends MedianDifference {
  readonly reference: CellResult;
  readonly measured: CellResult;
}

/** The confidence with which all intervals of a comparison hold together. */
export const pairsLevel = 0.95;

/** The phases that add up to the election latency. */
export const latencyPhases: readonly (keyof Phases)[] = ['detect', 'lostRounds', 'preVote', 'vote'];

/**
 * Returns the findings that keep a case out of a headline. An unstable setting must not win. A load is no choice,
 * though, and the heaviest would be missing.
 */
export function exclusionsOf(measured: CellResult, isAboutLoad: boolean): MatchedRule[] {
  return caseFindings(measured, 'ranking').filter(({ type }) => !isAboutLoad || type !== 'unstable');
}

/** Returns the pairs in which both cases have samples, and no finding excludes either. */
export function pairsOf(
  cells: readonly CellResult[],
  { option, isLoad, referenceOf }: Comparison,
  figure: SweepFigure,
): Pair[] {
  const isUsable = (each: CellResult): boolean =>
    figure.samplesOf(each).length > 0 && exclusionsOf(each, isLoad).length === 0;
  const pairs = cells.flatMap((measured) => {
    const reference = referenceOf(measured);
    if (reference === undefined || option.valueIn(reference) === option.valueIn(measured)) return [];
    return isUsable(reference) && isUsable(measured) ? [{ reference, measured }] : [];
  });
  // One of many equal pairs would otherwise often differ by chance.
  const level = 1 - (1 - pairsLevel) / pairs.length;
  return pairs.map((pair) => ({
    ...pair,
    ...compareMedians(figure.samplesOf(pair.reference), figure.samplesOf(pair.measured), level, figure),
  }));
}

/**
 * Finds the phase whose mean grew most over these pairs.
 * @returns The phase and its means in each pair, or null if its growth is significant in none. Systems have no phases.
 */
export function mostGrownPhase(
  pairs: readonly Pair[],
): { readonly phase: keyof Phases; readonly means: readonly Difference[] } | null {
  const samples = pairs
    .map(({ reference, measured }) => ({ a: phasesOf(reference), b: phasesOf(measured) }))
    .filter(({ a, b }) => a.length > 0 && b.length > 0);
  const level = 1 - (1 - pairsLevel) / latencyPhases.length;
  const [most] = latencyPhases
    .map((phase) => {
      const msOf = (phases: Phases): number => phases[phase];
      const means = samples.map(({ a, b }) => differenceOf(a.map(msOf), b.map(msOf), 'mean', level));
      return { phase, means, growth: means.reduce((sum, { difference }) => sum + difference, 0) };
    })
    .toSorted((a, b) => b.growth - a.growth);
  return most?.means.some(({ interval }) => interval !== null && interval[0] > 0) ? most : null;
}

function phasesOf(measured: CellResult): Phases[] {
  return measuredFaults(measured).flatMap(({ phases }) => phases ?? []);
}
