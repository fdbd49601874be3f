/** The rate of false elections in the run without a fault that a simulated case has beside its trials. */
import { counted, formatDuration, formatRate } from '../base/text/format.js';
import { replaysFile } from '../lab/load/loads.js';
import { inObservedTime } from '../lab/result/figures/observed-time.js';
import type { CellResult } from '../lab/result/format/result.js';
import { burstyCountInterval } from '../lab/result/figures/bursts.js';
import type { Interval } from '../lab/result/statistics/statistics.js';
import { hasFinding } from '../lab/verdict/findings.js';
import { formatRange } from './words.js';
import { burstsIn } from '../lab/result/figures/case-bursts.js';
import { asksForStability, falseElectionsOf } from '../lab/result/figures/false-elections.js';

/** A case that has such a run. */
export type Watched = CellResult & { readonly stability: NonNullable<CellResult['stability']> };

export function isWatched(measured: CellResult): measured is Watched {
  return measured.stability !== undefined;
}

export function hasLoad({ cell }: CellResult): boolean {
  return (cell.contention ?? 'none') !== 'none';
}

/** Whether a load or a duration asked for the run. Otherwise it is too brief for a rate. */
export function hasRate(measured: CellResult): measured is Watched {
  return isWatched(measured) && asksForStability(measured);
}

export function hoursOf(measured: Watched): number {
  return falseElectionsOf(measured).observedMs / 3_600_000;
}

/** Returns the false elections per hour. */
export function rateOf(measured: Watched): number {
  const { count, observedMs } = falseElectionsOf(measured);
  return (3_600_000 * count) / observedMs;
}

/**
 * Returns the 95 % confidence interval of the rate, which allows for bursts. That of a count of 0 is one-sided. A file
 * has none: a longer run only repeats it, and real pauses come in bursts that outlast a recording.
 */
export function rateIntervalOf(measured: Watched): Interval | null {
  if (replaysFile(measured.cell)) return null;
  const [low, high] = burstyCountInterval(falseElectionsOf(measured).count, burstsIn(measured));
  return [low / hoursOf(measured), high / hoursOf(measured)];
}

/** Words the count and its rate, or the rate that a count of 0 bounds. */
export function describeRate(measured: Watched): string {
  const { count } = falseElectionsOf(measured);
  const observed = `${counted(count, 'false election')}${inObservedTime([measured])}`;
  const rate = `${observed}, or ${formatRate(rateOf(measured))} per hour`;
  const interval = isUntestedZero(measured) ? null : rateIntervalOf(measured);
  if (interval === null) return count === 0 ? observed : rate;
  const [low, high] = interval.map(formatRate);
  return count === 0
    ? `${observed}, a rate below ${high} per hour (95 % confidence)`
    : `${rate} (95 % CI ${low}–${high})`;
}

/** Says what a replay of files covers, in place of a bound on the rate. Returns no sentence if no case has a file. */
export function describeRecordedTime(cells: readonly CellResult[]): string[] {
  const minutes = cells
    .flatMap(({ cell }) => cell.pauseFiles ?? [])
    .map(({ durationMs }) => durationMs / 60_000);
  if (minutes.length === 0) return [];
  return [
    `This covers only the recorded ${formatRange(minutes, formatDuration)}, and longer pauses can follow.`,
  ];
}

/** A count of 0 says nothing about the rate under a load that had no effect. */
export function isUntestedZero(measured: Watched): boolean {
  return falseElectionsOf(measured).count === 0 && hasFinding(measured, 'noEffect');
}

/** Says for how long the cases with a rate ran, such as `17 minutes`. */
export function formatRunLengths(cells: readonly Watched[]): string {
  return formatRange(cells.map(hoursOf), (hours) => formatDuration(60 * hours));
}

/** Whether a run without a false election is so short that its bound on their rate would only confuse. */
export function isTooShortForBound(measured: CellResult): boolean {
  return falseElectionsOf(measured).observedMs < 60_000;
}

/** Words what a terminal says in place of such a bound. The page keeps the bound. */
export function describeShortRun(minutes: number, noun: string = 'false election'): string {
  return `A run of ${formatDuration(minutes)} is too short to show rare ${noun}s; raise \`--duration\`.`;
}

/** Returns the sentences below a table of rates: the length of the runs, and the rate that a 0 bounds. */
export function describeRateRuns(cells: readonly CellResult[]): { note: string[]; pageOnly: string[] } {
  const rated = cells.filter(hasRate);
  if (rated.length === 0) return { note: [], pageOnly: [] };
  const zeros = cells
    .filter(isWatched)
    .filter((each) => rateOf(each) === 0 && !isUntestedZero(each) && !replaysFile(each.cell));
  const ratedZeros = zeros.filter(hasRate);
  const briefZeros = zeros.filter((each) => !hasRate(each));
  const bounds = [...boundOf(ratedZeros, ''), ...boundOf(briefZeros, ' in the brief run without a load')];
  const zero = rated.some(({ cell }) => replaysFile(cell)) ? '0 without a file' : '0';
  const subject = rated.some(isUntestedZero) ? `Unless its load had no effect, a ${zero}` : `A ${zero}`;
  const bound =
    bounds.length === 0 ? [] : [`${subject} means a rate ${bounds.join(', or ')} (95 % confidence).`];
  const length = `False elections were counted for ${formatRunLengths(rated)} per case, without a fault.`;
  const [shortest] = ratedZeros.filter(isTooShortForBound).toSorted((a, b) => hoursOf(a) - hoursOf(b));
  if (shortest === undefined)
    return { note: [length, ...bound, ...describeRecordedTime(cells)], pageOnly: [] };
  return {
    note: [describeShortRun(60 * hoursOf(shortest)), ...describeRecordedTime(cells)],
    pageOnly: [length, ...bound],
  };
}

function boundOf(zeros: readonly Watched[], scope: string): string[] {
  const bounds = zeros.flatMap((each) => rateIntervalOf(each)?.[1] ?? []);
  return bounds.length === 0 ? [] : [`below ${formatRange(bounds, formatRate)} per hour${scope}`];
}
