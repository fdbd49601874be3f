import test from 'ava';
import type { CellResult } from '../../src/lab/result/format/result.js';
import { caseDetails } from '../../src/report/bench/bench.js';
import { unfolded } from '../../src/report/blocks.js';
import { drawMarks } from '../../src/report/draw/marks.js';
import { drawBars } from '../../src/report/draw/rows.js';
import { drawTimeline } from '../../src/report/draw/timeline.js';
import { explanationBlocks } from '../../src/report/explain.js';
import { cellOf, electionOf } from './fixture.js';

function legendsOf(measured: CellResult): string[] {
  return unfolded(caseDetails(measured))
    .flatMap((block) => {
      if (block.type === 'marks') return drawMarks(block, 640).legend;
      return block.type === 'bars' ? drawBars(block, 640).legend : [];
    })
    .map(({ label }) => label);
}

for (const [source, options, counts] of [
  ['survivor', {}, true],
  ['host', {}, true],
  ['observer', {}, false],
  ['router', {}, false],
  ['router', { linkDelay: 2 }, true],
] as const)
  test(`the explanation and the chart ${counts ? 'count' : 'ignore'} a late ${source}`, (t) => {
    const election = electionOf(150, { lateMs: { [source]: 77 } });
    const measured = cellOf(options, [election, electionOf(140)]);
    const text = JSON.stringify(
      explanationBlocks(election, measured).filter(({ type }) => type !== 'course'),
    );
    t.is(text.includes('machine stall'), counts);
    t.is(legendsOf(measured).includes('affected by a machine stall'), counts);
    t.false(text.includes('77'));
  });

for (const [fault, name] of [
  ['crash', 'failure detection'],
  ['transfer', 'handover'],
  ['shutdown', 'handover'],
  ['start', 'initial wait'],
] as const)
  test(`legends call the first phase of a ${fault} "${name}"`, (t) => {
    const election = electionOf(150, { fault });
    t.true(legendsOf(cellOf({ fault }, [election, election])).includes(name));
    t.is(drawTimeline(election)[0]?.legend[0]?.label, name);
  });
