/**
 * One store for each name, and only empty or own folders are added: rules 6 and 7 of
 * docs/internals/protocol.md, "Member identity".
 */
import test from 'ava';
import { areSeparateGroups, belongsToGroup, isOtherGroup } from '../../../src/runtime/network/admission.js';
import { callbackAddress } from '../../../src/runtime/network/addresses/callback.js';
import type { Hello } from '../../../src/runtime/network/hello.js';
import { PeerHistory } from '../../../src/runtime/network/peer-history.js';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';
import type { Configuration } from '../../../src/raft/configuration.js';
import { members } from '../../raft/setup.js';
import { configurationOf } from '../../raft/stores.js';

const b = asNodeId('b');

test('rule 6: an announced address is used only for the store that announced it', (t) => {
  const seen = ['new', 'old'].map((store) => ({
    id: b,
    store,
    address: `${store}:1`,
    incarnation: 1,
    term: 1,
  }));
  const sightings = new PeerHistory(seen, () => {});
  const stores = ['new', 'old', 'unseen', undefined];
  t.deepEqual(
    stores.map((store) => sightings.addressOf(b, store)),
    ['new:1', 'old:1', undefined, 'old:1'],
  );
});

const recovered = (term: number, configuration: Configuration): Configuration => ({
  ...configuration,
  generation: { number: 1, term: asTerm(term), survivor: asNodeId('a'), leftOut: [] },
});
const ab = configurationOf(['a1', 'b1']);
const abc = configurationOf(['a1', 'b1', 'c1']);

for (const [folder, isAdded, configuration, group] of [
  ['an empty folder', true, members([]), ab],
  ['a removed member', true, abc, ab],
  [
    'a listed store that has yet to read the recovery',
    true,
    configurationOf(['x1']),
    { ...recovered(9, abc), ...members(['a', 'b']) },
  ],
  ['a member that was removed after the recovery', true, recovered(9, abc), recovered(9, ab)],
  [
    'a listed store that has joined another group',
    false,
    { ...configurationOf(['x1']), firstTerm: asTerm(7) },
    { ...abc, ...members(['a', 'b']) },
  ],
  ['a folder of an earlier group', false, configurationOf(['a0', 'b0', 'c1']), ab],
  ['a folder that has formed a group of its own', false, configurationOf(['c1']), ab],
  ['a member that joined after the backup', false, abc, recovered(9, ab)],
  ['a member of another recovery of the same backup', false, recovered(8, abc), recovered(9, ab)],
] as const) {
  test(`rule 7: ${folder} is ${isAdded ? 'added' : 'refused'}`, (t) => {
    t.is(belongsToGroup({ id: asNodeId('c'), store: 'c1', configuration }, group), isAdded);
  });
}

test('a foreign group has a different first term, and neither lists nor has removed any of our stores', (t) => {
  const own = { ...configurationOf(['a1']), firstTerm: asTerm(5) };
  const later = { ...configurationOf(['x1']), firstTerm: asTerm(9) };
  const leftOut = [{ id: asNodeId('a'), address: 'host:1', store: 'a1' }];
  t.true(isOtherGroup(later, own));
  t.true(isOtherGroup(recovered(9, later), own));
  for (const same of [
    { ...later, firstTerm: own.firstTerm },
    { ...later, ...ab },
    { ...later, generation: { number: 1, term: asTerm(9), survivor: b, leftOut } },
    configurationOf(['x1']),
  ])
    t.false(isOtherGroup(same, own));
});

test('the dial-back address has the announced port and is valid in a URL', (t) => {
  const hello = { address: 'b.billing:7400' } as Hello;
  t.deepEqual(
    ['10.0.0.7', '::ffff:10.0.0.7', 'fd00::7', 'fe80::7%eth0', undefined].map((host) =>
      callbackAddress(hello, host),
    ),
    ['10.0.0.7:7400', '10.0.0.7:7400', '[fd00::7]:7400', undefined, undefined],
  );
});

test('groups are separate only if neither descends from the other, whichever of them asks', (t) => {
  const own = { ...configurationOf(['a1']), firstTerm: asTerm(5) };
  const later = { ...configurationOf(['x1']), firstTerm: asTerm(9) };
  const leftOut = [{ id: asNodeId('a'), address: '', store: own.places?.['a']?.store ?? '' }];
  const generation = { number: 1, term: asTerm(9), survivor: asNodeId('x'), leftOut };
  for (const [kind, other, expected] of [
    ['formed later', later, true],
    ['stored without a first term', configurationOf(['x1']), true],
    ['all members replaced', { ...later, firstTerm: own.firstTerm }, false],
    ['recovered from this store', { ...own, firstTerm: later.firstTerm }, false],
    ['recovered without this store', { ...later, generation }, false],
    ['empty', configurationOf([]), false],
  ] as const)
    t.deepEqual([areSeparateGroups(own, other), areSeparateGroups(other, own)], [expected, expected], kind);
});
