/** Tests how a replica handles clients that are outside its group or misbehave. */
import { once } from 'node:events';
import { get } from 'node:http';
import test from 'ava';
import { WebSocketServer, type WebSocket } from 'ws';
import { helloHeader } from '../../src/network/hello.js';
import { readRefusal } from '../../src/network/peer-connection.js';
import { eventually } from '../cluster/support.js';
import { Caller, End, freePorts, helloOf, membersOf } from './support.js';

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
  await using a = await new End('a', one, membersOf({ a: one, b: two })).open();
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
    const b = new WebSocketServer({
      host: '127.0.0.1',
      port: two,
      handleProtocols: ([first]) => first ?? false,
    });
    t.teardown(() => b.close());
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
