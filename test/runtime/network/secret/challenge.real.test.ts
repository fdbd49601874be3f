/** Without TLS, only a process that knows the user's secret gets past the handshake, in either direction. */
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer as createHttpServer, get } from 'node:http';
import { connect, createServer, type Server, type Socket } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { fetchGroupStatus } from '../../../../src/replica/health/group-status.js';
import { readRefusal } from '../../../../src/runtime/network/peer-connection.js';
import { writeRefusal } from '../../../../src/runtime/network/refusal.js';
import { acceptWithSecret, connectWithSecret } from '../../../../src/runtime/network/secret/challenge.js';
import { listen } from '../../../../src/runtime/network/listen.js';
import { End, freePorts, helloOf, membersOf } from '../support.js';
import { ownFolders } from './folders.js';

const host = '127.0.0.1';
const challenge = `GET /challenge/${'0'.repeat(32)} HTTP/1.1\r\n\r\n`;
const request = 'GET / HTTP/1.1\r\nhost: here\r\n\r\n';

async function serve(t: ExecutionContext, server: Server, port = 0): Promise<number> {
  server.on('connection', (socket: Socket) => socket.unref().on('error', () => {}));
  t.teardown(() => void server.close());
  return await listen(server, { host, port }, 'listen');
}

/** Opens the network of `a`, whose peer `b` is not running. */
async function openEnd(t: ExecutionContext): Promise<{ a: End; port: number; peerPort: number }> {
  const [port, peerPort] = await freePorts(2);
  const a = await new End('a', port, membersOf({ a: port, b: peerPort })).open();
  t.teardown(() => a[Symbol.asyncDispose]());
  return { a, port, peerPort };
}

/** Sends a text, and resolves with the reply, which is empty if the server closes the connection. */
function exchange(socket: Socket, text: string): Promise<string> {
  socket.on('error', () => {}).write(text);
  return new Promise((resolve) =>
    socket.once('data', (data) => resolve(String(data))).once('close', () => resolve('')),
  );
}

for (const [path, upgrade] of [
  ['/', {}],
  ['/status', {}],
  ['/control', { connection: 'upgrade', upgrade: 'websocket' }],
  ['/bulk', { connection: 'upgrade', upgrade: 'websocket' }],
  ['/exit', { connection: 'upgrade', upgrade: 'electorate-exit' }],
] as const) {
  test.serial(
    `a request for ${path} without a proof, as 1.4.0 sends it, is refused with the remedy`,
    async (t) => {
      const { file } = await ownFolders(t);
      const { a, port, peerPort } = await openEnd(t);
      const headers = { ...helloOf('b', peerPort), ...upgrade };
      const [response] = await once(get({ host, port, path, headers, agent: false }), 'response');
      const refusal = await readRefusal(response);
      t.is(refusal.reason, 'untrusted');
      t.true(refusal.detail.includes(file));
      t.regex(refusal.detail, /1\.4\.0.*stop the whole group.*`tls` between users or containers/u);
      t.deepEqual(a.refusals, [{ refusal, by: null }]);
    },
  );
}

test.serial('a server that answers without a proof, as 1.4.0 does, learns nothing', async (t) => {
  await ownFolders(t);
  const { a, peerPort } = await openEnd(t);
  const asked = new Set<string>();
  const server = createHttpServer(({ headers }, response) => {
    asked.add(Object.keys(headers).join());
    response.end('{}');
  });
  await serve(t, server, peerPort);
  await a.until(() => a.refusals.length > 0);
  const message = /1\.4\.0.*stop the whole group/u;
  t.regex(a.refusals[0]?.refusal.detail ?? '', message);
  await t.throwsAsync(fetchGroupStatus(`${host}:${peerPort}`, null), { message });
  t.deepEqual([...asked], ['host,connection']);
});

