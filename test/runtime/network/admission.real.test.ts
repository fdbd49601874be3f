/**
 * Which processes a replica lets in, over real sockets: one store for each name (rule 6 of
 * docs/internals/protocol.md, "Member identity"), no old copy, and no client that is outside its
 * group or misbehaves.
 */
import { once } from 'node:events';
import { get } from 'node:http';
import test from 'ava';
import type { WebSocket } from 'ws';
import { readFrame } from '../../../src/runtime/network/frames.js';
import { helloHeader, readHello, type Hello } from '../../../src/runtime/network/hello.js';
import { readRefusal } from '../../../src/runtime/network/peer-connection.js';
import { PeerHistory } from '../../../src/runtime/network/peer-history.js';
import { asTerm, asNodeId } from '../../../src/raft/brands.js';
import type { ConfigurationInForce } from '../../../src/raft/log.js';
import { eventually } from '../../cluster/support.js';
import { at } from '../../raft/setup.js';
import { Caller, deliveryOf, End, freePorts, helloOf, membersOf, rawServer } from './support.js';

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
  const before = withStore(1, [one, two], 'old');
  const after = withStore(5, [one, three], 'new');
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
  a.remotes.get(asNodeId('b'))?.deliver([deliveryOf('a', 'b')]);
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

test('a process that connects to an old copy does not mistake itself for one', async (t) => {
  const [one, two] = await freePorts(2);
  const members = membersOf({ a: one, b: two });
  const sightings = new PeerHistory([], () => {});
  sightings.observeHello(readHello(helloOf('b', two, { incarnation: 3 })[helloHeader]) as Hello);
  await using b = await new End('b', two, members).open(2);
  await using a = await new End('a', one, members, { history: sightings }).open();
  await eventually(async () => /old copy/u.test(a.network.links[0]?.problem ?? '') && b.foundOldBy.size > 0);
  t.deepEqual([[...a.foundOldBy], [...b.foundOldBy]], [[], ['a']]);
  t.is(a.remotes.size, 0);
});

test('a browser page is rejected and learns nothing', async (t) => {
  const [one, two] = await freePorts(2);
  await using a = await new End('a', one, membersOf({ a: one, b: two })).open();
  const origin = 'http://page.example';
  using page = new Caller(one, '/control', { ...helloOf('b', two), origin });
  t.like(await page.answer, { reason: 'untrusted' });
  const [response] = await once(get(`http://127.0.0.1:${one}/`, { headers: { origin } }), 'response');
  t.like(await readRefusal(response), { reason: 'untrusted' });
  t.is(a.network.refused, 2);
  t.deepEqual([...a.remotes], []);
});

test('a client that names another group is not told the name of this group', async (t) => {
  const [one, two] = await freePorts(2);
  const group = 'electorate-1f0c';
  await using a = await new End('a', one, membersOf({ a: one, b: two }), { group }).open();
  using stranger = new Caller(one, '/control', helloOf('b', two));
  const refusal = await stranger.answer;
  t.is(refusal?.reason, 'otherGroup');
  t.false(refusal?.detail.includes(group));
  t.deepEqual([...a.remotes], []);
});

test.serial('a client with a malformed hello or an unknown path is rejected as unidentified', async (t) => {
  const [one, two] = await freePorts(2);
  // The clock stands still, so all refusals fall into one report interval.
  await using a = await new End('a', one, membersOf({ a: one, b: two }), { nowMs: () => 0 }).open();
  const odd = [
    { id: '../b' },
    { id: 'b'.repeat(65) },
    { address: '1.2.3.999:1' },
    { address: '' },
    { store: 1 },
  ];
  const headers = [
    ...odd.map((more) => helloOf('b', two, more)),
    ...['', '%', 'null', '%7B%7D'].map((text) => ({ [helloHeader]: text })),
  ];
  const paths = ['/', '/constructor', '/__proto__', '//control', '/control?x', '/%00'];
  const calls: [string, Readonly<Record<string, string>>][] = [
    ...headers.map((header): [string, typeof header] => ['/control', header]),
    ...paths.map((path): [string, Readonly<Record<string, string>>] => [path, helloOf('b', two)]),
  ];
  for (const [path, header] of calls) {
    using caller = new Caller(one, path, header);
    t.like(await caller.answer, { reason: 'malformed' }, `${path} ${JSON.stringify(header)}`);
  }
  t.is(a.network.refused, calls.length);
  t.is(a.refusals.length, 1);
  t.deepEqual([...a.remotes], []);
});

test.serial(
  'a member that sends a malformed reply is disconnected, reported once, and redialled',
  async (t) => {
    const [one, two] = await freePorts(2);
    const b = await rawServer(t, two, { handleProtocols: ([first]) => first ?? false });
    b.on('headers', (headers) => {
      for (const [name, value] of Object.entries(helloOf('b', two))) headers.push(`${name}: ${value}`);
    });
    const ended: string[] = [];
    const again = new Promise<void>((resolve) => {
      let control: WebSocket | null = null;
      b.on('connection', (socket, { url = '' }) => {
        socket.once('close', () => ended.push(url));
        socket.on('message', () => {
          socket.send('{"type":"pong","atMs":1,"peerMs":1}');
          // Both connections are open.
          if (url === '/bulk' && ended.length === 0)
            for (const text of ['{', '{}', '[]']) control?.send(text);
        });
        if (url !== '/control') return;
        if (control !== null) resolve();
        control = socket;
      });
    });
    await using a = await new End('a', one, membersOf({ a: one, b: two })).open();
    await again;
    // The reconnect may arrive before the old connections have closed.
    await eventually(async () => ended.length >= 2);
    // Both must close: a response on the other connection could be mistaken for the response to a later request.
    t.deepEqual(ended.toSorted(), ['/bulk', '/control']);
    t.like(a.refusals, [{ by: null, refusal: { reason: 'malformed' } }]);
    t.is(a.network.refused, 1);
  },
);

/** @param entries the entries as JSON text */
const delivery = (entries: string): string =>
  JSON.stringify({ type: 'deliver', messages: [deliveryOf('a', 'b', { entries: ['here'] })] }).replace(
    '"here"',
    () => entries,
  );

// Serial, because it blocks the thread for a second.
test.serial(
  'a frame with too many JSON values is rejected before it is parsed, but one long value is accepted',
  (t) => {
    t.throws(() => readFrame(delivery('{},'.repeat(6_000_000) + '{}')), {
      message: 'the JSON has too many values',
    });
    t.like(readFrame(delivery(JSON.stringify('{},"'.repeat(6_000_000)))), { type: 'deliver' });
  },
);
