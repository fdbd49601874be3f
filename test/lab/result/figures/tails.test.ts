/** The smallest samples and the smallest difference in which a longer tail is found. */
import test from 'ava';
import type { CellResult } from '../../../../src/lab/result/format/result.js';
import { compareTails } from '../../../../src/lab/result/figures/tails.js';
import { cellOf, electionOf } from '../../../report/fixture.js';

const fastOne = electionOf(100);
const slowOne = electionOf(400);
const simulated = cellOf({ engine: 'simulation' }, [fastOne]);

function caseWith(slow: number, count: number): CellResult {
  return {
    ...simulated,
    elections: Array.from({ length: count }, (_, at) => (at < slow ? slowOne : fastOne)),
  };
}

test('a tail needs ten elections in each case', (t) => {
  t.deepEqual(compareTails(caseWith(10, 10), caseWith(0, 10), 0.05)?.shares, [1, 0]);
  t.is(compareTails(caseWith(9, 9), caseWith(0, 10), 0.05), null);
  t.is(compareTails(caseWith(10, 10), caseWith(0, 9), 0.05), null);
});

test('a significant excess of slow elections is a tail only above a quarter', (t) => {
  const shorter = caseWith(300, 4000);
  t.is(compareTails(caseWith(374, 4000), shorter, 0.05), null);
  t.deepEqual(compareTails(caseWith(376, 4000), shorter, 0.05)?.shares, [0.094, 0.075]);
});
