/** Prepares a result that may have been saved and read again for its report. */
import { messageOf } from '../base/errors.js';
import type { Result } from '../lab/result/result.js';
import { unreadable } from '../lab/result/shape.js';
import { summarizeCell } from '../lab/result/summary.js';
import { reportOf } from '../report/report.js';

/**
 * Computes the summaries of a result again, because JSON cannot hold their unknown and infinite values.
 * @param file The name of the result in an error, or `-` for stdin.
 * @throws {ElectorateError} `resultUnreadable` if the result lacks data that its report needs.
 */
export function reportable(read: Result, file: string): Result {
  const name = file === '-' ? 'stdin' : file;
  if (read.cells.some(({ runs }) => runs.length > 0) && /^0\.[0-5]\./u.test(read.version))
    throw unreadable(
      file,
      `${name} has stress runs of electorate ${read.version}, which lack figures that the report needs (0.6.0 or later has them). \`electorate compare\` and \`electorate explain\` still read it`,
    );
  try {
    const cells = read.cells.map((each) => ({
      ...each,
      summary: { ...summarizeCell(each), situations: each.summary.situations },
    }));
    const result = { ...read, cells };
    // The reader validates what `compare` and `explain` use. Only the report itself shows whether the rest is there.
    reportOf(result);
    return result;
  } catch (error) {
    throw unreadable(
      file,
      `${name} is not a whole result as electorate writes it: ${messageOf(error)}`,
      error,
    );
  }
}
