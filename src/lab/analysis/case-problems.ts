/** Finds what keeps the measurements of a benchmark case from supporting a verdict. No side effects. */
import type { Cell } from '../result/cell.js';
import { isFaultInduced } from '../result/election.js';
import type { CellResult, Result } from '../result/result.js';
import { layoutOf } from '../result/layout.js';
import { couldNotTell, testsContention } from '../result/loads.js';
import { interruptionsOf, whySeveralLeaders, whyStoppedServing } from './system-figures.js';

/** A reason why a case could not be compared, or not completely. */
export interface CaseProblem {
  /**
   * - `unmeasured`: a side lacks the case, or its measurement was skipped, failed or unsafe.
   * - `weak`: both sides have measurements, but these cannot support a verdict.
   * - `note`: something was not compared, which says nothing against the second result.
   *
   * A comparison passes only if all its problems are notes.
   */
  readonly type: 'unmeasured' | 'weak' | 'note';
  /** The name of the case, or else its varied options. It is empty for the only case of a result. */
  readonly name: string;
  /** A sentence that names the case, the side and the reason. */
  readonly text: string;
  /** Set on the note for a case that the release of the other result could not have had. */
  readonly isNewerCase?: true;
}

/** @param what The predicate of the sentence, such as `is missing from the first result`. */
export function problemOf(cell: Cell, type: CaseProblem['type'], what: string): CaseProblem {
  const name =
    cell.name ||
    Object.entries(cell.varied ?? {})
      .map((option) => option.join(' '))
      .join(', ');
  return { type, name, text: `${name === '' ? 'The benchmark' : `The case "${name}"`} ${what}.` };
}

/**
 * Returns the problems of one case in a comparison.
 * @param first The baseline's measurements of the case, one per turn. Empty if it lacks the case.
 */
export function caseProblems(first: readonly CellResult[], second: readonly CellResult[]): CaseProblem[] {
  const { cell } = (first[0] ?? second[0]) as CellResult;
  if (first.length === 0 || second.length === 0)
    return [
      problemOf(cell, 'unmeasured', `is missing from the ${first.length === 0 ? 'first' : 'second'} result`),
    ];
  // A machine that cannot apply a contention skips it every time.
  if ([...first, ...second].every(isSkipped))
    return [problemOf(cell, 'note', `was skipped in both results: ${first[0]?.runs[0]?.missing?.reason}`)];
  const flaws = flawProblems(first, second);
  if (flaws.length > 0) return flaws;
  const [kindA, kindB] = [first, second].map((turns) => kindOf(turns[0] as CellResult));
  if (kindA !== kindB)
    return [
      problemOf(cell, 'unmeasured', `measures ${kindA} in the first result and ${kindB} in the second`),
    ];
  const idle = Object.entries({ first, second }).filter(([, turns]) => turns.every(hadNoEffect));
  return idle.length === 1 && !idle[0]?.[1].every(({ runs }) => runs.every(couldNotTell))
    ? [problemOf(cell, 'weak', `had no effective contention in the ${idle[0]?.[0]} result`)]
    : countingProblems(first, second);
}

/** Like {@link caseProblems}, for a case that one side lacks because its release could not have had it. */
export function newerCaseProblems(
  first: readonly CellResult[],
  second: readonly CellResult[],
): CaseProblem[] {
  const flaws = flawProblems(first, second);
  if (flaws.length > 0 && ![...first, ...second].every(isSkipped)) return flaws;
  const { cell } = (first[0] ?? second[0]) as CellResult;
  const side = first.length === 0 ? 'first' : 'second';
  const what = `is not compared, because the release of the ${side} result could not measure it`;
  return [{ ...problemOf(cell, 'note', what), isNewerCase: true }];
}

function flawProblems(first: readonly CellResult[], second: readonly CellResult[]): CaseProblem[] {
  const { cell } = (first[0] ?? second[0]) as CellResult;
  return Object.entries({ first, second }).flatMap(([side, turns]) => {
    const [flaw] = turns.flatMap((turn) => flawOf(turn) ?? []);
    return flaw === undefined
      ? []
      : [problemOf(cell, 'unmeasured', `${flaw.what} in the ${side} result${flaw.why}`)];
  });
}

