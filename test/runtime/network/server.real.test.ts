/** The HTTP server of a replica, host or monitor: timeouts, limits, and TLS. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { get } from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { mock } from 'node:test';
import { connect as connectTls } from 'node:tls';
import test from 'ava';
import { maxPendingHandshakes } from '../../../src/base/limits.js';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../../src/runtime/network/tls/credentials.js';
import { explainFailure } from '../../../src/runtime/network/failure.js';
import { Keyring } from '../../../src/runtime/network/tls/keyring.js';
import { fetchPeerInfo } from '../../../src/runtime/network/peer-info.js';
import type { Refusal } from '../../../src/runtime/network/refusal.js';
import { listen } from '../../../src/runtime/network/listen.js';
import { authenticate, makeServer } from '../../../src/runtime/network/server.js';
import { clientOptions } from '../../../src/runtime/network/tls/tls.js';

const own = await makeCredentials(await makeAuthority('g', 1), { group: 'g', id: 'a', days: 1 });

/**
 * Starts a server that responds to every request, and records the connections that it rejects. By default, no
 * connection times out during a test.
 */
async function started(credentials: Credentials | null, timeoutMs = 600_000) {
  const refusals: Refusal[] = [];
  const server = makeServer(credentials ?? 'secret', (refusal) => refusals.push(refusal), null, timeoutMs);
  server.on('request', (_, response) => response.end('here'));
  const port = await listen(server, { host: '127.0.0.1', port: 0 }, 'listen');
  const end = async () => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  };
  return { port, refusals, [Symbol.asyncDispose]: end };
}

async function connected(port: number): Promise<Socket> {
  const socket = connect({ host: '127.0.0.1', port });
  socket.on('error', () => {});
  await once(socket, 'connect');
  return socket;
}

test('a server gives a connection 5 s to send its request by default', (t) => {
  for (const credentials of [null, own]) t.is(makeServer(credentials, () => {}).requestTimeout, 5_000);
});

for (const withTls of [false, true]) {
  const how = withTls ? 'with TLS' : 'without TLS';
  test(`${how}, an idle connection is closed`, async (t) => {
    await using server = await started(withTls ? own : null, 50);
    const silent = await connected(server.port);
    silent.resume();
    await once(silent, 'close');
    t.deepEqual(
      server.refusals.map(({ reason }) => reason),
      ['malformed'],
    );
  });

  // Serial, because concurrent floods could use up the file descriptors.
  test.serial(`${how}, the oldest idle connection is closed when there are too many`, async (t) => {
    await using server = await started(withTls ? own : null);
    const first = await connected(server.port);
    const ended = once(first.resume(), 'close');
    const others: Socket[] = [];
    for (let at = 0; at < maxPendingHandshakes; at += 1) others.push(await connected(server.port));
    await ended;
    t.regex(server.refusals[0]?.detail ?? '', /have sent no request/u);
    t.true(others.every((socket) => !socket.destroyed));
    for (const socket of others) socket.destroy();
  });
}

/** The first bytes of a TLS handshake record. */
const partialHandshake = Buffer.from([0x16, 0x03, 0x01]);

test.serial(
  'a TLS handshake that is reset or times out is not reported as a certificate problem',
  async (t) => {
    await using patient = await started(own);
    (await connected(patient.port)).resetAndDestroy();
    await once((await connected(patient.port)).end(partialHandshake).resume(), 'close');
    t.deepEqual(patient.refusals, []);

    // This stops the timeout for the first byte, which a stall could trigger. The handshake's timer stays real.
    mock.timers.enable({ apis: ['setTimeout'] });
    t.teardown(() => mock.timers.reset());
    await using server = await started(own, 50);
    const stalled = await connected(server.port);
    stalled.write(partialHandshake);
    await once(stalled.resume(), 'close');
    t.deepEqual(server.refusals, [
      {
        reason: 'malformed',
        detail: 'A TLS handshake timed out: check the network, and the load on the client',
      },
    ]);
  },
);

