/** Programs do arithmetic on the counts of a result. This file fails to compile if a count can be null. */
import test from 'ava';
import { explain, type Result } from '../../src/lab.js';
import { parseResult } from '../../src/lab/result/files/read.js';
import { readReleased } from './files.js';

function countsOf({ cells }: Result): number[] {
  return cells.flatMap(({ elections, summary }) =>
    elections
      .flatMap(({ rounds, splitVotes, termSteps }) => [rounds, splitVotes, termSteps])
      .concat(summary.splitVotes, summary.falseElections, summary.byHost, summary.saved),
  );
}

test('counts are numbers: an unmeasured count is NaN in memory and null in the file', (t) => {
  const seen = readReleased('bench-simulation.json');
  t.true(countsOf(parseResult(seen, 'seen')).every((count) => Number.isInteger(count)));

  const counts = /("(?:rounds|splitVotes|termSteps|falseElections|byHost|saved)":)\d+/gu;
  const unseen = seen.replaceAll(counts, '$1null');
  const result = parseResult(unseen, 'unseen');
  t.deepEqual([...new Set(countsOf(result))], [Number.NaN]);
  const written = JSON.stringify(result);
  t.deepEqual(JSON.parse(written), JSON.parse(unseen));
  for (const cell of result.cells)
    for (const election of cell.elections)
      t.notRegex(explain({ ...election, timeline: null }, cell).sentence, /NaN|split/u);
});
