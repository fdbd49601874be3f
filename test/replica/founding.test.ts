/** Tests bootstrapping: which replica forms the group, which adopt it, and which must be added. */
import { createServer } from 'node:http';
import test from 'ava';
import { asyncProperty, assert } from 'fast-check';
import { fetchPeerInfo } from '../../src/network/peer-info.js';
import { listen } from '../../src/network/server.js';
import { asNodeId, type NodeId } from '../../src/raft/brands.js';
import { decideFounding, readIntroduction, type Introduction } from '../../src/replica/founding.js';
import { spoilt, textOf } from '../network/spoilt.js';
import { seeded } from '../support/seeded.js';

const addresses = { a: 'h:1', b: 'h:2', c: 'h:3' };
const members = ['a', 'b', 'c'].map(asNodeId);

function introduce(id: string, more: Partial<Introduction> = {}): Introduction {
  return { id: asNodeId(id), group: 'g', store: `store of ${id}`, members, founding: null, ...more };
}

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

test('an introduction from an unexpected replica is rejected', (t) => {
  const text = (more: object): unknown => JSON.parse(JSON.stringify({ ...introduce('b'), ...more }));
  t.deepEqual(readIntroduction(text({}), asNodeId('b'), 'g'), introduce('b'));
  for (const wrong of [{ id: 'c' }, { group: 'h' }, { members: 3 }, { founding: {} }, { store: null }])
    t.throws(() => readIntroduction(text(wrong), asNodeId('b'), 'g'));
});

/** Builds an introduction with a field that only a later version adds. */
const laterOne = (added: unknown): object =>
  introduce('b', { founding: { ...founding, added } as Introduction['founding'] });

test('any reply from a member leads to a storable decision or to waiting for that member', async (t) => {
  let reply = '';
  const server = createServer((_, response) => response.end(reply));
  const address = `127.0.0.1:${await listen(server, { host: '127.0.0.1', port: 0 }, 'listen')}`;
  const id = asNodeId('b');
  await assert(
    asyncProperty(spoilt(laterOne(1)), async (text) => {
      reply = text;
      const introduced = await fetchPeerInfo({ id, group: 'g', address }, null)
        .then((value) => readIntroduction(value, id, 'g'))
        .catch((error: Error) => error.message);
      const result = decideFounding(introduce('a'), addresses, new Map([[id, introduced]]));
      t.deepEqual(JSON.parse(JSON.stringify(result)), result);
    }),
    { ...seeded(300), examples: [[textOf(laterOne(1))], [textOf(laterOne('nested'))]] },
  );
  await new Promise((resolve) => server.close(resolve));
});