test('when only one end uses TLS, the caller learns which one', async (t) => {
  for (const [ofServer, ofCaller, explanation] of [
    [own, null, /uses TLS, but the client connected without a certificate: give all/u],
    [null, own, /does not use TLS, but this process does: give all/u],
  ] as const) {
    await using server = await started(ofServer);
    const callee = { id: 'a', group: 'g', address: `127.0.0.1:${server.port}` };
    t.regex(
      String(await fetchPeerInfo(callee, ofCaller, { timeoutMs: 30_000 }).catch(explainFailure)),
      explanation,
    );
    t.is(server.refusals.length, 1);
  }
});

test.serial(
  'a connection that has sent a request no longer counts toward the pending handshake limit',
  async (t) => {
    await using server = await started(null);
    const first = await connected(server.port);
    first.write('GET / HTTP/1.1\r\nhost: here\r\n\r\n');
    await once(first, 'data');
    const others: Socket[] = [];
    for (let at = 0; at < maxPendingHandshakes; at += 1) others.push(await connected(server.port));
    t.deepEqual(server.refusals, []);
    for (const socket of [first, ...others]) socket.destroy();
  },
);

test('a client that sends no valid request is reported, and the server keeps running', async (t) => {
  await using server = await started(null);
  const socket = await connected(server.port);
  socket.resume().end('hello\r\n\r\n');
  await once(socket, 'close');
  t.regex(server.refusals[0]?.detail ?? '', /Invalid HTTP request/u);
  const [response] = await once(get({ host: '127.0.0.1', port: server.port, agent: false }), 'response');
  t.is(response.resume().statusCode, 200);
});

test('a server without an upgrade handler treats an upgrade request as a normal one, and can be closed', async (t) => {
  const server = await started(null);
  const socket = await connected(server.port);
  socket.write('GET / HTTP/1.1\r\nhost: here\r\nconnection: upgrade\r\nupgrade: h2c\r\n\r\n');
  const [answer] = await once(socket, 'data');
  t.regex(String(answer), /^HTTP\/1\.1 200 /u);
  const closed = once(socket, 'close');
  await server[Symbol.asyncDispose]();
  await closed;
});

test('an address in use is reported with the option to change', async (t) => {
  await using server = await started(null);
  const second = makeServer(null, () => {});
  await t.throwsAsync(listen(second, { host: '127.0.0.1', port: server.port }, 'monitorAt'), {
    code: 'startFailed',
    message: new RegExp(`127\\.0\\.0\\.1:${server.port}.*\`monitorAt\``, 'u'),
  });
});

const name = { id: 'a', group: 'g' };
const fresh = async () => await makeCredentials(await makeAuthority('g', 1), { ...name, days: 1 });

test('after the CA changes, an open connection stays up and new connections need the new CA', async (t) => {
  const before = await fresh();
  const after = await fresh();
  const keyring = new Keyring(before, () => []);
  const server = makeServer(keyring, () => {}, null, 600_000).on('request', (request, response) =>
    response.end(JSON.stringify(authenticate(request))),
  );
  t.teardown(() => server.close().closeAllConnections());
  const host = '127.0.0.1';
  const port = await listen(server, { host, port: 0 }, 'listen');
  const standing = connectTls({ host, port, ...clientOptions(keyring, 'g', 'a') });
  await once(server, 'secureConnection');

  keyring.current = after;
  const called = { ...name, address: `${host}:${port}` };
  const patient = { timeoutMs: 30_000 };
  t.deepEqual(await fetchPeerInfo(called, keyring, patient), name);
  t.like(await fetchPeerInfo(called, { ...before, ca: after.ca }, patient), { reason: 'untrusted' });
  standing.write('GET / HTTP/1.0\r\n\r\n');
  t.true((await text(standing)).endsWith(JSON.stringify(name)));
});

test('a process that has checked a certificate before it loads `node:tls` can still use TLS', (t) => {
  const input = `
    import { checkCredentials } from '${import.meta.resolve('../../../src/runtime/network/tls/credentials.js')}';
    checkCredentials(${JSON.stringify(own)}, String);
    (await import('node:tls')).createSecureContext();`;
  t.notThrows(() => execFileSync(process.execPath, ['--input-type=module'], { input }));
});
