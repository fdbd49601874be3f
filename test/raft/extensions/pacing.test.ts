/** The limits of the retry backoff. */
import test from 'ava';
import { asTerm } from '../../../src/raft/brands.js';
import { backoffRangeMs } from '../../../src/raft/extensions/pacing.js';
import { follower, leader } from '../harness.js';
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

test('without retry jitter, the backoff stays 0 after any number of failed rounds', (t) => {
  const { state } = follower({ options: { retryJitterMs: 0 } });
  t.is(backoffRangeMs({ ...state, failedRounds: 2_000, roundTripMs: null }), 0);
});

test('a group of 27 with slow replies backs off three times as long as a group of 9', (t) => {
  const ranges = [9, 27].map((length) => {
    const { state } = follower({ voters: Array.from({ length }, (_, at) => `n${at + 1}`) });
    return backoffRangeMs({ ...state, failedRounds: 3, roundTripMs: T });
  });
  t.deepEqual(ranges, [T, 3 * T]);
});
