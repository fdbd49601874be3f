/** The commands that read saved results: `explain`, `compare` and `replay`. */
import { resolve } from 'node:path';
import { compareCases, hasPassed } from '../lab/comparison/compare.js';
import type { Election } from '../lab/result/election.js';
import { withLabels } from '../lab/result/labels.js';
import { readResult } from '../lab/result/read.js';
import type { CellResult, Result } from '../lab/result/result.js';
import { checkValue, refuseOption, resolveOptions } from '../base/options/option-table.js';
import { say } from '../report/blocks.js';
import { setupDifferences } from '../report/compare/setup-differences.js';
import { comparisonReport, verdictOf } from '../report/compare/compare.js';
import { explanationReport } from '../report/explain.js';
import { renderMarkdown } from '../report/render/markdown.js';
import { flushWarnings, preparedDataNotes } from '../report/setup/storage.js';
import type { CommandSpec } from './command.js';
import { stderrLine } from './exit.js';
import { replay } from './replay.js';
import { print, repeatHeadline } from './output/terminal.js';

const explainTable = {
  election: {
    type: 'count',
    min: 1,
    defaultText: 'the slowest',
    flag: '--election <number>',
    about: 'election to explain, by its number in the report',
  },
  slowest: {
    type: 'count',
    min: 1,
    default: 1,
    flag: '--slowest <count>',
    about: 'explain this many of the slowest elections',
  },
  cell: {
    type: 'text',
    default: null,
    defaultText: 'all',
    flag: '--cell <which>',
    about: 'benchmark case, by its name, its number or a part of its name',
  },
} as const;

const explain: CommandSpec = {
  usage: 'explain <result>',
  description:
    'Reads the JSON result of a benchmark command (- for stdin) and explains individual elections. ' +
    "Prints a summary and a timeline: each node's last heartbeat, how late each timer fired, every " +
    'request and reply, and the duration of every disk write.',
  examples: [
    'bench --json elections.json',
    'explain elections.json',
    'explain elections.json --election 17',
    'explain sweep.json --cell "nodes 5" --slowest 3',
  ],
  options: explainTable,
  run: async ([given], [file = '']) => {
    const { election: number, slowest, cell } = resolveOptions(explainTable, given);
    if (number !== undefined && given['slowest'] !== undefined) {
      refuseOption('slowest', slowest, 'to be omitted with `election`');
    }
    const result = await readResult(file);
    const { cells } = withLabels(result);
    if (cells.some(({ throughput }) => throughput.length > 0)) {
      const what = 'This file is a throughput result and has no elections to explain.';
      const text = `${what} Use \`electorate compare\` to compare two such files.`;
      return print({ title: '', cells: [], blocks: [say(text)] });
    }
    if (number !== undefined && cell === null && cells.length > 1) {
      refuseOption('election', number, `to be used with \`cell\`, set to one of ${namesOf(cells)}`);
    }
    const chosen = cell === null ? cells : [cellNamed(cells, cell)];
    const all = chosen.flatMap((of) => of.elections.map((election) => ({ of, election })));
    if (number !== undefined) checkValue('election', { type: 'count', min: 1, max: all.length }, number);
    const selected = all
      .filter((_, at) => number === undefined || at === number - 1)
      .toSorted((a, b) => timeOf(b.election) - timeOf(a.election))
      .slice(0, slowest);
    if (selected.length === 0) process.stdout.write('This file contains no elections.\n');
    for (const warning of flushWarnings(result)) {
      print({ title: '', cells: [], blocks: [warning] });
      process.stdout.write('\n');
    }
    for (const { of, election } of selected) {
      const report = explanationReport(of, election);
      print({ ...report, blocks: [{ type: 'heading', text: report.title }, ...report.blocks] });
      if (selected.length > 1) process.stdout.write('\n');
    }
  },
};

/**
 * Finds a benchmark case by its exact name, or else by its 1-based number, or else by part of its name. A name may
 * look like a number, and may be part of another name.
 */
