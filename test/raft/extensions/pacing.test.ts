/** The limit of the retry backoff beside slow disks. */
import test from 'ava';
import { asTerm } from '../../../src/raft/brands.js';
import { backoffRangeMs } from '../../../src/raft/extensions/pacing.js';
import { leader } from '../harness.js';
import { T } from '../setup.js';

test('regression: slow disks widen the backoff after a failed vote, but not on a node that is only cut off', (t) => {
  const node = leader();
  node.advance(2 * T);
  node.fire('quorumCheck');
  const slowWrites = Object.fromEntries(['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => [id, 3 * T]));
  const cutOff = { ...node.state, failedRounds: 20, slowWrites };
  t.is(backoffRangeMs(cutOff), T);
  t.is(backoffRangeMs({ ...cutOff, currentTerm: asTerm(cutOff.currentTerm + 1) }), 6 * T);
});
