/** Tests the detection of old copies of a store, and stores that only resemble one. */
import test from 'ava';
import type { Hello } from '../../../src/runtime/network/hello.js';
import { PeerHistory } from '../../../src/runtime/network/peer-history.js';
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import { deliveryOf } from './support.js';

/** @param term omit it for a hello without a life */
function helloOf(incarnation: number, term?: number, name = `life ${incarnation}`): Hello {
  return {
    group: 'g',
    id: asNodeId('b'),
    address: '127.0.0.1:1',
    store: 'b',
    incarnation,
    configured: { term: asTerm(0), index: asLogIndex(0) },
    ...(term === undefined ? {} : { life: { name, term: asTerm(term) } }),
  };
}

/** Returns a history in which b began incarnation 3 in term 5 and led term 7. */
function seen(onChange: ConstructorParameters<typeof PeerHistory>[1] = () => {}): PeerHistory {
  const sightings = new PeerHistory([], onChange);
  sightings.observeHello(helloOf(3, 5));
  sightings.observeMessages(helloOf(3, 5), [deliveryOf('b', 'a', { term: 7 })]);
  return sightings;
}

test('a store with a lower incarnation, a reused incarnation or a lower term is an old copy', (t) => {
  for (const hello of [helloOf(2, 7), helloOf(2), helloOf(3, 5, 'another'), helloOf(4, 6)])
    t.is(seen().refuse(hello)?.reason, 'oldCopy');
});

test('a reconnect, the next incarnation, a hello without a life and a new store are not old copies', (t) => {
  for (const hello of [helloOf(3, 5), helloOf(4, 7), helloOf(4), { ...helloOf(1, 0), store: 'new' }])
    t.is(seen().refuse(hello), null);
});

test('the original is accepted after a copy with a lower term has used its next incarnation number', (t) => {
  const sightings = new PeerHistory([], () => {});
  sightings.observeHello(helloOf(3, 5, 'copy'));
  const original = helloOf(3, 7);
  t.is(sightings.refuse(original), null);
  sightings.observeHello(original);
  sightings.observeMessages(original, [deliveryOf('b', 'a', { term: 8 })]);
  t.is(sightings.refuse(original), null);
});

test('a candidate that crashed before it persisted its term is not an old copy', (t) => {
  const sightings = seen();
  for (const type of ['preVoteRequest', 'voteRequest'])
    sightings.observeMessages(helloOf(3, 5), [deliveryOf('b', 'a', { type, term: 8 })]);
  t.is(sightings.refuse(helloOf(4, 7)), null);
});

test('the history is persisted for a new incarnation or term, but not for a heartbeat', (t) => {
  const changes: string[] = [];
  const sightings = seen((_, news) => void changes.push(news));
  sightings.observeHello(helloOf(3, 5));
  for (const term of [7, 6, '9', 8.5])
    sightings.observeMessages(helloOf(3, 5), [deliveryOf('b', 'a', { term })]);
  t.deepEqual(changes, ['incarnation', 'term']);
});
