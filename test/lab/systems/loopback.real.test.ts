/** Tests the HTTP client that adapters get as `post`, against servers that respond in each legal way. */
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { Loopback } from '../../../src/lab/systems/loopback.js';

const { signal: never } = new AbortController();

async function serve(t: ExecutionContext, server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket.on('error', () => {})));
  const loopback = new Loopback();
  t.teardown(() => {
    loopback[Symbol.dispose]();
    server.close();
  });
  return { sockets, post: (body: unknown = {}, signal = never) => loopback.post(port, '/a', body, signal) };
}

/** Responds one byte at a time, and then closes the connection. */
function trickling(response: string): Server {
  return createServer({ noDelay: true }, (socket) =>
    socket.once('data', async () => {
      for (const byte of Buffer.from(response)) {
        socket.write(Buffer.of(byte));
        await setImmediate();
      }
      socket.end();
    }),
  );
}

test('requests in turn share a connection, and overlapping ones get their own', async (t) => {
  const { post, sockets } = await serve(
    t,
    createHttpServer((request, response) => void text(request).then((body) => response.end(body))),
  );
  for (const body of ['é', 'x'.repeat(100_000)]) t.is(await post(body), body);
  t.is(sockets.length, 1);
  t.deepEqual(await Promise.all([post(1), post(2)]), [1, 2]);
  t.is(sockets.length, 2);
});

for (const [how, response] of Object.entries({
  'a length': 'HTTP/1.1 200 OK\r\nContent-Length: 4\r\nConnection: close\r\n\r\n"é"',
  'chunks and a trailer':
    'HTTP/1.1 200 OK\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n1;a=b\r\n"\r\n3\r\né"\r\n0\r\nA: b\r\n\r\n',
  'the status 201': 'HTTP/1.0 201 Created\r\n\r\n"é"',
  'no length': 'HTTP/1.0 200 OK\r\n\r\n"é"',
  'an interim response': 'HTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 200 OK\r\n\r\n"é"',
}))
  test(`a response with ${how} is read, and the next request reconnects`, async (t) => {
    const { post } = await serve(t, trickling(response));
    t.deepEqual([await post(), await post()], ['é', 'é']);
  });

for (const [what, response, message] of [
  ['an error status', 'HTTP/1.1 503 No\r\nContent-Length: 5\r\n\r\nbusy\n', /^\/a returned HTTP 503 busy$/u],
  ['a write that is only accepted', 'HTTP/1.0 202 Accepted\r\n\r\n{}', /HTTP 202/u],
  ['a truncated response', 'HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n1', /closed before the response/u],
  ['another protocol', '-ERR unknown command\r\n\r\n', /not HTTP/u],
] as const)
  test(`${what} rejects the request`, async (t) => {
    await t.throwsAsync((await serve(t, trickling(response))).post(), { message });
  });

test('an aborted request rejects with the reason and closes its connection', async (t) => {
  const server = createServer();
  const { post } = await serve(t, server);
  const caller = new AbortController();
  const reason = new Error('no longer needed');
  const rejected = t.throwsAsync(post({}, caller.signal), { is: reason });
  const [socket] = (await once(server, 'connection')) as [Socket];
  const closed = new Promise((resolve) => socket.resume().once('close', resolve));
  caller.abort(reason);
  await Promise.all([rejected, closed]);
});

test('regression: two groups that start at the same time share no port', async (t) => {
  using first = new Loopback();
  using second = new Loopback();
  const ports: number[] = [];
  for (const group of [first, second])
    for (let member = 0; member < 400; member += 1) ports.push(await group.freePort());
  t.is(new Set(ports).size, ports.length);
});
