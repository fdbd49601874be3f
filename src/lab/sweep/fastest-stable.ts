/** Finds the setting of a simulated sweep that elects fastest among those that `stress` would call stable. No side effects. */
import { asksForStability, falseElectionsOf } from '../result/figures/false-elections.js';
import { latenciesOf, latencySummary } from '../result/figures/latency.js';
import type { CellResult } from '../result/format/result.js';
import { judgeCase, withoutTrials, type JudgedCase } from '../verdict/case-verdict.js';
import { groupBy, settingsOf, stableAmong, type Setting } from '../verdict/settings.js';
import { isComparable } from './exclusions.js';
import { compareMedians } from './medians.js';
import { pairsLevel, type ComparedSweep } from './pairs.js';

interface FastestStable {
  /** The slowest case of that setting. Null if no setting is stable, or if a faster one was not tested. */
  readonly best: { readonly slowest: CellResult; readonly p50: number; readonly isClear: boolean } | null;
  /** The case that denied the nearest faster setting its margin. */
  readonly withoutMargin: JudgedCase | null;
}

/** A setting is only as fast as under its worst load. */
interface RankedSetting {
  readonly setting: Setting;
  readonly slowest: CellResult;
  readonly p50: number;
}

export function fastestStable({ cells, figure }: ComparedSweep): FastestStable {
  const trials = new Map(cells.map((each) => [judgeCase(withoutTrials(each)), each]));
  const settings = settingsOf([...trials.keys()]);
  // Without a load, stability tells the settings apart only if one of them loses leaders.
  const isAtStake = trials
    .keys()
    .some(({ load, measured }) => load !== 'none' || falseElectionsOf(measured).count > 0);
  const ranked = settings.flatMap((setting) => rank(setting, trials)).toSorted((a, b) => a.p50 - b.p50);
  if (!isAtStake || ranked.length < 2) return { best: null, withoutMargin: null };

  const stable = new Set(groupBy(settings, ({ variant }) => variant).flatMap(stableAmong));
  const [best, next] = ranked.filter(({ setting }) => stable.has(setting));
  const faster = ranked
    .filter(({ p50, setting }) => p50 < (best?.p50 ?? Infinity) && !hasOutcome(setting, 'failed'))
    .map(({ setting }) => setting);
  // One load can test some designs only. A slower one of those is not the fastest stable one.
  if (faster.some(isUntested)) return { best: null, withoutMargin: null };
  const withoutMargin =
    faster.flatMap(({ cases }) => cases).findLast(({ outcome }) => outcome === 'noMargin') ?? null;
  if (best === undefined) return { best: null, withoutMargin };
  const isClear =
    next === undefined ||
    compareMedians(latenciesOf(best.slowest), latenciesOf(next.slowest), pairsLevel, figure).verdict ===
      'different';
  return { best: { slowest: best.slowest, p50: best.p50, isClear }, withoutMargin };
}

/** Returns nothing for a setting without a latency, or whose run without a fault was cut short. */
function rank(setting: Setting, trials: ReadonlyMap<JudgedCase, CellResult>): RankedSetting[] {
  const rated = setting.cases.flatMap((each) => trials.get(each) ?? []).filter(asksForStability);
  const [slowest] = rated.toSorted((a, b) => p50Of(b) - p50Of(a));
  if (slowest === undefined || p50Of(slowest) === Infinity) return [];
  const all = [...trials.values()];
  return rated.some((each) => isCutShort(each, all)) ? [] : [{ setting, slowest, p50: p50Of(slowest) }];
}

function isCutShort({ cell, stability }: CellResult, all: readonly CellResult[]): boolean {
  const alike = all.filter((each) => each.cell.contention === cell.contention);
  const plannedMs = cell.durationMs ?? Math.max(...alike.map((each) => each.stability?.durationMs ?? 0));
  return (stability?.durationMs ?? 0) < plannedMs;
}

function hasOutcome({ cases }: Setting, outcome: JudgedCase['outcome']): boolean {
  return cases.some((each) => each.outcome === outcome);
}

function isUntested({ cases }: Setting): boolean {
  const loaded = cases.filter(({ load }) => load !== 'none');
  return (
    loaded.length > 0 &&
    loaded.every(({ outcome, limitation }) => outcome === 'notTested' || limitation !== null)
  );
}

function p50Of(each: CellResult): number {
  return (isComparable(each) && latencySummary(each)?.p50) || Infinity;
}