function cellNamed(cells: readonly CellResult[], which: string): CellResult {
  const named = cells.find(({ cell }) => cell.name === which);
  if (named !== undefined) return named;
  const numbered = cells.find((_, at) => String(at + 1) === which);
  if (numbered !== undefined) return numbered;
  const found = cells.filter(({ cell }) => cell.name.includes(which));
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  const rule =
    cells.length === 1
      ? 'to be omitted, because the result has only one benchmark case'
      : `to name one of ${namesOf(cells)}`;
  return refuseOption('cell', which, rule);
}

function namesOf(cells: readonly CellResult[]): string {
  return cells.map(({ cell }, at) => `${at + 1} (${cell.name})`).join(', ');
}

/** Returns the election latency, for sorting. An election without a winner counts as the slowest. */
function timeOf({ outcome, electedMs }: Election): number {
  return electedMs ?? (outcome === 'nobody' ? Number.MAX_VALUE : 0);
}

const compareTable = {
  maxRegression: {
    type: 'number',
    min: 0,
    default: 0,
    flag: '--max-regression <percent>',
    about: 'tolerated regression in each figure that decides the exit code',
  },
  format: {
    type: 'choice',
    of: ['text', 'markdown', 'json'],
    default: 'text',
    flag: '--format <name>',
    about: 'output format: text, markdown or json',
  },
} as const;

const comparison: CommandSpec = {
  usage: 'compare <results...>',
  description:
    'Lists differences in options and machine, then pairs the cases of two results by their options and reports ' +
    'which differences are statistically significant. Exits with 1 if the second result is ' +
    'significantly worse in latency, throughput, client outage or stability, or if a case is missing, ' +
    'skipped or failed on one side; otherwise with 0. To compare interleaved runs, pass all baseline files, then the ' +
    'same number of new files.',
  examples: [
    'bench --elections 300 --json before.json',
    'bench --elections 300 --json after.json',
    'compare before.json after.json --max-regression 5',
    'compare before.json after.json --format markdown',
    'compare before-?.json after-?.json',
  ],
  options: compareTable,
  run: async ([given], files) => {
    const { maxRegression, format } = resolveOptions(compareTable, given);
    if (files.length % 2 !== 0)
      refuseOption(
        'results',
        files.length,
        'to be an even number of files (baseline results, then as many new results)',
      );
    warnOfRepeats(files.slice(0, files.length / 2));
    warnOfRepeats(files.slice(files.length / 2));
    const all: Result[] = [];
    for (const file of files) all.push(await readResult(file));
    const [ofA, ofB] = [all.slice(0, all.length / 2), all.slice(all.length / 2)];
    const found = compareCases(ofA, ofB, maxRegression / 100);
    const { unlabelled: cells, problems } = found;
    const differing = setupDifferences(ofA, ofB);
    const compared = comparisonReport(found, maxRegression / 100, differing);
    const report = {
      ...compared,
      blocks: [...compared.blocks, ...preparedDataNotes(...all), ...flushWarnings(...all)],
    };
    const regressed = cells.some(({ figures }) => figures.some((figure) => figure.regressed));
    const passed = hasPassed(found);
    const { text: verdict } = verdictOf(found, maxRegression / 100);
    if (format === 'text') {
      print(report);
      repeatHeadline(report);
    } else
      process.stdout.write(
        format === 'markdown'
          ? renderMarkdown(report)
          : `${JSON.stringify({ passed, regressed, verdict, problems, differing, cells })}\n`,
      );
    if (!passed) process.exitCode = 1;
  },
};

/** Warns if one side of a comparison lists a file twice, as overlapping shell patterns do. */
function warnOfRepeats(files: readonly string[]): void {
  const paths = files.map((file) => resolve(file));
  const repeated = files.find((file, at) => paths.indexOf(resolve(file)) < at);
  if (repeated !== undefined)
    process.stderr.write(
      stderrLine(
        `warning: ${repeated} counts as more than one round, so the confidence intervals are too narrow. List each file once`,
      ),
    );
}

export const results: readonly CommandSpec[] = [explain, comparison, replay];
