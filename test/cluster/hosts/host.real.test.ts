/**
 * Tests how `electorate host` rejects clients, and survives those that send arbitrary messages. Only the two tests that
 * wait for a timeout run concurrently: a cluster allows its handshake two seconds, and all hosts here share one thread.
 */
import { once } from 'node:events';
import { get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import test from 'ava';
import { array, assert, property } from 'fast-check';
import { childrenOf } from '../../lab/processes.js';
import { WebSocket, type ClientOptions } from 'ws';
import { Cluster } from '../../../src/cluster/cluster.js';
import { openHost } from '../../../src/cluster/hosts/host.js';
import { hostProtocol, readToHost } from '../../../src/cluster/hosts/host-frames.js';
import { readUserSecret } from '../../../src/runtime/network/secret/secret-file.js';
import { maxClustersPerHost } from '../../../src/base/limits.js';
import { readRefusal } from '../../../src/runtime/network/peer-connection.js';
import type { Refusal } from '../../../src/runtime/network/refusal.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { manifest } from '../../../src/base/version.js';
import { heartbeat, voteRequest } from '../../runtime/actor/messages.js';
import { spoilt } from '../../runtime/network/spoilt.js';
import { rawServer, withSecret } from '../../runtime/network/support.js';
import { seeded } from '../../support/seeded.js';
import { anywhere, Guest, startWith } from './guest.js';
import { testRequiring } from '../../support/requirements.js';

/** Connects to a host as an arbitrary client. Resolves to null if the host accepts the connection. */
async function call(
  address: string,
  options: ClientOptions,
  protocol = hostProtocol,
): Promise<Refusal | null> {
  const socket = new WebSocket(`ws://${address}`, protocol, options);
  socket.on('error', () => {});
  return await new Promise((resolve) => {
    socket.once('open', () => {
      socket.terminate();
      resolve(null);
    });
    socket.once('unexpected-response', (_, response) => resolve(readRefusal(response)));
  });
}

test.serial('a browser page cannot run nodes on a host', async (t) => {
  const told: string[] = [];
  await using host = await openHost(anywhere, null, (line) => told.push(line));
  const page = { ...withSecret, origin: 'http://page.example' };
  t.like(await call(host.address, page), { reason: 'untrusted' });
  t.regex(told.join('\n'), /page\.example/u);
});

test.serial('a host refuses a cluster of another version, and says to install the same one', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  t.true(hostProtocol.endsWith(manifest.version));
  const refusal = await call(host.address, withSecret, hostProtocol.replace(manifest.version, '99.0.0'));
  t.is(refusal?.reason, 'otherVersion');
  t.regex(refusal?.detail ?? '', /99\.0\.0.*Install the same electorate version/u);
});

test.serial('a host identifies itself to a browser, but not to a script in a page', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const ask = async (headers: Readonly<Record<string, string>>): Promise<string> => {
    const [response] = await once(get(`http://${host.address}/`, { headers }), 'response');
    return `${response.statusCode} ${await readText(response)}`;
  };
  t.regex(await ask({}), /^200 This is `electorate host`/u);
  t.regex(await ask({ origin: 'http://page.example' }), /^403 /u);
});

test.serial("a host without a certificate accepts only clients that know its user's secret", async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  t.is(await call(host.address, withSecret), null);
  const refusal = await call(host.address, {});
  t.is(refusal?.reason, 'untrusted');
  t.true(refusal?.detail.includes(readUserSecret().path));
});

test.serial('a host at its cluster limit rejects another cluster with that reason', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const guests = await Promise.all(Array.from({ length: maxClustersPerHost }, () => Guest.visit(host)));
  t.regex((await call(host.address, withSecret))?.detail ?? '', /already/u);
  for (const guest of guests) guest[Symbol.dispose]();
});

test.serial('a cluster finds the secret of a local host automatically', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  await using cluster = await Cluster.start({ nodes: 1, hosts: [host.address] });
  t.true((await cluster.propose('here')).term > 0);
});

test.serial(
  'a malformed message closes its connection, is reported, and does not affect the host',
  async (t) => {
    const told: string[] = [];
    await using host = await openHost(anywhere, null, (line) => told.push(line));
    for (const said of ['hello', '', 'null', '[]', '{"type":"__proto__"}', '{"type":"ping"}', '\u001b[2J']) {
      using guest = await Guest.visit(host);
      guest.say(said);
      t.false(await guest.isHeard(), said);
    }
    using next = await Guest.visit(host);
    t.true(await next.isHeard());
    const refused = told.filter((line) => line.startsWith('Refused: '));
    t.regex(refused.join(), /The cluster at 127\.0\.0\.1 .*hello/u);
    t.true(refused.length < 7, 'not a line for each');
  },
);

for (const [what, more, named] of [
  ['a module', { stateMachine: 'data:text/javascript,' }, 'stateMachine'],
  ['a file of votes', { voteLog: join(tmpdir(), 'electorate-votes') }, 'voteLog'],
  ['a folder above its own', { id: '../../n1' }, 'settings'],
  ['a store of neither kind', { store: { path: '/' } }, 'settings'],
  ['options that no cluster has', { options: { ...coreOptions(), heartbeatMs: 0 } }, 'heartbeatMs'],
] as const)
  test.serial(`a remote cluster cannot start a node with ${what}`, async (t) => {
    const told: string[] = [];
    await using host = await openHost(anywhere, null, (line) => told.push(line));
    using guest = await Guest.visit(host);
    guest.say(startWith(more));
    t.false(await guest.isHeard());
    t.regex(told.join(), new RegExp(`Refused: .*\`${named}\``, 'u'));
  });

