import test from 'ava';
import { mean } from 'simple-statistics';
import { raftFigure16 } from '../../../../src/lab/result/prediction/published.js';
import { figure16 } from '../../../../src/lab/core-simulator/figure-16.js';

test('every row of figure 16 has the samples of the paper, smallest first', (t) => {
  const paper = raftFigure16();
  t.deepEqual([...paper.keys()].toSorted(), figure16.map(({ range }) => range).toSorted());
  for (const { range, elections } of figure16) {
    const samples = paper.get(range) ?? [];
    t.is(samples.length, elections);
    t.deepEqual(
      samples,
      samples.toSorted((a, b) => a - b),
    );
  }
  // As printed in the paper's own text.
  t.is(Math.round(paper.get('150-155')?.[499] ?? 0), 287);
  t.is(Math.round(mean([...(paper.get('12-24') ?? [])])), 35);
  t.is(Math.round(paper.get('12-24')?.at(-1) ?? 0), 152);
});
