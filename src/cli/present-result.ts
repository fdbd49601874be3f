/** Writes the outputs of a result, prints its report and sets the exit code, after a run and for `electorate report`. */
import { plainText } from '../base/text/plain-text.js';
import type { Result } from '../lab/result/format/result.js';
import { judgeResult } from '../lab/verdict/check-result.js';
import type { Limit } from '../lab/verdict/limits.js';
import { verdictIfStress } from '../lab/verdict/stress-verdict.js';
import { say, type Report } from '../report/blocks.js';
import { judgement } from '../report/findings/judgement.js';
import { reportOf } from '../report/report.js';
import { ResultOutputs } from '../report/output/result-outputs.js';
import { print, repeatHeadline } from './output/terminal.js';

/** The paths of the outputs, or null for one that is not wanted. */
interface Destinations {
  readonly csv: string | null;
  readonly svg: string | null;
  readonly report: string | null;
  readonly force: boolean;
  /** Whether only its owner may read the HTML report. */
  readonly isPrivate?: boolean;
  /** Saves the result itself, and returns its path. */
  readonly saveJson?: (() => Promise<string>) | null;
}

/**
 * @param screen The stream of the report, which is stderr if a document goes to stdout.
 * @throws {ElectorateError} `resultUnwritable`, or `invalidOption` for a chart that would replace a foreign file,
 * after all other output has been written.
 * @throws The signal's reason if it ended the run early, after the partial result has been reported.
 */
export async function presentResult(
  result: Result,
  { csv, svg, report: html, force, isPrivate, saveJson }: Destinations,
  limits: readonly Limit[],
  screen: NodeJS.WriteStream,
  signal?: AbortSignal,
): Promise<void> {
  const outputs = new ResultOutputs(result, { csv, svg, html }, force, { signal, isPrivate });
  await outputs.writeData(saveJson ?? null);
  const verdict = judgeResult(result, limits);
  // Without limits, the report says all that there is to say.
  const verdictBlocks =
    limits.length === 0 ? [] : verdict.sentences.map(({ text, tone }) => judgement(text, tone));
  let report: Report;
  try {
    report = reportOf(result);
    if (limits.length > 0) report = withDecisionOfLimits(report, result, verdict.passed);
    print(withReminders(report), screen);
    await outputs.writePages(report, verdictBlocks);
  } finally {
    screen.write(outputs.written.map((line) => `${plainText(line)}\n`).join(''));
  }
  if (html === null && report.cells.length > 0)
    screen.write('For the charts and all figures, add `--report FILE.html`.\n');
  repeatHeadline(report, screen);
  if (limits.length > 0) {
    screen.write('\n');
    print({ ...report, blocks: verdictBlocks }, screen);
  }
  outputs.throwIfFailed();
  if (!result.complete) signal?.throwIfAborted();
  if (!verdict.passed) process.exitCode = 1;
}

/** Opens the report of a stress test with the decision of its limits, if its outcome suggests the opposite. */
function withDecisionOfLimits(report: Report, result: Result, passed: boolean): Report {
  const withoutLimits = verdictIfStress(result);
  if (withoutLimits === null || withoutLimits.passed === passed) return report;
  const text = passed
    ? 'Passed: the test meets the limits of `--fail-above`. Without them, it would fail.'
    : 'Failed: the test does not meet the limits of `--fail-above`. Without them, it would pass.';
  return { ...report, blocks: [say(text, 'answer'), ...report.blocks] };
}

function withReminders(report: Report): Report {
  const blocks = report.blocks.map((block) =>
    block.type === 'sentence' ? { ...block, text: block.reminder ?? block.text } : block,
  );
  return { ...report, blocks };
}
