/** The verdict on a result, which sets the exit code of a command and which a script gets from `checkResult`. */
import { refuseOption } from '../../base/options/option-table.js';
import { layoutOf } from '../result/cases/layout.js';
import { expectResult, restoreResult } from '../result/files/restore.js';
import type { Result } from '../result/format/result.js';
import type { StressVerdict } from '../result/format/stress-verdict.js';
import { checkLimits, failureSentence, type Sentence } from './check-limits.js';
import { describeCoverage } from './coverage.js';
import { findingRules } from './finding-table.js';
import type { Check } from './finding-types.js';
import { caseFindings, findingsOf, type Finding } from './findings.js';
import { optionsOf, parseLimits, type Limit } from './limits.js';
import { describeOutcome } from './outcome-words.js';
import { verdictIfStress } from './stress-verdict.js';
import { withReason } from './words.js';

/** Whether a result passes, and why. */
export interface Verdict {
  /** Whether every case meets every limit, and no finding fails the command or the limits. Without limits, a stress test must pass too. */
  readonly passed: boolean;
  /**
   * The reasons to fail, with a warning for each finding that may explain them. If the result passes, one line for each
   * limit that is met, and a warning for each finding. With `clientCommands`, a further line counts the writes, faults,
   * snapshots and restores that the state machine had.
   */
  readonly message: string;
  /** All findings, including those that fail nothing. An exceeded limit is not a finding. */
  readonly findings: readonly Finding[];
  /** The outcomes, timeouts and thresholds of a stress test. Absent for other experiments. */
  readonly stress?: StressVerdict | undefined;
}

/**
 * Checks that a result is sound and within limits. With limits, `passed` matches the exit code of `report
 * --fail-above`. Without, a stress test passes if one setting held under all loads. Another result then passes unless a
 * finding would fail every limit, such as a load that was skipped.
 *
 * @param result The result of an experiment, or of `readResult`.
 * @param limits The text of `--fail-above`, such as `p50=250ms,false-elections=0`.
 * @throws {ElectorateError} `invalidOption` if a limit is malformed or the result does not measure its figure, or
 * `resultUnreadable` if a saved result lacks data that the verdict needs.
 * @example
 * ```js
 * import { checkResult, runExperiment } from 'electorate/lab';
 *
 * const result = await runExperiment('bench', [{ engine: 'simulation', elections: 20 }]);
 * const { passed, message } = checkResult(result, 'p50=250ms');
 * if (!passed) throw new Error(message);
 * ```
 */
export function checkResult(result: Result, limits?: string): Verdict {
  expectResult(result);
  if (limits !== undefined && typeof limits !== 'string')
    refuseOption('limits', limits, 'to be a string such as "p50=250ms,max=1s"');
  const restored = restoreResult(result, 'The result', findingsOf);
  const cases = restored.cells.map(({ cell }) => optionsOf(cell));
  const parsed = parseLimits(limits === undefined ? [] : [limits], layoutOf(restored), cases, 'limits');
  const stress = verdictIfStress(restored);
  const checks: Check[] = stress === null ? ['command', 'limits'] : ['command'];
  const { passed, sentences } = judgeResult(restored, parsed.limits, checks);
  const findings = findingsOf(restored);
  const lines = sentences.map(({ text, reason }) => (reason ? withReason(`${text} Reason`, reason) : text));
  if (lines.length === 0) lines.push('✓ No finding fails the result. No limit was checked.');
  const warnings = findings.filter(({ type }) =>
    passed ? !sentences.some(({ covers }) => covers?.includes(type)) : findingRules[type].mayExplainFailure,
  );
  lines.push(...describeCoverage(restored), ...warnings.map(({ message }) => `Warning: ${message}`));
  const verdict = { passed, message: lines.join('\n'), findings };
  return stress === null ? verdict : { ...verdict, stress: { ...stress, passed } };
}

/** Returns a result to save, whose `verdict.passed` follows the limits, as the exit code does. */
export function withLimitsApplied(result: Result, limits: readonly Limit[]): Result {
  if (result.verdict === undefined || limits.length === 0) return result;
  return { ...result, verdict: { ...result.verdict, passed: judgeResult(result, limits).passed } };
}

/**
 * Returns whether a result meets the limits and passes `checks`, and the sentences that say so.
 * @param checks A command without limits leaves out `limits`, so that a skipped load alone does not fail it.
 */
export function judgeResult(
  result: Result,
  limits: readonly Limit[],
  checks: readonly Check[] = ['command'],
): { passed: boolean; sentences: Sentence[] } {
  const ofLimits = checkLimits(result, limits);
  if (!ofLimits.passed) return ofLimits;
  const failing = withoutConsequences(findingsOf(result, ...checks));
  if (failing.length > 0)
    return { passed: false, sentences: failing.map(({ message }) => failureSentence(message)) };
  // Limits take the place of the verdict of a stress test.
  const stress = limits.length === 0 ? verdictIfStress(result) : null;
  if (stress === null || stress.passed) return ofLimits;
  const at = stress.cellIndex ?? -1;
  const measured = result.cells[at];
  const finding = measured && caseFindings(measured).find(({ type }) => type === stress.cases[at]?.reason);
  const sentence = { ...failureSentence(describeOutcome(result, stress)), reason: finding?.reason ?? null };
  return { passed: false, sentences: [sentence] };
}

/** Keeps the first kind of finding of each case. A failed case also explains what the whole result lacks. */
function withoutConsequences(findings: readonly Finding[]): Finding[] {
  const hasFailedCase = findings.some(({ type }) => type === 'failed');
  return findings.filter(({ type, cellIndex }) =>
    cellIndex === null
      ? !hasFailedCase
      : type === findings.find((each) => each.cellIndex === cellIndex)?.type,
  );
}
