/** What the leader does with the round trips of long links. */
import assert from 'node:assert/strict';
import test from 'ava';
import { roundTripBetween } from '../../../src/raft/extensions/distances.js';
import { leader } from '../harness.js';
import { Outcome } from '../outcome.js';
import { T } from '../setup.js';

function distantLeader() {
  const node = leader();
  for (const request of new Outcome(node.effects).all('appendEntries'))
    node.peer(request.to).repliesToAppend(request);
  const [a, b] = node.state.leadership?.peers ?? [];
  assert.ok(a !== undefined && b !== undefined);
  a.distance = b.distance = { leaderMs: T, jitterMs: 0, quorumMs: T };
  return { node, a, b };
}

test('a reported round trip between followers replaces the estimate', (t) => {
  const { a, b } = distantLeader();
  t.is(roundTripBetween(a, b), T);
  a.survey = { incarnation: 1, roundTrips: [[b.id, 3]], leaderMs: T, isComplete: false };
  t.deepEqual([roundTripBetween(a, b), roundTripBetween(b, a)], [3, 3]);
});

test('a transfer to a distant target makes the other voters wait for its round trip', (t) => {
  const { node, a, b } = distantLeader();
  const outcome = node.step({ type: 'transfer', id: 0, requestId: 1, to: a.id });
  t.like(outcome.message('appendEntries', b.id), { successorWaitMs: null, longLinks: { quorumMs: T } });
});
