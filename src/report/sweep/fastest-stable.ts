/** Finds the setting of a simulated sweep that elects fastest among those that `stress` would call stable. */
import { inMs } from '../../base/text/format.js';
import { latenciesOf, latencySummary } from '../../lab/result/latency.js';
import { inObservedTime } from '../../lab/result/observed-time.js';
import type { CellResult } from '../../lab/result/result.js';
import { hasLoad, hasRate, isUntestedZero, rateOf, type Watched } from '../false-election-rate.js';
import { totalFalseElections, type Contended } from '../stress/cases.js';
import { timeoutOption } from '../stress/grid.js';
import { instabilityOf, stableAmong, type Setting } from '../stress/settings.js';
import { unknownMargin } from '../stress/sweep-verdict.js';
import { isComparable } from '../../lab/sweep/exclusions.js';
import { compareMedians } from '../../lab/sweep/medians.js';
import { pairsLevel, type ComparedSweep } from '../../lab/sweep/pairs.js';
import { describeOthers } from './swept-options.js';
import { nameOf } from './trade.js';

/** The cases that differ only in their load. A user chooses between such settings, and not between loads. */
interface RankedSetting extends Setting {
  /** The case with the highest p50 among those that were asked for a rate. */
  readonly slowest: CellResult;
  readonly p50: number;
}

interface FastestStable {
  /** Null if no setting is stable. */
  readonly best: { readonly name: string; readonly time: string; readonly p50: string } | null;
  /** Why a faster setting without a false election is not stable, and whether the margin is unknown. */
  readonly notes: readonly string[];
}

/** @param judged The run without a fault of each case that has one. */
export function fastestStable(sweep: ComparedSweep, judged: ReadonlyMap<Watched, Contended>): FastestStable {
  const settings = rankedSettings(sweep, judged);
  if (settings.length < 2) return { best: null, notes: [] };
  const [best, next] = stableAmong(settings);
  const quiet = settings.filter(({ cases, others }) => totalFalseElections([...cases, ...others]) === 0);
  const faster = best === undefined ? quiet : quiet.filter(({ p50 }) => p50 < best.p50);
  // One load can test some designs only. A slower one of those is not the fastest stable one.
  if (faster.some(({ cases }) => cases.length === 0)) return { best: null, notes: [] };
  const nearest = faster.findLast((each) => instabilityOf(each) !== null);
  const notes = nearest === undefined ? [] : [`With ${nearest.name}, the cluster ${instabilityOf(nearest)}.`];
  if (best === undefined) return { best: null, notes };
  const isClear =
    next === undefined ||
    compareMedians(latenciesOf(best.slowest), latenciesOf(next.slowest), pairsLevel, sweep.figure).verdict ===
      'different';
  return {
    best: {
      name: `${best.name}${isClear ? '' : ' (no clear lead)'}`,
      time: inObservedTime([best.slowest]),
      p50: inMs(best.p50),
    },
    notes: [...notes, ...(best.cases.some(({ gapShare }) => gapShare === null) ? [unknownMargin] : [])],
  };
}

/** Returns the settings from the fastest to the slowest. */
function rankedSettings(
  { cells, options }: ComparedSweep,
  judged: ReadonlyMap<Watched, Contended>,
): RankedSetting[] {
  const watched = [...judged.keys()];
  const settingOptions = options.filter(({ name }) => name !== 'contention');
  const keyOf = (each: CellResult): string => describeOthers(each, settingOptions, '');
  const isTested = (each: Watched): boolean =>
    hasLoad(each)
      ? !isUntestedZero(each) && judged.get(each)?.limitation === null
      : !cells.some(hasLoad) && watched.some((other) => hasRate(other) && rateOf(other) > 0);
  const isCutShort = ({ cell, stability }: Watched): boolean =>
    watched.some(
      (other) =>
        other.cell.contention === cell.contention &&
        stability.durationMs < (cell.durationMs ?? other.stability.durationMs),
    );
  return [...new Set(watched.map(keyOf))]
    .flatMap((key) => {
      const own = watched.filter((each) => keyOf(each) === key);
      const [slowest] = own.filter(hasRate).toSorted((a, b) => p50Of(b) - p50Of(a));
      if (slowest === undefined || p50Of(slowest) === Infinity || own.filter(hasRate).some(isCutShort))
        return [];
      const tested = own.filter((each) => hasRate(each) && isTested(each));
      const { adaptiveTimeout, electionTimeoutMs } = slowest.cell.cluster;
      return {
        name: nameOf(slowest, settingOptions),
        variant: describeOthers(slowest, settingOptions, timeoutOption),
        timeoutMs: adaptiveTimeout ? null : electionTimeoutMs,
        cases: tested.flatMap((each) => judged.get(each) ?? []),
        others: own.flatMap((each) => (tested.includes(each) ? [] : (judged.get(each) ?? []))),
        isComplete: tested.length > 0 && cells.filter((each) => keyOf(each) === key).length === own.length,
        service: null,
        slowest,
        p50: p50Of(slowest),
      };
    })
    .toSorted((a, b) => a.p50 - b.p50);
}

function p50Of(each: CellResult): number {
  return (isComparable(each) && latencySummary(each)?.p50) || Infinity;
}
