/** Writes the outputs of a result, prints its report and sets the exit code, after a run and for `electorate report`. */
import { ElectorateError } from '../base/errors.js';
import { hasFailed } from '../lab/analysis/case-problems.js';
import type { Result } from '../lab/result/result.js';
import type { Report } from '../report/blocks.js';
import { csvOf } from '../report/render/csv.js';
import { renderPage } from '../report/render/page.js';
import { renderPictures, renderSheet } from '../report/render/pictures.js';
import { reportOf } from '../report/report.js';
import { checkLimits, type Limit } from './check-limits.js';
import {
  besideEarlierOutput,
  isPictureFile,
  writeDocument,
  writePage,
  writePictures,
} from './output/output.js';
import { print, repeatHeadline } from './output/terminal.js';

/** The paths of the outputs, or null for one that is not wanted. */
interface Destinations {
  readonly csv: string | null;
  readonly svg: string | null;
  readonly report: string | null;
  /** Saves the result itself, and returns its path. */
  readonly saveJson?: (() => Promise<string>) | null;
}

/**
 * @param screen The stream of the report, which is stderr if a document goes to stdout.
 * @throws {ElectorateError} `resultUnwritable` after all other output has been written.
 * @throws The signal's reason if it ended the run early, after the partial result has been reported.
 */
export async function presentResult(
  result: Result,
  { csv, svg, report: file, saveJson }: Destinations,
  limits: readonly Limit[],
  screen: NodeJS.WriteStream,
  signal?: AbortSignal,
): Promise<void> {
  const pathOf = (path: string | null): string | null =>
    path === null || result.complete ? path : besideEarlierOutput(path);
  const kept: string[] = [];
  const lost: string[] = [];
  const keep = async (what: string, path: string | null, write: (path: string) => Promise<string | void>) => {
    try {
      if (path === null) return;
      const written = (await write(path)) ?? path;
      if (written !== '-') kept.push(`${what}: ${written}\n`);
    } catch (error) {
      if (!(error instanceof ElectorateError)) throw error;
      lost.push(error.message);
    }
  };
  // Write the JSON first, so that a failure to render the report does not lose the measurement.
  if (saveJson) await keep('JSON result', '', saveJson);
  await keep('CSV', pathOf(csv), (path) => writeDocument(path, () => csvOf(result), signal));
  const verdict = checkLimits(result, limits);
  let report: Report;
  try {
    report = reportOf(result);
    print(withReminders(report), screen);
    const judged = { ...report, blocks: [...verdict.blocks, ...report.blocks] };
    await keep('SVG charts', pathOf(svg), async (path) =>
      isPictureFile(path)
        ? writePage(path, await renderSheet(report), signal)
        : writePictures(path, await renderPictures(report)),
    );
    await keep('HTML report', pathOf(file), async (path) =>
      writePage(path, await renderPage(judged), signal),
    );
  } finally {
    screen.write(`\n${kept.join('')}`);
  }
  repeatHeadline(report, screen);
  if (limits.length > 0) print({ ...report, blocks: verdict.blocks }, screen);
  if (lost.length > 0) throw new ElectorateError('resultUnwritable', lost.join('. '));
  if (!result.complete) signal?.throwIfAborted();
  if (hasFailed(result) || !result.complete || !verdict.passed) process.exitCode = 1;
}

function withReminders(report: Report): Report {
  const blocks = report.blocks.map((block) =>
    block.type === 'sentence' ? { ...block, text: block.reminder ?? block.text } : block,
  );
  return { ...report, blocks };
}
