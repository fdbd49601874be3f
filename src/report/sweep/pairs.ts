/** Pairs each case of a sweep with its reference, and finds the phase in which the two differ most. */
import { differenceOf, type Difference } from '../../lab/result/difference.js';
import type { Phases } from '../../lab/result/election.js';
import { measuredFaults } from '../../lab/result/latency.js';
import type { CellResult } from '../../lab/result/result.js';
import { isComparable, type SweepComparison } from './grid.js';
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

/** Returns the pairs in which both cases have samples, and no finding excludes either. */
export function pairsOf(
  cells: readonly CellResult[],
  { option, isLoad, referenceOf }: SweepComparison,
  figure: SweepFigure,
): Pair[] {
  const pairs = cells.flatMap((measured) => {
    const reference = referenceOf(measured);
    if (reference === undefined || option.valueIn(reference) === option.valueIn(measured)) return [];
    return isComparable(reference, isLoad) && isComparable(measured, isLoad) ? [{ reference, measured }] : [];
  });
  // One of many equal pairs would otherwise often differ by chance.
  const level = 1 - (1 - pairsLevel) / pairs.length;
  return pairs.map((pair) => ({
    ...pair,
    ...compareMedians(figure.samplesOf(pair.reference), figure.samplesOf(pair.measured), level, figure),
  }));
}

/** The means of the phase that grew most. */
interface Growth extends Difference {
  /** That phase, followed by the runner-up if the samples do not show which of the two grew more. */
  readonly phases: readonly (keyof Phases)[];
}

/** Finds the phase whose mean grew most. Returns null if that growth is not significant, or for systems, which have no phases. */
export function largestGrowth({ reference, measured }: Pair): Growth | null {
  const [a, b] = [phasesOf(reference), phasesOf(measured)];
  if (a.length === 0 || b.length === 0) return null;
  const growthOf = (msOf: (phases: Phases) => number, level: number): Difference =>
    differenceOf(a.map(msOf), b.map(msOf), 'mean', level);
  const levelOfEach = 1 - (1 - pairsLevel) / latencyPhases.length;
  const [first, second] = latencyPhases
    .map((phase) => ({ phase, ...growthOf((phases) => phases[phase], levelOfEach) }))
    .toSorted((one, other) => other.difference - one.difference);
  if (first === undefined || second === undefined || !isPositive(first)) return null;
  const lead = growthOf((phases) => phases[first.phase] - phases[second.phase], pairsLevel);
  return { ...first, phases: isPositive(lead) ? [first.phase] : [first.phase, second.phase] };
}

function isPositive({ interval }: Difference): boolean {
  return interval !== null && interval[0] > 0;
}

function phasesOf(measured: CellResult): Phases[] {
  return measuredFaults(measured).flatMap(({ phases }) => phases ?? []);
}
