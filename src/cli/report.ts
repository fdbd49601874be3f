/** The command `report`, which presents a saved result as its run did. */
import { layoutOf } from '../lab/result/cases/layout.js';
import { readResult } from '../lab/result/files/read.js';
import { restoreResult } from '../lab/result/files/restore.js';
import { optionsOf, parseLimits } from '../lab/verdict/limits.js';
import { reportOf } from '../report/report.js';
import type { CommandSpec } from './command.js';
import { stderrLine } from './exit.js';
import { limitsOption } from './limits-flag.js';
import { reserveStreams } from '../report/output/destination.js';
import { csvOption, outputTable, resolveOutputs } from './output/flags.js';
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
    const outputs = resolveOutputs(flags, '', [file]);
    const result = restoreResult(await readResult(file), file, reportOf);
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
    await presentResult(
      result,
      { ...outputs, force: flags['force'] === true },
      limits,
      reserveStreams(outputs.report, outputs.csv),
    );
  },
};
