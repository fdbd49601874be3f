/** The commands that read saved results: `explain`, `compare` and `replay`. */
import { isStressCase } from '../lab/model/cell.js';
import type { Election } from '../lab/result/format/election.js';
import { withLabels } from '../lab/result/cases/labels.js';
import { readResult } from '../lab/result/files/read.js';
import type { CellResult } from '../lab/result/format/result.js';
import { checkValue, refuseOption, resolveOptions } from '../base/options/option-table.js';
import { say } from '../report/blocks.js';
import { explanationReport } from '../report/explain.js';
import { flushWarnings } from '../report/setup/storage.js';
import type { CommandSpec } from './command.js';
import { comparison } from './compare.js';
import { replay } from './replay.js';
import { print } from './output/terminal.js';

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
    if (
      cells.length > 0 &&
      cells.every((each) => each.cell.engine === 'simulation' && isStressCase(each.cell))
    ) {
      const text =
        'A simulated stress test only counts its false elections. To explain them, run it without `--engine simulation`.';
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
    if (selected.length === 0)
      process.stdout.write('This file contains no elections. `electorate report` shows how its run ended.\n');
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
  // A headline writes the case "pre vote on" as `pre-vote=on`.
  const spaced = which.replaceAll(/[a-z-]+=/gu, (option) => option.replaceAll(/[-=]/gu, ' '));
  if (spaced !== which && found.length === 0) return cellNamed(cells, spaced);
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

export const results: readonly CommandSpec[] = [explain, comparison, replay];
