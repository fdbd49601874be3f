/** Tests bootstrapping: which replica forms the group, which adopt it, and which must be added. */
import test from 'ava';
import { asNodeId, type NodeId } from '../../../src/raft/brands.js';
import {
  decideFounding,
  readIntroduction,
  type Introduction,
} from '../../../src/replica/joining/founding.js';
import { addresses, introduce, members } from './introductions.js';

function replies(...given: (Introduction | readonly [string, string])[]): Map<NodeId, Introduction | string> {
  return new Map<NodeId, Introduction | string>(
    given.map((one) => ('id' in one ? [one.id, one] : [asNodeId(one[0]), one[1]])),
  );
}

const formed = decideFounding(introduce('a'), addresses, replies(introduce('b'), introduce('c')));
const founding = 'configuration' in formed ? formed.configuration : null;

test('the first replica by name forms the group once all others report empty stores', (t) => {
  t.deepEqual(founding?.voters, members);
  t.deepEqual(founding?.places?.['b'], { address: 'h:2', store: 'store of b' });
  t.like(decideFounding(introduce('a'), addresses, replies(introduce('b'), ['c', 'silent'])), {
    waitsFor: 'c: silent',
  });
  const other = introduce('c', { members: ['a', 'c'].map(asNodeId) });
  t.true('waitsFor' in decideFounding(introduce('a'), addresses, replies(introduce('b'), other)));
  t.true('waitsFor' in decideFounding(introduce('b'), addresses, replies(introduce('a'), introduce('c'))));
});

test('a founding member adopts the group from any peer, even while others are down', (t) => {
  const decision = decideFounding(
    introduce('b'),
    addresses,
    replies(introduce('c', { founding }), ['a', 'silent']),
  );
  t.deepEqual(decision, { configuration: founding });
});

test('an emptied store is not a member, whatever its `members` option says', (t) => {
  for (const id of ['a', 'b']) {
    const self = introduce(id, { store: 'emptied' });
    const others = members.filter((other) => other !== id).map((other) => introduce(other, { founding }));
    t.like(decideFounding(self, addresses, replies(...others)), { configuration: { voters: [] } });
  }
});

const received = (more: object): unknown => JSON.parse(JSON.stringify({ ...introduce('b'), ...more }));

test('an introduction from an unexpected replica is rejected', (t) => {
  t.deepEqual(readIntroduction(received({}), asNodeId('b'), 'g'), introduce('b'));
  for (const wrong of [{ id: 'c' }, { group: 'h' }, { members: 3 }, { founding: {} }, { store: null }])
    t.throws(() => readIntroduction(received(wrong), asNodeId('b'), 'g'));
});
