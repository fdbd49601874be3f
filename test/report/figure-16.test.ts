/** Tests the report that compares a run with Figure 16 of the Raft paper. */
import test from 'ava';
import { raftFigure16 } from '../../src/lab/result/prediction/published.js';
import type { CellResult } from '../../src/lab/result/format/result.js';
import { renderPage } from '../../src/report/render/page.js';
import { reportOf } from '../../src/report/report.js';
import { renderText } from '../../src/report/render/text.js';
import { cellOf, electionOf, resultOf } from './fixture.js';
import { blocksOf, rowsOf } from './report-blocks.js';

test('figure 16: the paper’s samples match themselves, and slower ones are reported as different', (t) => {
  const cluster = { nodes: 5, profile: 'vanilla', electionTimeoutMs: 150, electionJitterMs: 150 } as const;
  const verdictOf = (laterMs: number): string | undefined => {
    const elections = (raftFigure16().get('150-300') ?? []).map((ms) => electionOf(ms + laterMs));
    const result = resultOf('figure-16', [cellOf({ logs: 'different', cluster }, elections)]);
    return rowsOf(reportOf(result), /verdict/u)['150–300']?.at(-2);
  };
  t.deepEqual([verdictOf(0), verdictOf(60)], ['as in the paper', 'DIFFERS']);
});

const paperCase = (fromMs: number, toMs: number, laterMs: number): CellResult => {
  const range = `${fromMs}-${toMs}`;
  const timeouts = { electionTimeoutMs: fromMs, electionJitterMs: toMs - fromMs, heartbeatMs: fromMs / 2 };
  return cellOf(
    { name: range, logs: 'different', cluster: { nodes: 5, profile: 'vanilla', ...timeouts } },
    (raftFigure16().get(range) ?? []).map((ms) => electionOf(ms + laterMs)),
  );
};

test('regression: the headline of figure 16 counts every row of its table', (t) => {
  const cases = [
    paperCase(150, 300, 0),
    paperCase(25, 50, 0),
    paperCase(12, 24, 60),
    paperCase(100, 200, 60),
  ];
  t.is(
    blocksOf(reportOf(resultOf('figure-16', cases)), 'sentence').find(({ tone }) => tone === 'answer')?.text,
    '2 of 4 timeout ranges match the paper; 1 differs unexpectedly; 1 differs as expected.',
  );
});

test('regression: a short run of figure 16 has too few elections, although 150–150 ms differs as expected', (t) => {
  const short = paperCase(150, 300, 0);
  const cases = [paperCase(150, 150, 60_000), { ...short, elections: short.elections.slice(0, 1) }];
  const report = reportOf(resultOf('figure-16', cases));
  t.regex(renderText(report), /150–150 .* differs, as expected/u);
  t.regex(
    blocksOf(report, 'table')[0]?.glossary ?? '',
    /^Not expected to match: 150–150, 150–151 and 150–155 ms/u,
  );
  t.is(
    blocksOf(report, 'sentence').find(({ tone }) => tone === 'answer')?.text,
    'There are too few elections to compare with the paper.',
  );
});

test('regression: figure 16 does not advise to change the timeouts of the paper', async (t) => {
  const narrow = paperCase(150, 150, 0);
  const leaderless = { ...narrow, summary: { ...narrow.summary, unelected: 1 } };
  const report = reportOf(resultOf('figure-16', [leaderless, paperCase(150, 300, 0)]));
  t.regex(renderText(report), /^2 of 2 timeout ranges match/u);
  const page = await renderPage(report);
  t.true(page.includes('splits the vote again and again'));
  t.false(page.includes('raise it'));
});

test('regression: figure 16 counts its verdicts if none of the chosen ranges is expected to match', (t) => {
  const short = paperCase(150, 175, 0);
  const cases = [paperCase(150, 155, 600), { ...short, elections: short.elections.slice(0, 1) }];
  t.is(
    blocksOf(reportOf(resultOf('figure-16', cases)), 'sentence').find(({ tone }) => tone === 'answer')?.text,
    '0 of 2 timeout ranges match the paper; 1 differs as expected; 1 has too few elections to tell.',
  );
});
