/** A sound result fits a terminal of 24 lines. */
import test from 'ava';
import { runExperiment } from '../../src/lab.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import { isAlert } from '../../src/report/findings/findings.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { kinds, resultWith, withElections } from '../lab/verdict/kinds.js';
import { cellOf, electionOf } from './fixture.js';

function screenOf(result: Result): string {
  return renderText({ blocks: reportOf(result).blocks.filter((block) => !isAlert(block)) });
}

function fits(text: string, maxLines: number): boolean {
  const lines = text.split('\n');
  // A command stays in one piece, so that it can be pasted.
  return lines.length <= maxLines && lines.every((line) => line.length <= 80 || line.startsWith('npx '));
}

const named = (of: CellResult, name: string): CellResult => ({ ...of, cell: { ...of.cell, name } });

for (const [kind, sound] of Object.entries(kinds))
  test(`a sound result of the kind ${kind} fits one screen, and each case after the third adds two lines`, (t) => {
    const { runs, writes, fault, system } = sound.cell;
    const hasTwoTables = runs !== null && writes === null && (fault !== null || system !== undefined);
    for (const length of [1, 2, 3, 6]) {
      const text = screenOf(resultWith(...Array.from({ length }, (_, at) => named(sound, `case ${at}`))));
      t.true(fits(text, (hasTwoTables ? 32 : 24) + 2 * Math.max(0, length - 3)), text);
    }
  });

const simulations: CellOptions[] = [
  { cluster: { profile: 'vanilla' }, linkLoss: 0.1, linkDelay: 5, logs: 'different' },
  {
    regions: { a: ['n1', 'n2'], b: ['n3', 'n4', 'n5'] },
    regionDelay: 20,
    clients: 1,
    cluster: { rules: { exitNotice: true } },
  },
  { fault: 'start' },
  { fault: 'transfer', clients: 1 },
];
for (const options of simulations)
  test(`a benchmark with ${JSON.stringify(options)} fits one screen, with two lines of setup`, async (t) => {
    const cell = {
      ...options,
      engine: 'simulation',
      elections: 30,
      cluster: { ...options.cluster, seed: 1 },
    } as const;
    const text = screenOf(await runExperiment('bench', [cell]));
    t.true(fits(text, 24), text);
    t.regex(text, /\n\nSetup.*\n?.*$/u);
    t.regex(text, /virtual\stime.*\sseed\s1/su);
  });

test('the terminal omits stalls that move no percentile, and a slowest election that only waited', (t) => {
  const steady = cellOf({}, [...Array.from({ length: 20 }, () => electionOf(140)), electionOf(155)]);
  const result = resultWith(withElections(steady, { lateMs: { host: 30 } }, 20));
  t.notRegex(screenOf(result), /Excluding|Slowest/u);
  t.regex(screenOf(result), /^140 ms █·+▁ 155 ms$/mu);
  t.regex(JSON.stringify(reportOf(result).blocks), /Excluding machine stalls.*Slowest election/u);
});

const rejecting = (name: string, count: number, applied: number): CellResult => ({
  ...named(kinds.bench, name),
  rejectedWrites: { count, applied, firstError: name },
});

test('regression: a merged finding shows the figures of its worst case, and the page those of all', (t) => {
  const report = reportOf(resultWith(rejecting('mild', 1, 24), rejecting('severe', 20, 21)));
  const text = renderText(report, { columns: 500 });
  t.regex(text, /^The case "severe" .* 20 of 21 writes.* Also affected: "mild"\./mu);
  t.notRegex(text, /1 of 24/u);
  t.regex(JSON.stringify(report.blocks), /1 of 24/u);
});

test('regression: of several lossy cases, the warning describes the one that suffered most', async (t) => {
  const cases = [0.3, 0.6].map(
    (linkLoss) => ({ engine: 'simulation', elections: 10, linkLoss, cluster: { seed: 1 } }) as const,
  );
  const text = renderText(reportOf(await runExperiment('bench', cases)), { columns: 500 });
  t.regex(text, /With 60% message loss/u);
  t.notRegex(text, /With 30% message loss/u);
});

test('regression: a sweep of faults does not say that followers detect a transfer by timeout', (t) => {
  const cells = (['crash', 'transfer'] as const).map((fault) =>
    cellOf({ name: fault, fault }, [electionOf(9, { fault })]),
  );
  t.regex(screenOf(resultWith(...cells)), /detect a crash by timeout/u);
});