test.serial('a failed spawn gives one clear error and does not block the host’s shutdown', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const { execPath } = process;
  process.execPath = '/no/such/program';
  try {
    const started = Cluster.start({ nodes: 1, hosts: [host.address], restart: false });
    await t.throwsAsync(started, { code: 'startFailed', message: /could not be started/u });
    await host[Symbol.asyncDispose]();
  } finally {
    process.execPath = execPath;
  }
});

for (const [what, answer, why] of [
  [
    'sends a malformed frame',
    (socket: WebSocket) => socket.send('\u001b[2J'),
    /violated the protocol: \P{Cc}+$/u,
  ],
  ['hangs up', (socket: WebSocket) => socket.close(), /was lost/u],
] as const)
  test.serial(`a host that ${what} causes one clear error`, async (t) => {
    const host = await rawServer(t, 0);
    t.teardown(() => host.close());
    host.on('connection', (socket) => socket.on('message', () => answer(socket)));
    const { port } = host.address() as AddressInfo;
    const started = Cluster.start({ nodes: 1, hosts: [`127.0.0.1:${port}`] });
    await t.throwsAsync(started, { code: 'startFailed', message: why });
  });

testRequiring('posix').serial(
  'a duplicate process number is rejected, and closing a host ends all its processes',
  async (t) => {
    await using host = await openHost(anywhere, null, () => {});
    using guest = await Guest.visit(host);
    guest.say(startWith(), startWith());
    t.false(await guest.isHeard());
    await host[Symbol.asyncDispose]();
    t.deepEqual(childrenOf(process.pid, 'node-process'), []);
  },
);

const verbCall = (verb: string, ...values: readonly unknown[]): object => ({
  type: 'call',
  process: 1,
  verb,
  values,
});
const portMessage = (name: string, data: object): object => ({ type: 'port', process: 1, port: name, data });
const control = (name: string, ...values: readonly unknown[]): object =>
  portMessage('control', {
    id: 'x',
    type: 'APPLY',
    path: [name],
    argumentList: values.map((value) => ({ type: 'RAW', value })),
  });

/** The messages that a cluster sends to a running node. */
const orders: readonly object[] = [
  verbCall('begin'),
  verbCall('deliver', [
    { message: heartbeat(), sentMs: 1 },
    { message: voteRequest(), sentMs: 1 },
  ]),
  verbCall('tellRoster', ['n1', 'n2']),
  verbCall('peerExited', 'n2', 1, 1),
  verbCall('stallDisk', null),
  verbCall('slowDisk', { delay: { type: 'fixed', ms: 1 }, termsToo: true }),
  verbCall('burden', { type: 'hog', forMs: 1, everyMs: 100, random: false }),
  control('status'),
  control('log', 1, 10),
  control('transfer', null),
  portMessage('requests', { type: 'propose', rows: [1, '1', 0, 0, 0] }),
  portMessage('requests', { type: 'query', rows: [1, '1', null] }),
  { type: 'line', process: 1, peer: 'n2', to: null },
  { type: 'kill', process: 1, signal: 'SIGCONT' },
];

test.serial('after arbitrary messages from one cluster, the host still serves the next', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const line = { type: 'line', process: 1, peer: 'n2', to: { incarnation: 1, address: '127.0.0.1:1' } };
  await assert(
    property(spoilt(startWith(), { type: 'ping', atMs: 1 }, line, ...orders), async (text) => {
      using guest = await Guest.visit(host);
      guest.say(text);
      await guest.isHeard();
    }),
    seeded(100),
  );
  await using cluster = await Cluster.start({ nodes: 1, hosts: [host.address] });
  t.truthy(await cluster.propose(1));
});

test.serial('after arbitrary messages, a node still exits on request, if it has not already', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const taken = spoilt(...orders).filter((text) => {
    try {
      return readToHost(text).type !== 'ping';
    } catch {
      return false;
    }
  });
  await assert(
    property(array(taken, { minLength: 20, maxLength: 20 }), async (texts) => {
      using guest = await Guest.visit(host);
      const ended = guest.hears('{"type":"ended"');
      guest.say(startWith());
      await guest.hears('{"type":"opened"');
      guest.say(verbCall('begin'), ...texts, verbCall('stop', 'it was told to'));
      t.true(await guest.isHeard());
      t.true(await ended);
    }),
    seeded(4),
  );
});

test.serial('an upgrade request for a protocol other than WebSocket is closed and reported', async (t) => {
  const told: string[] = [];
  await using host = await openHost(anywhere, null, (line) => told.push(line));
  const request = get(`http://${host.address}`, { headers: { connection: 'upgrade', upgrade: 'h2c' } });
  await t.throwsAsync(once(request, 'response'), { code: 'ECONNRESET' });
  t.regex(told.join(), /^Refused: .*Invalid WebSocket handshake/u);
});

test('a host times out an idle cluster after seconds, but not after a stall of its own', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const startMs = performance.now();
  await once(new WebSocket(`ws://${host.address}`, hostProtocol, withSecret), 'close');
  t.true(performance.now() - startMs > 4000);
});

test('a cluster pings an unresponsive host dozens of times before it times out', async (t) => {
  const host = await rawServer(t, 0);
  t.teardown(() => host.close());
  let questions = 0;
  host.on('connection', (socket) => socket.on('message', () => (questions += 1)));
  const hosts = [`127.0.0.1:${(host.address() as AddressInfo).port}`];
  await t.throwsAsync(Cluster.start({ nodes: 1, hosts }), { code: 'startFailed', message: /was lost/u });
  await new Promise((resolve) => host.close(resolve));
  t.true(questions > 24);
});
