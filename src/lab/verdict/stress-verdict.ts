/** Computes the verdict of a stress test. Text, page, JSON and exit code only present it. No side effects. */
import { falseElectionsOf } from '../result/figures/false-elections.js';
import { casesOutsideLayout, layoutOf } from '../result/cases/layout.js';
import type { Result } from '../result/format/result.js';
import type { StressVerdict, TimeoutVerdict } from '../result/format/stress-verdict.js';
import { holds, judgeCase, severityOf, type JudgedCase } from './case-verdict.js';
import { caseFindings, resultFindings } from './findings.js';
import { conditionsOf, groupBy, settingsOf, stableAmong, type Setting } from './settings.js';
import { thresholdsOf } from './thresholds.js';
import { timeoutToUse } from './timeout-to-use.js';

/** Judges the cases of a result of any release as those of a stress test. */
export function stressVerdictOf(result: Result): StressVerdict {
  const all = result.cells.map(judgeCase);
  const outside = casesOutsideLayout(result);
  const cases = all.filter(({ measured }) => !outside.includes(measured));
  const settings = settingsOf(cases);
  const variants = groupBy(settings, ({ variant }) => variant);
  // A test that ended early may lack the load or the timeout that would have failed.
  const stable = result.complete === false ? [] : variants.flatMap(stableAmong);
  const timeouts = variants.map((own): TimeoutVerdict => {
    const stableMs = own.find((each) => stable.includes(each))?.timeoutMs ?? null;
    return {
      options: own[0].variant,
      cellIndexes: own.flatMap((each) => each.cases).map((each) => all.indexOf(each)),
      stableMs,
      toUse: timeoutToUse(own, stableMs),
    };
  });
  const { outcome, cellIndex } = outcomeOfTest(result, all, worstOfBestSettings(settings, stable));
  return {
    passed: holds({ outcome }),
    outcome,
    cellIndex,
    cases: all.map(({ measured: _measured, load: _load, ...verdict }) => verdict),
    timeouts,
    thresholds: thresholdsOf(settings, result.machine.cores),
  };
}

/** Returns the verdict of a stress test, or null for another experiment, which is a measurement. */
export function verdictIfStress(result: Result): StressVerdict | null {
  return layoutOf(result) === 'stress' ? stressVerdictOf(result) : null;
}

/** Adds its verdict to the result of a stress test. */
export function withVerdict(result: Result): Result {
  const verdict = verdictIfStress(result);
  return verdict === null ? result : { ...result, verdict };
}

/** A finding that fails every command overrides the loads: a defect fails the test, and any other leaves it open. */
function outcomeOfTest(
  result: Result,
  all: readonly JudgedCase[],
  worst: JudgedCase | undefined,
): Pick<StressVerdict, 'outcome' | 'cellIndex'> {
  const faulty = all.filter(({ measured }) => caseFindings(measured, 'command').length > 0);
  const defective = faulty.find(({ outcome }) => outcome === 'failed');
  if (defective !== undefined) return { outcome: 'failed', cellIndex: all.indexOf(defective) };
  if (worst?.outcome === 'failed') return { outcome: 'failed', cellIndex: all.indexOf(worst) };
  if (worst === undefined || resultFindings(result, 'command').length > 0)
    return { outcome: 'notTested', cellIndex: null };
  if (faulty[0] !== undefined) return { outcome: 'notTested', cellIndex: all.indexOf(faulty[0]) };
  return { outcome: worst.outcome, cellIndex: all.indexOf(worst) };
}

/** Takes the best setting of each system, and returns the worst of their cases. */
function worstOfBestSettings(
  settings: readonly Setting[],
  stable: readonly Setting[],
): JudgedCase | undefined {
  const best = groupBy(settings, ({ variant }) => variant['system']).map((own) => {
    const ranked = attemptsOf(own).toSorted((a, b) => severityOf(a.worst) - severityOf(b.worst));
    const equals = ranked.filter(({ worst }) => worst.outcome === ranked[0]?.worst.outcome);
    // The shortest timeout that works is the answer. If none does, the longest came closest.
    return (equals.find(({ setting }) => stable.includes(setting)) ?? equals.at(-1))?.worst;
  });
  const known = best.filter((each) => each !== undefined);
  const worst = known.length === 0 ? undefined : worstOf(known);
  return known.length === best.length || worst?.outcome === 'failed' ? worst : undefined;
}

/** Returns each setting with its worst case, unless it held only because it lacks a load of another setting. */
function attemptsOf(settings: readonly Setting[]): { setting: Setting; worst: JudgedCase }[] {
  // A default load that this machine could not apply to any setting fails nothing.
  const counting = settings
    .flatMap(({ cases }) => cases)
    .filter(({ outcome, measured }) => outcome !== 'notTested' || measured.cell.isDefaultLoad !== true);
  const required = new Set(counting.map(conditionsOf));
  return settings.flatMap((setting) => {
    const cases = setting.cases.filter((each) => required.has(conditionsOf(each)));
    if (cases.length === 0) return [];
    const worst = worstOf(cases);
    const hasAll = new Set(cases.map(conditionsOf)).size === required.size;
    return hasAll || !holds(worst) ? [{ setting, worst }] : [];
  });
}

/** Of equal outcomes, it prefers more false elections, then a load that tests the timeout, then a longer gap. */
function worstOf(cases: readonly JudgedCase[]): JudgedCase {
  const ranked = cases.toSorted(
    (a, b) =>
      severityOf(a) - severityOf(b) ||
      countOf(a) - countOf(b) ||
      Number(a.load !== 'none') - Number(b.load !== 'none') ||
      Number(a.limitation === null) - Number(b.limitation === null) ||
      (a.gapShare ?? 0) - (b.gapShare ?? 0),
  );
  return ranked.at(-1) as JudgedCase;
}

function countOf({ measured }: JudgedCase): number {
  return falseElectionsOf(measured).count;
}
