/**
 * One store for each name, and only empty or own folders are added: rules 6 and 7 of
 * docs/replica-protocol.md, "Member identity".
 */
import test from 'ava';
import { belongsToGroup, isOtherGroup } from '../../src/network/admission.js';
import { callbackAddress } from '../../src/network/callback.js';
import type { Hello } from '../../src/network/hello.js';
import { PeerHistory } from '../../src/network/peer-history.js';
import { asNodeId, asTerm } from '../../src/raft/brands.js';
import type { Configuration } from '../../src/raft/configuration.js';
import type { ConfigurationInForce } from '../../src/raft/log.js';
import { eventually } from '../cluster/support.js';
import { at, members } from '../raft/harness.js';
import { configurationOf } from '../raft/stores.js';
import { Caller, deliveryOf, End, freePorts, helloOf, membersOf } from './support.js';

const b = asNodeId('b');

/** The members a and b at this log index, where b has this store. */
function withStore(
  index: number,
  ports: readonly [a: number, b: number],
  store: string,
): ConfigurationInForce {
  const { configuration } = membersOf({ a: ports[0], b: ports[1] });
  const places = { ...configuration.places, b: { address: `127.0.0.1:${ports[1]}`, store } };
  return { position: at(1, index), configuration: { ...configuration, places } };
}

function isConnectedAt(end: End, port: number): boolean {
  return end.network.links.some(({ address, connected }) => connected && address === `127.0.0.1:${port}`);
}

test('rule 6: when a name passes to another store, the old store loses both directions and its ports', async (t) => {
  const [one, two, three] = await freePorts(3);
  const [before, after] = [withStore(1, [one, two], 'old'), withStore(5, [one, three], 'new')];
  await using a = await new End('a', one, before).open();
  await using old = await new End('b', two, before, { store: 'old' }).open();
  await a.until(() => a.isConnectedTo('b'));
  await old.until(() => old.isConnectedTo('a'));
  a.lost.length = 0;
  a.network.setMembers(after);
  t.false(a.isConnectedTo('b'));
  t.deepEqual(a.lost, ['b']);
  old.network.sayGoodbye(1, asTerm(1));
  await old.until(() => old.refusals.some(({ refusal }) => refusal.reason === 'otherStore'));
  await using successor = await new End('b', three, after, { store: 'new' }).open();
  await a.until(() => isConnectedAt(a, three));
  a.remotes.get(b)?.deliver([deliveryOf('a', 'b')]);
  await successor.until(() => successor.received.length === 1);
  t.deepEqual([a.goodbyes, old.received], [[], []]);
});

test('rule 6: a member that is behind switches to the store with the newer configuration, and stays with it', async (t) => {
  const [one, two, three] = await freePorts(3);
  await using a = await new End('a', one, withStore(1, [one, two], 'old')).open();
  await using old = await new End('b', two, withStore(3, [one, two], 'old'), { store: 'old' }).open();
  await a.until(() => isConnectedAt(a, two));
  await old.until(() => old.isConnectedTo('a'));
  await using successor = await new End('b', three, withStore(5, [one, three], 'new'), {
    store: 'new',
  }).open();
  await a.until(() => isConnectedAt(a, three));
  await old.until(() =>
    old.refusals.some(({ refusal }) => refusal.detail.startsWith('Another process named b')),
  );
  // An older configuration that a reads while it catches up still names the old store.
  a.network.setMembers(withStore(2, [one, two], 'old'));
  t.true(isConnectedAt(a, three));
  using asking = new Caller(one, '/control', helloOf('b', two, { store: 'old', onlyAsks: true }));
  t.is(await asking.answer, null, 'a process that only asks displaces nobody, and is answered');
  await successor.network.close();
  await a.until(() => isConnectedAt(a, two));
});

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
const [ab, abc] = [configurationOf(['a1', 'b1']), configurationOf(['a1', 'b1', 'c1'])];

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

test('a member whose name resolves to a stale address is dialled at the source address of its connection', async (t) => {
  const [one, two] = await freePorts(2);
  // b announces an address at which it does not listen, and a has no other.
  const address = `127.0.0.2:${two}`;
  const { position, configuration } = membersOf({ a: one, b: two });
  const places = { ...configuration.places, b: { address, store: 'b' } };
  const stale = { position, configuration: { ...configuration, places } };
  await using a = await new End('a', one, stale).open();
  await using _ = await new End('b', two, stale, { address }).open();
  await eventually(async () => a.isConnectedTo('b'));
  t.true(isConnectedAt(a, two));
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
