import test from 'ava';
import { streamOf } from '../../../src/base/random-streams.js';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { hasFinding } from '../../../src/lab/verdict/findings.js';
import { drawBetween } from '../../../src/raft/random.js';
import { renderMarkdown } from '../../../src/report/render/markdown.js';
import { renderPage } from '../../../src/report/render/page.js';
import { reportOf } from '../../../src/report/report.js';
import { renderText } from '../../../src/report/render/text.js';
import { cellOf, electionOf, resultOf } from '../../report/fixture.js';

function campaigns(
  count: number,
  msAt: (share: number) => number,
  options: Parameters<typeof cellOf>[0] = {},
): CellResult {
  const elections = Array.from({ length: count }, (_, at) => {
    const ms = msAt(at / count);
    const phases = {
      detect: 140,
      lostRounds: 0,
      preVote: ms / 4,
      vote: (3 * ms) / 4,
      establish: 2,
      ready: 1,
    };
    return electionOf(140 + ms, { phases });
  });
  return cellOf(options, elections);
}

const warming = (share: number): number => (share < 0.4 ? 3.5 : 1.5);

test('a drift of the campaign time is reported with both medians, in every format', async (t) => {
  const sweep = [campaigns(60, () => 2, { name: 'a' }), campaigns(60, warming, { name: 'b' })];
  for (const cells of [[campaigns(60, warming)], sweep]) {
    const report = reportOf(resultOf('bench', cells));
    t.regex(renderText(report), /^Election latency/u, 'a drift is a note, and no warning');
    const expected = `drifted in the time for pre-vote and vote: p50 3.5 ms in the first 20 elections, and 1.5 ms in the last 20.`;
    for (const text of [renderText(report), renderMarkdown(report), await renderPage(report)])
      t.true(text.replaceAll(/\s+/gu, ' ').includes(expected));
  }
});

test('only a large and lasting change of the campaign time on unloaded threads is a drift', (t) => {
  for (const [what, cell, isDrift] of [
    ['a steady rise', campaigns(60, (share) => 2 + 2 * share), true],
    ['a small change', campaigns(600, (share) => 2 + share / 5), false],
    ['a burst', campaigns(60, (share) => (share < 0.1 ? 30 : 2)), false],
    ['few elections', campaigns(29, warming), false],
    ['a simulation', campaigns(60, warming, { engine: 'simulation' }), false],
    ['injected load', campaigns(60, warming, { contention: 'burners:4x', fault: 'crash' }), false],
  ] as const)
    t.is(hasFinding(cell, 'drifted'), isDrift, what);
});

test('campaign times that vary sevenfold at random are called a drift in at most 1 % of the runs', (t) => {
  const random = streamOf(1, 'scheduler');
  const runs = Array.from({ length: 300 }, () => campaigns(60, () => Math.exp(drawBetween(random, 0, 2))));
  t.true(runs.filter((each) => hasFinding(each, 'drifted')).length <= 3);
});
