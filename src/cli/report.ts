/** The command `report`, which presents a saved result as its run did. */
import { messageOf } from '../base/errors.js';
import { layoutOf } from '../lab/result/layout.js';
import { readResult } from '../lab/result/read.js';
import type { Result } from '../lab/result/result.js';
import { unreadable } from '../lab/result/shape.js';
import { summarizeCell } from '../lab/result/summary.js';
import { refuseOption } from '../options/option-table.js';
import { reportOf } from '../report/report.js';
import type { CommandSpec } from './command.js';
import { stderrLine } from './exit.js';
import { limitsOption, optionsOf, parseLimits } from './limits.js';
import { identityOf, reserveStreams } from './output/destination.js';
import { csvOption, outputPath, outputTable, resolveOutputs } from './output/output.js';
import { presentResult } from './present-result.js';

const { json: _, ...outputOptions } = outputTable;

export const report: CommandSpec = {
  usage: 'report <result>',
  description:
    'Reads the JSON result of a benchmark command or of a script (- for stdin), and prints the report of its run. ' +
    'Writes the page, the charts and the CSV on request, and exits with 1 if the run failed, ended early or exceeds a limit.',
  examples: [
    'bench --nodes 3,5,7 --json sweep.json',
    'report sweep.json --report sweep.html --svg charts',
    'report sweep.json --fail-above p50=200ms',
  ],
  options: { failAbove: limitsOption('p99=250ms or false-elections=0'), csv: csvOption, ...outputOptions },
  cumulative: ['--fail-above'],
  run: async ([flags], [file = '']) => {
    const outputs = resolveOutputs(flags, '');
    for (const [option, path] of Object.entries(outputs))
      if (path !== null && file !== '-' && identityOf(path) === identityOf(outputPath(file)))
        refuseOption(option, path, 'to differ from the result that is read');
    const result = await readWhole(file);
    const texts = (flags['failAbove'] ?? []) as string[];
    const { limits, warnings } = parseLimits(
      texts,
      layoutOf(result),
      result.cells.map(({ cell }) => optionsOf(cell)),
    );
    // A run gives the reasons for its skipped loads before it begins, and only reminds of them in its report.
    const skipped = result.cells.flatMap(({ cell, runs }) =>
      runs.flatMap(({ missing }) =>
        missing?.type === 'skipped' ? `${cell.contention} was skipped: ${missing.reason}` : [],
      ),
    );
    for (const warning of new Set([...warnings, ...skipped]))
      process.stderr.write(stderrLine(`warning: ${warning}`));
    await presentResult(result, outputs, limits, reserveStreams(outputs.report, outputs.csv));
  },
};

/**
 * Reads a result, and computes its summaries again, because JSON cannot hold their unknown and infinite values.
 * @throws {ElectorateError} `resultUnreadable`
 */
async function readWhole(file: string): Promise<Result> {
  const read = await readResult(file);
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