/** Names interruptions that cannot be compared. A less complete count in the second result could hide a regression. */
function countingProblems(first: readonly CellResult[], second: readonly CellResult[]): CaseProblem[] {
  if (![...first, ...second].some(({ runs }) => runs.some(({ system }) => system !== undefined))) return [];
  const [a, b] = [countingOf(first), countingOf(second)];
  if (a === b && a !== 'no') return [];
  const what = `has ${a} count of interruptions in the first result and ${b} count in the second, so they are not compared`;
  return [problemOf((first[0] as CellResult).cell, a !== 'no' && b !== 'an exact' ? 'weak' : 'note', what)];
}

function countingOf(turns: readonly CellResult[]): 'no' | 'a polled' | 'an exact' {
  const all = interruptionsOf(turns.flatMap(({ runs }) => runs));
  if (all === null) return 'no';
  return all.exact ? 'an exact' : 'a polled';
}

/** Whether a case has a contention that took effect in none of its runs. */
export function hadNoEffect({ cell, runs }: CellResult): boolean {
  return runs.length > 0 && !runs.some((run) => testsContention(cell.contention, run));
}

/** Whether the stress runs of an external system all ended before it was ready for its first fault. */
export function missedItsFault({ cell, runs, elections }: CellResult): boolean {
  return cell.fault !== null && elections.length === 0 && runs.some(({ system }) => system !== undefined);
}

/**
 * Says what is wrong with the measurements of a case, or returns null if nothing is.
 * @returns A predicate such as `was skipped`, and its reason after a colon, if there is one.
 */
export function flawOf(measured: CellResult): { readonly what: string; readonly why: string } | null {
  const { failure, runs, elections, throughput } = measured;
  const [missing] = runs.flatMap((run) => run.missing ?? []);
  if (runs.some(({ violations }) => violations > 0)) return { what: 'had a safety violation', why: '' };
  const several = whySeveralLeaders(runs);
  if (several !== null) return { what: 'had several leaders', why: because(several) };
  if (failure !== undefined) return { what: 'failed', why: because(failure.message) };
  if (missing !== undefined) {
    const what = missing.type === 'skipped' ? 'was skipped' : 'had a run that failed';
    return { what, why: because(missing.reason) };
  }
  const stopped = whyStoppedServing(runs);
  if (stopped !== null) return { what: 'stopped serving', why: because(stopped) };
  const [notTested] = runs.flatMap(({ system }) => system?.notTested ?? []);
  if (notTested !== undefined) return { what: 'was not tested', why: because(notTested) };
  if (missedItsFault(measured)) return { what: 'ended before its first fault', why: '' };
  const hasData = runs.length + throughput.length > 0 || elections.some(isFaultInduced);
  return hasData ? null : { what: 'was not measured', why: '' };
}

/**
 * Returns true if recommended timeouts failed verification, a benchmark elected no leader, a case or a run
 * failed, or two nodes led at once.
 */
export function hasFailed({ experiment, advice, cells }: Result): boolean {
  const runs = cells.flatMap((cell) => cell.runs);
  return (
    advice?.holds === false ||
    cells.some(({ failure }) => failure !== undefined) ||
    (layoutOf({ experiment, cells }) === 'bench' &&
      cells.some(
        (each) => each.cell.writes === null && each.summary.electedMs === null && !isSkipped(each),
      )) ||
    whySeveralLeaders(runs) !== null ||
    runs.some(({ missing, violations }) => missing?.type === 'failed' || violations > 0)
  );
}

function isSkipped({ runs }: CellResult): boolean {
  return runs.length > 0 && runs.every(({ missing }) => missing?.type === 'skipped');
}

/** A benchmark and a stress test with a fault both measure elections, so they can be compared. */
function kindOf({ cell, throughput }: CellResult): string {
  if (throughput.length > 0) return 'throughput';
  return cell.fault === null ? 'stability without a fault' : 'elections after a fault';
}

function because(reason: string): string {
  return `: ${reason.replace(/\.$/u, '')}`;
}
