/** Both ends of an exit socket in one thread, over real sockets. Only the holder's orderly end is an exit. */
import { EventEmitter, on, once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import test from 'ava';
import { makeAuthority, makeCredentials } from '../../../src/runtime/network/tls/certificates.js';
import type { Credentials } from '../../../src/runtime/network/tls/credentials.js';
import { ExitSocketHolder } from '../../../src/runtime/network/exit-socket/holder.js';
import {
  exitSocketPath,
  greetingHeader,
  localAddress,
  tcpGreeting,
  type ExitSocketRequest,
} from '../../../src/runtime/network/exit-socket/handshake.js';
import { ExitWatcher } from '../../../src/runtime/network/exit-socket/watcher.js';
import type { Hello } from '../../../src/runtime/network/hello.js';
import { PeerServer } from '../../../src/runtime/network/peer-server.js';
import { clientOptions } from '../../../src/runtime/network/tls/tls.js';
import { asLogIndex, asNodeId, asTerm } from '../../../src/raft/brands.js';
import { eventually } from '../../cluster/support.js';

const host = '127.0.0.1';
let ofHolder: Credentials;
let ofWatcher: Credentials;

test.before('create the certificates of both ends of an exit socket', async () => {
  const authority = await makeAuthority('g', 1);
  ofHolder = await makeCredentials(authority, { group: 'g', id: 'a', days: 1 });
  ofWatcher = await makeCredentials(authority, { group: 'g', id: 'b', days: 1 });
});

const peerWithoutSupport: Hello = {
  group: 'g',
  id: asNodeId('a'),
  address: `${host}:1`,
  store: 's',
  incarnation: 1,
  life: { name: 'first', term: asTerm(0) },
  configured: { term: asTerm(0), index: asLogIndex(0) },
};
const peers = {
  local: { ...peerWithoutSupport, exitSocket: { machine: 'this', tcp: false } },
  tcp: { ...peerWithoutSupport, exitSocket: { machine: 'other', tcp: true } },
};

/** Replica `b` watches replica `a`. The test carries the requests from one to the other. */
class Pair implements AsyncDisposable {
  readonly holder = new ExitSocketHolder();
  readonly watcher: ExitWatcher;
  readonly exits: Hello[] = [];
  readonly indirect: string[] = [];
  readonly requests: ExitSocketRequest[] = [];
  readonly events = new EventEmitter();
  /** Replaces the watcher as the receiver of TCP exit sockets. */
  intercept: ((socket: Socket) => void) | null = null;
  port = 0;
  readonly #requests = on(this.events, 'request');
  readonly #server: PeerServer;

  constructor(tcp = true) {
    this.watcher = new ExitWatcher(
      { machine: 'this', tcp },
      {
        request: (_, request) => {
          this.requests.push(request);
          return this.events.emit('request', request);
        },
        onIndirect: ({ id }) => void this.indirect.push(id),
        onExit: (peer) => {
          this.exits.push(peer);
          this.events.emit('exit');
        },
      },
    );
    this.#server = new PeerServer(ofWatcher, {
      group: 'g',
      hello: () => null,
      validate: () => null,
      onConnection: () => {},
      onFrame: () => {},
      onRefused: () => {},
      introduce: () => null,
      onExitSocket: (socket, greeting) => {
        if (this.intercept === null) this.watcher.acceptTcp(socket, greeting);
        else this.intercept(socket);
        this.events.emit('socket', socket);
      },
    });
  }

  static async watch(peer: Hello): Promise<Pair> {
    const pair = new Pair();
    pair.port = await pair.#server.open({ host, port: 0 });
    pair.watcher.watch(peer);
    return pair;
  }

  async nextRequest(): Promise<ExitSocketRequest> {
    return ((await this.#requests.next()).value as [ExitSocketRequest])[0];
  }

  async answer({ name, secret }: ExitSocketRequest, port = this.port): Promise<void> {
    const target = { address: { host, port }, group: 'g', credentials: ofHolder, listedAt: [] };
    const order = { watcher: asNodeId('b'), secret };
    await this.holder.open(
      name === null ? { ...order, kind: 'tcp', ...target } : { ...order, kind: 'local', name },
    );
  }

  async untilOpen(): Promise<void> {
    await eventually(async () => 'a' in this.watcher.sockets);
    // The holder reads the TLS session tickets in the next poll. Closing with unread data would send a reset.
    for (let turn = 0; turn < 2; turn += 1) await setImmediate();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.watcher.close();
    this.holder.close();
    await this.#server.close();
  }
}

/** Resolves with how the other end has closed the socket: `end`, or an error code. */
async function endOf(socket: Socket): Promise<string> {
  return await new Promise((resolve) => {
    socket.once('end', () => resolve('end')).resume();
    socket.once('error', ({ code }: NodeJS.ErrnoException) => resolve(code ?? ''));
  });
}

for (const kind of ['local', 'tcp'] as const)
  test.serial(`the orderly end of a ${kind} exit socket reports the exit of that incarnation`, async (t) => {
    await using pair = await Pair.watch(peers[kind]);
    await pair.answer(await pair.nextRequest());
    await pair.untilOpen();
    pair.watcher.watch({ ...peers[kind] });
    t.deepEqual(pair.watcher.sockets, { a: kind }, 'a reconnect keeps the socket');
    pair.holder.close();
    await once(pair.events, 'exit');
    t.deepEqual(pair.exits, [peers[kind]]);
    t.deepEqual(pair.watcher.sockets, {});
  });

test.serial(
  'no exit socket is requested from a peer that offers none, or over TCP unless both ends allow it',
  async (t) => {
    await using withTcp = new Pair(true);
    await using withoutTcp = new Pair(false);
    withTcp.watcher.watch(peerWithoutSupport);
    withTcp.watcher.watch({ ...peerWithoutSupport, exitSocket: { machine: 'other', tcp: false } });
    withoutTcp.watcher.watch(peers.tcp);
    t.deepEqual([...withTcp.requests, ...withoutTcp.requests], []);
  },
);

test.serial(
  'a new incarnation gets a new exit socket, and closing the old one reports no exit',
  async (t) => {
    await using pair = await Pair.watch(peers.local);
    await pair.answer(await pair.nextRequest());
    await pair.untilOpen();
    const restarted = { ...peers.local, incarnation: 2, life: { name: 'second', term: asTerm(1) } };
    pair.watcher.watch(restarted);
    const request = await pair.nextRequest();
    t.is(request.life, 'second');
    await pair.answer(request);
    await pair.untilOpen();
    pair.holder.close();
    await once(pair.events, 'exit');
    t.deepEqual(pair.exits, [restarted]);
  },
);

test.serial(
  'local connections without the secret are closed, and neither block nor fake an exit socket',
  async (t) => {
    await using pair = await Pair.watch(peers.local);
    const request = await pair.nextRequest();
    const { path, folder } = localAddress(request.name ?? '');
    const wrong = connect(path);
    wrong.write(crypto.randomUUID());
    t.is(await endOf(wrong), 'end');
    const silent = Array.from({ length: 20 }, () => endOf(connect(path)));
    await Promise.race(silent);
    t.deepEqual(pair.watcher.sockets, {});
    await pair.answer(request);
    await pair.untilOpen();
    await Promise.all(silent);
    // On Windows, the name of a pipe exists while it has a connection, and a client waits for a listener in vain.
    t.regex(await endOf(connect(path)), /^(?:ECONNREFUSED|ENOENT|ETIMEDOUT)$/u, 'nothing listens any more');
    t.false(folder !== null && existsSync(folder));
    t.deepEqual(pair.exits, []);
  },
);

test.serial(
  'a TCP exit socket through a proxy is closed, because its ends see different ports',
  async (t) => {
    await using pair = await Pair.watch(peers.tcp);
    const proxy = createServer((client) => {
      const server = connect(pair.port, host);
      for (const [from, to] of [
        [client, server],
        [server, client],
      ] as const)
        from.on('error', () => to.destroy()).pipe(to);
    }).listen(0, host);
    t.teardown(() => proxy.close());
    await once(proxy, 'listening');
    const arrived = once(pair.events, 'socket');
    await pair.answer(await pair.nextRequest(), (proxy.address() as AddressInfo).port);
    t.true(((await arrived)[0] as Socket).destroyed);
  },
);

test.serial('a TCP exit socket with another secret is closed', async (t) => {
  await using pair = await Pair.watch(peers.tcp);
  const arrived = once(pair.events, 'socket');
  await pair.answer({ ...(await pair.nextRequest()), secret: crypto.randomUUID() });
  t.true(((await arrived)[0] as Socket).destroyed);
});

/** Opens a TCP exit socket as a holder does, and returns the connection below TLS, as the network sees it. */
async function openWire(pair: Pair): Promise<{ readonly wire: Socket; readonly secure: Socket }> {
  const { secret } = await pair.nextRequest();
  const wire = connect(pair.port, host).on('error', () => {});
  await once(wire, 'connect');
  // TLS would take over a real socket, after which nothing else could write to it.
  const relay = new Duplex({ read: () => {}, write: (data, _, done) => void wire.write(data, () => done()) });
  wire.on('data', (data) => relay.push(data));
  const secure = connectTls({ ...clientOptions(ofHolder, 'g', 'b'), socket: relay }).on('error', () => {});
  const greeting = `${greetingHeader}: ${tcpGreeting(secret, wire, 'holder')}`;
  secure.write(`GET ${exitSocketPath} HTTP/1.1\r\nconnection: upgrade\r\nupgrade: x\r\n${greeting}\r\n\r\n`);
  await pair.untilOpen();
  return { wire, secure };
}

for (const [cause, sent] of Object.entries({
  'a reset': '',
  'a reset after a part of a TLS record': '\u0017',
  'a reset after the block page of a firewall': 'HTTP/1.1 403 Forbidden\r\n\r\n',
}))
  test.serial(`${cause} reports no exit, and the exit socket is requested again`, async (t) => {
    await using pair = await Pair.watch(peers.tcp);
    const { wire } = await openWire(pair);
    wire.write(sent);
    wire.resetAndDestroy();
    await Promise.race([pair.nextRequest(), once(pair.events, 'exit')]);
    t.deepEqual(pair.exits, []);
    t.not(pair.requests[1]?.secret, pair.requests[0]?.secret);
  });

// Some versions of libuv, though not 1.52, report a reset that arrives together with data in this way.
test.serial('an orderly end after which a write fails reports no exit', async (t) => {
  await using pair = await Pair.watch(peers.tcp);
  const [[watched], { wire }] = await Promise.all([once(pair.events, 'socket'), openWire(pair)]);
  watched.write = (_: string, done: (error: Error) => void) => done(new Error('write EPIPE'));
  wire.end();
  await Promise.race([pair.nextRequest(), once(pair.events, 'exit')]);
  t.deepEqual(pair.exits, []);
});

for (const through of ['wire', 'secure'] as const)
  test.serial(`an orderly end after further data on the ${through} connection reports no exit`, async (t) => {
    await using pair = await Pair.watch(peers.tcp);
    const ends = await openWire(pair);
    ends[through].write('HTTP/1.1 403 Forbidden\r\n\r\n', () => ends.wire.end());
    await Promise.race([pair.nextRequest(), once(pair.events, 'exit')]);
    t.deepEqual(pair.exits, []);
  });

test.serial('a client without a certificate cannot open a TCP exit socket', async (t) => {
  await using pair = await Pair.watch(peers.tcp);
  const secure = connectTls({ host, port: pair.port, rejectUnauthorized: false });
  secure.write(`GET ${exitSocketPath} HTTP/1.1\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n`);
  t.regex(await text(secure), /^HTTP\/1.1 403 .*untrusted/su);
});

test.serial('if both ends allow TCP, it replaces a local socket that fails', async (t) => {
  await using pair = await Pair.watch({ ...peerWithoutSupport, exitSocket: { machine: 'this', tcp: true } });
  const { name, secret } = await pair.nextRequest();
  const broken = connect(localAddress(name ?? '').path).on('error', () => {});
  broken.resume().write(secret);
  await pair.untilOpen();
  broken.write('?');
  await pair.answer(await pair.nextRequest());
  await pair.untilOpen();
  t.deepEqual(pair.watcher.sockets, { a: 'tcp' });
});

test.serial('the holder of a TCP exit socket answers an orderly end with a reset', async (t) => {
  await using pair = await Pair.watch(peers.tcp);
  pair.intercept = (socket) => socket.end();
  const ended = once(pair.events, 'socket').then(([socket]) => endOf(socket as Socket));
  await pair.answer(await pair.nextRequest());
  t.is(await ended, 'ECONNRESET');
});

test.serial('the holder resets a TCP exit socket that a newer one replaces', async (t) => {
  await using pair = await Pair.watch(peers.tcp);
  const request = await pair.nextRequest();
  const arrived = once(pair.events, 'socket');
  await pair.answer(request);
  const ended = endOf((await arrived)[0] as Socket);
  await pair.untilOpen();
  await pair.answer(request);
  t.is(await ended, 'ECONNRESET');
  t.deepEqual(pair.exits, []);
});
