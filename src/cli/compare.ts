/** The command `compare`, which judges saved results against their baseline. */
import { resolve } from 'node:path';
import { plainText } from '../base/text/plain-text.js';
import { refuseOption, resolveOptions } from '../base/options/option-table.js';
import { warn } from '../base/warn.js';
import { readResult } from '../lab/result/files/read.js';
import type { Result } from '../lab/result/format/result.js';
import { comparisonOutput } from '../report/compare/output.js';
import { identityOf, reserveStreams } from '../report/output/destination.js';
import { reportFormatOf, writeReportFile } from '../report/output/report-file.js';
import { renderMarkdown } from '../report/render/markdown.js';
import type { CommandSpec } from './command.js';
import { outputTable, resolveOutputs } from './output/flags.js';
import { print, repeatHeadline } from './output/terminal.js';

const compareTable = {
  maxRegression: {
    type: 'number',
    min: 0,
    defaultText: 'none',
    flag: '--max-regression <percent>',
    about:
      'tolerated regression in each figure that decides the exit code; also judges simulations with the same seed',
  },
  format: {
    type: 'choice',
    of: ['text', 'markdown', 'json'],
    default: 'text',
    flag: '--format <name>',
    about: 'output format: text, markdown or json',
  },
} as const;

export const comparison: CommandSpec = {
  usage: 'compare <results...>',
  description:
    'Pairs the cases of two results by their options, and reports how their setups differ and ' +
    'which differences are statistically significant. Exits with 1 if the second result is ' +
    'significantly worse in latency, throughput, client outage or stability, if it alone keeps losing leaders, if no latency or throughput can be judged, ' +
    'or if a case is missing, skipped or failed on one side; otherwise with 0. To compare interleaved runs, pass all baseline files, then the ' +
    'same number of new files.',
  examples: [
    'bench --elections 300 --json before.json',
    'bench --elections 300 --json after.json',
    'compare before.json after.json --max-regression 5',
    'compare before.json after.json --format markdown',
    'compare before.json after.json --report comparison.html',
    'compare before-?.json after-?.json',
  ],
  options: { ...compareTable, report: outputTable.report, force: outputTable.force },
  run: async ([flags], files) => {
    const { report: _, force: __, ...given } = flags;
    const { maxRegression, format } = resolveOptions(compareTable, given);
    if (files.length % 2 !== 0)
      refuseOption(
        'results',
        files.length,
        'to be an even number of files (baseline results, then as many new results)',
      );
    const { report: page } = resolveOutputs(flags, '', files);
    if (format !== 'text' && page !== null && isStdout(page))
      refuseOption('report', page, `not to be stdout, to which \`format\` sends the ${format}`);
    const screen = reserveStreams(page);
    const first = files.slice(0, files.length / 2);
    const second = files.slice(files.length / 2);
    const a = await readSide(first);
    const b = await readSide(second);
    const tolerance = maxRegression === undefined ? null : maxRegression / 100;
    const { report, headline, json } = comparisonOutput(a, b, tolerance, { first, second });
    if (format === 'text') print(report, screen);
    else process.stdout.write(format === 'markdown' ? renderMarkdown(report) : `${JSON.stringify(json)}\n`);
    if (page !== null) {
      await writeReportFile(page, report);
      if (page !== '-')
        (format === 'text' ? screen : process.stderr).write(
          `${reportFormatOf(page)} report: ${plainText(page)}\n`,
        );
    }
    if (format === 'text') {
      if (page === null) screen.write('For the charts and all figures, add `--report FILE.html`.\n');
      repeatHeadline({ ...report, blocks: [headline, ...report.blocks] }, screen);
    }
    if (!json.passed) process.exitCode = 1;
  },
};

function isStdout(path: string): boolean {
  const identity = identityOf(path);
  return path === '-' || (identity !== null && identity === identityOf('-'));
}

/** Reads the results of one side. Warns if it lists a file twice, as overlapping shell patterns do. */
function readSide(files: readonly string[]): Promise<Result[]> {
  const paths = files.map((file) => resolve(file));
  const repeated = files.find((file, at) => paths.indexOf(resolve(file)) < at);
  const why = 'counts as more than one round, so the confidence intervals are too narrow';
  if (repeated !== undefined) warn(`${repeated} ${why}. List each file once`);
  return Array.fromAsync(files, (file) => readResult(file));
}
