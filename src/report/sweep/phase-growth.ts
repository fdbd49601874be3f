/** Finds the phase in which the slower case of a pair loses most. */
import { differenceOf, type Difference } from '../../lab/result/difference.js';
import type { Phases } from '../../lab/result/election.js';
import { campaignPhases, measuredFaults } from '../../lab/result/latency.js';
import type { CellResult } from '../../lab/result/result.js';
import { median } from '../../lab/result/statistics.js';
import { phaseName } from '../words.js';
import { pairsLevel, type Effect } from '../../lab/sweep/pairs.js';

/** The phases that add up to the election latency. */
export const latencyPhases: readonly (keyof Phases)[] = ['detect', ...campaignPhases];

/** The means of the phase that grew most, from the faster case to the slower one. */
interface Growth extends Difference {
  /** That phase, followed by the runner-up if the samples do not show which of the two grew more. */
  readonly names: readonly string[];
}

/** Returns null if the largest growth is not significant, or for systems, which have no phases. */
export function largestGrowth({ reference, measured, shown, campaign }: Effect): Growth | null {
  const [faster, slower] = shown.difference > 0 ? [reference, measured] : [measured, reference];
  const a = phasesOf(faster);
  const b = phasesOf(slower);
  if (a.length === 0 || b.length === 0) return null;
  const growthOf = (msOf: (phases: Phases) => number, level: number): Difference =>
    differenceOf(a.map(msOf), b.map(msOf), 'mean', level);
  const candidates = shown === campaign ? campaignPhases : latencyPhases;
  const levelOfEach = 1 - (1 - pairsLevel) / candidates.length;
  // A few slow elections can give a phase the largest mean, although it has no part in the difference of the p50.
  const grown = candidates.filter(
    (phase) => median(b.map((each) => each[phase])) > median(a.map((each) => each[phase])),
  );
  const [first, second] = (grown.length > 0 ? grown : candidates)
    .map((phase) => ({ phase, ...growthOf((phases) => phases[phase], levelOfEach) }))
    .toSorted((one, other) => other.difference - one.difference);
  if (first === undefined || !isPositive(first)) return null;
  const isClear =
    second === undefined ||
    isPositive(growthOf((phases) => phases[first.phase] - phases[second.phase], pairsLevel));
  const leading = isClear ? [first] : [first, second];
  return { ...first, names: leading.map(({ phase }) => phaseName(phase, slower.cell.fault)) };
}

function isPositive({ interval }: Difference): boolean {
  return interval !== null && interval[0] > 0;
}

function phasesOf(measured: CellResult): Phases[] {
  return measuredFaults(measured).flatMap(({ phases }) => phases ?? []);
}
