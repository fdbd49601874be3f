/** Tests how the current leader is derived from events that are unordered across nodes. */
import test from 'ava';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';
import { LeaderView } from '../../../src/runtime/supervision/leader-view.js';

/** Builds a view from events that have only the fields it reads. */
function seen(...events: readonly object[]): LeaderView {
  const view = new LeaderView();
  for (const event of events) view.observe({ incarnation: 1, ...event } as ClusterEvent);
  return view;
}

const ready = (node: string, term: number, incarnation = 1): object => ({
  type: 'ready',
  node,
  term,
  incarnation,
});

const elected = (node: string, term: number): object => ({ type: 'elected', node, term });

test('an elected node is not reported as leader until it is ready', (t) => {
  t.is(seen().current(), null);
  t.is(seen(elected('a', 1)).current(), null);
  t.deepEqual(seen(ready('a', 1)).current() as object, { id: 'a', term: 1 });
});

test('an elected node receives requests before it is ready, unless another was elected later', (t) => {
  t.is(seen().proposedTo, null);
  t.like(seen(elected('a', 1)).proposedTo, { id: 'a', term: 1 });
  t.like(seen(elected('a', 1), ready('a', 1)).proposedTo, { id: 'a', term: 1 });
  t.like(seen(ready('a', 1), elected('b', 2)).proposedTo, { id: 'b', term: 2 });
  t.is(seen(elected('a', 1), { type: 'crashed', node: 'a' }).proposedTo, null);
});

test('a leadership transfer target receives requests at once, and is the leader once it reports so', (t) => {
  const handedOver = { type: 'handedOver', node: 'a', term: 3, to: 'b' };
  const view = seen(ready('a', 3), handedOver, { type: 'steppedDown', node: 'a', from: 'leader' });
  const heir = view.proposedTo;
  t.like(heir, { id: 'b', term: 4 });
  t.is(view.elected, null, 'it keeps proposals until it leads, and nothing else');
  t.is(view.current(), null);
  if (heir !== null) view.retire(heir);
  t.is(view.proposedTo, null);
  const hung = { type: 'hung', node: 'b' };
  for (const events of [
    [handedOver, { type: 'crashed', node: 'b' }],
    [handedOver, hung],
    [hung, handedOver],
  ])
    t.is(seen(...events).proposedTo, null);
});

test('a transfer target that received a request before the transfer still becomes leader once elected', (t) => {
  const view = seen({ type: 'handedOver', node: 'a', term: 3, to: 'b' });
  const heir = view.proposedTo;
  view.observe({ incarnation: 1, ...ready('b', 4) } as ClusterEvent);
  if (heir !== null) view.retire(heir);
  t.like(view.current(), { id: 'b', term: 4 });
});

test('a transfer target does not mask the node that is actually elected, even if that is itself', (t) => {
  const handedOver = { type: 'handedOver', node: 'a', term: 3, to: 'b' };
  for (const events of [
    [handedOver, ready('c', 4)],
    [ready('c', 4), handedOver],
  ]) {
    t.like(seen(...events).proposedTo, { id: 'c', term: 4 });
    t.like(seen(...events).current(), { id: 'c', term: 4 });
  }
  t.like(seen(ready('b', 4), handedOver).current(), { id: 'b', term: 4 });
});

test('the highest term wins, whatever the order of the events', (t) => {
  t.like(seen(ready('a', 1), ready('b', 2)).current(), { id: 'b', term: 2 });
  t.like(seen(ready('b', 2), ready('a', 1)).current(), { id: 'b', term: 2 });
});

test('the leader of an earlier term is not reported again when the newest leader is gone', (t) => {
  const both = [ready('a', 5), ready('b', 6)];
  t.is(seen(...both, { type: 'crashed', node: 'b' }).current(), null);
  t.is(seen(ready('b', 6), { type: 'crashed', node: 'b' }, ready('a', 5)).current(), null);
  t.is(seen(...both, { type: 'steppedDown', node: 'b', from: 'leader' }).current(), null);
  t.like(seen(...both, { type: 'crashed', node: 'b' }, ready('a', 7)).current(), { id: 'a', term: 7 });
});

test('a leader that was cut off is no longer returned once a later one is elected, ready or not', (t) => {
  t.is(seen(ready('a', 5), elected('b', 6)).current(), null);
  t.like(seen(ready('a', 5), elected('b', 6), ready('b', 6)).current(), { id: 'b', term: 6 });
});

test('a caller can wait for a leader of a later term', (t) => {
  const view = seen(ready('a', 3));
  t.is(view.current(3), null);
  t.like(view.current(2), { term: 3 });
});

test('a node that steps down, crashes, exits or hangs is no longer the leader, until a hung one resumes', (t) => {
  t.is(seen(ready('a', 1), { type: 'steppedDown', node: 'a', from: 'leader' }).current(), null);
  t.like(seen(ready('a', 1), { type: 'steppedDown', node: 'a', from: 'candidate' }).current(), { id: 'a' });
  t.is(seen(ready('a', 1), { type: 'crashed', node: 'a' }).current(), null);
  t.is(seen(ready('a', 1), { type: 'exited', node: 'a' }).current(), null);
  t.is(seen(ready('a', 1), { type: 'shutDown', node: 'a' }).current(), null);
  t.is(seen(ready('a', 1), { type: 'hung', node: 'a' }).current(), null);
  t.like(seen(ready('a', 1), { type: 'hung', node: 'a' }, { type: 'resumed', node: 'a' }).current(), {
    id: 'a',
  });
});

test('an exited incarnation is not the leader, even if its last event arrives after its exit', (t) => {
  t.is(seen({ type: 'exited', node: 'a' }, ready('a', 1)).current(), null);
  t.like(seen(ready('a', 2, 2), { type: 'exited', node: 'a' }).current(), { id: 'a', term: 2 });
});

test('a node that reports it is not the leader gets no more requests in that term', (t) => {
  const view = seen(ready('a', 1));
  const leader = view.current();
  t.truthy(leader);
  if (leader !== null) view.retire(leader);
  t.is(view.current(), null);
  view.observe(ready('a', 2) as ClusterEvent);
  t.like(view.current(), { id: 'a', term: 2 });
  if (leader !== null) view.retire(leader);
  t.like(view.current(), { id: 'a', term: 2 });
});