test.serial('a server without a proof cannot declare a replica an old copy', async (t) => {
  await ownFolders(t);
  const { a, peerPort } = await openEnd(t);
  await serve(
    t,
    createServer((socket) =>
      socket.once('data', () => writeRefusal(socket, { reason: 'oldCopy', detail: 'Stop' })),
    ),
    peerPort,
  );
  await a.until(() => a.refusals.length > 0);
  t.is(a.refusals[0]?.refusal.reason, 'untrusted');
  t.is(a.foundOldBy.size, 0);
});

test.serial('two ends with different secrets refuse each other, and name the file', async (t) => {
  const { file } = await ownFolders(t);
  const server = createServer((socket) =>
    socket.once('data', (first: Buffer) => {
      acceptWithSecret(
        socket,
        first,
        ({ detail }) => server.emit('refused', detail),
        () => t.fail(),
      );
      rmSync(file);
    }),
  );
  const refused = once(server, 'refused');
  const { message } = await t.throwsAsync(connectWithSecret({ host, port: await serve(t, server) }));
  for (const text of [message, String(await refused)]) {
    t.true(text.includes(`does not know the secret in ${file}`));
    t.regex(text, /`tls` between users or containers/u);
  }
});

test.serial('a running server uses a new secret at the next handshake', async (t) => {
  const { file } = await ownFolders(t);
  const { port } = await openEnd(t);
  t.regex(await exchange(await connectWithSecret({ host, port }), request), /^HTTP\/1\.1 200 /u);
  rmSync(file);
  t.regex(await exchange(await connectWithSecret({ host, port }), request), /^HTTP\/1\.1 200 /u);
});

test.serial('both ends refuse a relayed handshake, which does not contain the secret', async (t) => {
  const { file } = await ownFolders(t);
  const { a, port } = await openEnd(t);
  let seen = '';
  const relay = createServer((caller) => {
    const callee = connect(port, host).on('error', () => {});
    for (const socket of [caller, callee]) socket.on('data', (data) => (seen += String(data)));
    caller.pipe(callee).pipe(caller);
  });
  await t.throwsAsync(connectWithSecret({ host, port: await serve(t, relay) }), { message: /not direct/u });
  await a.until(() => a.refusals.length > 0);
  t.regex(a.refusals[0]?.refusal.detail ?? '', /not direct/u);
  t.false(seen.includes(readFileSync(file, 'utf8')));
});

test.serial('a server refuses its own proof, and one that is short or not ASCII', async (t) => {
  await ownFolders(t);
  const { port } = await openEnd(t);
  for (const answer of [(proof: string) => `${proof}${request}`, () => '0', () => '€'.repeat(64)]) {
    const socket = connect(port, host);
    const [, proof = ''] = (await exchange(socket, challenge)).trim().split(' ');
    t.is(proof.length, 64);
    t.is(await exchange(socket, answer(proof)), '');
  }
});

test.serial('a proof does not fit a later handshake between the same endpoints', async (t) => {
  await ownFolders(t);
  const server = createServer();
  const accepted = once(server, 'connection');
  const client = connect(await serve(t, server), host);
  t.teardown(() => client.destroy());
  const [socket] = (await accepted) as [Socket];
  const proofs = new Set<string>();
  for (let round = 0; round < 2; round += 1) {
    acceptWithSecret(
      socket,
      Buffer.from(challenge),
      () => {},
      () => {},
    );
    proofs.add(String(await once(client, 'data')).split(' ')[1] ?? '');
  }
  t.is(proofs.size, 2);
});

test.serial('a network that closes ends its unfinished handshakes in both directions', async (t) => {
  await ownFolders(t);
  const { a, port, peerPort } = await openEnd(t);
  const silent = createServer();
  const called = once(silent, 'connection');
  await serve(t, silent, peerPort);
  const inbound = connect(port, host);
  await exchange(inbound, challenge);
  const [outbound] = (await called) as [Socket];
  const closed = [inbound, outbound.ref()].map(
    (socket) =>
      new Promise((resolve) => (socket.closed ? resolve(null) : socket.resume().once('close', resolve))),
  );
  await a.network.close();
  await Promise.all(closed);
  t.deepEqual(a.refusals, []);
});
