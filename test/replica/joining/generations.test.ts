/** Tests which replicas stop when they learn of another generation. */
import test from 'ava';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { Generation } from '../../../src/raft/configuration.js';
import { isLeftOut } from '../../../src/replica/joining/generations.js';

const a = asNodeId('a');

function generationOf(number: number, term: number, survivor = 'c'): Generation {
  return {
    number,
    term: asTerm(term),
    survivor: asNodeId(survivor),
    leftOut: [{ id: a, address: 'h:1', store: 'listed' }],
  };
}

for (const [who, stops, store, term, known] of [
  ['a listed store, whatever its term', true, 'listed', 500, {}],
  ['a member that the survivor never heard of', true, 'other', 7, {}],
  ['a member of the generation before', true, 'other', 51, { generation: generationOf(1, 50) }],
  ['an emptied store', false, 'other', 0, { voters: [], places: {} }],
  [
    'a member of a group that was formed anew',
    false,
    'other',
    7,
    { places: { c: { address: 'h:3', store: 'new' } } },
  ],
  [
    'a new member that reads old entries, or whose leader has dropped the generation',
    false,
    'other',
    101,
    {},
  ],
  [
    'a store that was recovered more often, with lower tokens',
    true,
    'listed',
    90,
    { generation: generationOf(3, 90) },
  ],
  [
    'a backup that was recovered later, with higher tokens',
    false,
    'listed',
    200,
    { generation: generationOf(1, 200) },
  ],
  ['a second recovery with lower tokens', true, 'listed', 101, { generation: generationOf(2, 99) }],
  ['a second recovery with higher tokens', false, 'listed', 101, { generation: generationOf(2, 101) }],
  ['an equal recovery with a later name', true, 'listed', 101, { generation: generationOf(2, 100, 'd') }],
  ['an equal recovery with an earlier name', false, 'listed', 101, { generation: generationOf(2, 100, 'a') }],
] as const) {
  test(`${who}: ${stops ? 'stops' : 'goes on'}`, (t) => {
    const places = { c: { address: 'h:3', store: 'survivor' } };
    const configuration = { voters: [a], oldVoters: null, learners: [], places, ...known };
    t.is(isLeftOut({ term: asTerm(term), configuration }, store, generationOf(2, 100), 'survivor'), stops);
  });
}
