/** Compares two sides, and returns all that the command `compare` prints. No side effects. */
import { compareCases, verdictOn, type Comparison } from '../../lab/comparison/compare.js';
import type { Result } from '../../lab/result/format/result.js';
import type { Block, Report } from '../blocks.js';
import { flushWarnings, preparedDataNotes } from '../setup/storage.js';
import { comparisonReport, verdictOf, type ComparedFiles } from './compare.js';
import { describePossibleRegression } from './possible-regression.js';
import { setupDifferences, type SetupDifference } from './setup-differences.js';

/** One comparison in each of its forms. */
interface ComparisonOutput {
  /** The content of the terminal, the Markdown and the page. */
  readonly report: Report;
  /** The sentence of the report that has the verdict. */
  readonly headline: Extract<Block, { type: 'sentence' }>;
  /** The document of `--format json`. */
  readonly json: Pick<Comparison, 'problems' | 'newFindings' | 'cells'> & {
    readonly passed: boolean;
    readonly regressed: boolean;
    readonly verdict: string;
    readonly differing: readonly SetupDifference[];
  };
}

/**
 * Compares the results of both sides once, and words what that found.
 * @param tolerance The tolerated regression as a fraction, or null if none was given.
 * @throws {ElectorateError} `invalidOption` if the results have nothing to compare.
 */
export function comparisonOutput(
  a: readonly Result[],
  b: readonly Result[],
  tolerance: number | null,
  files: ComparedFiles,
): ComparisonOutput {
  const comparison = compareCases(a, b, tolerance);
  const verdict = verdictOn(comparison);
  const differing = setupDifferences(a, b);
  const report = comparisonReport(comparison, tolerance ?? 0, differing, files);
  const headline = verdictOf(comparison, tolerance ?? 0);
  return {
    report: {
      ...report,
      blocks: [...flushWarnings(...a, ...b), ...preparedDataNotes(...a, ...b), ...report.blocks],
    },
    headline,
    json: {
      passed: verdict === 'passed',
      regressed: verdict === 'regressed',
      verdict: [headline.text, ...describePossibleRegression(comparison)].join(' '),
      problems: comparison.problems,
      newFindings: comparison.newFindings,
      differing,
      cells: comparison.unlabelled,
    },
  };
}
