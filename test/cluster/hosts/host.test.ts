/** Tests how `electorate host` rejects clients. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'ava';
import { childrenOf } from '../../lab/processes.js';
import { WebSocket, WebSocketServer } from 'ws';
import { Cluster } from '../../../src/cluster/cluster.js';
import { secretHeader } from '../../../src/cluster/hosts/host-secret.js';
import { openHost } from '../../../src/cluster/hosts/host.js';
import { hostProtocol } from '../../../src/cluster/hosts/host-frames.js';
import { findProcessFolders } from '../../../src/supervision/data-dir/process-folder.js';
import { maxClustersPerHost } from '../../../src/base/limits.js';
import { readRefusal } from '../../../src/network/peer-connection.js';
import type { Refusal } from '../../../src/network/refusal.js';
import { coreOptions } from '../../../src/options/core-options.js';
import { anywhere, Guest, secretOf, startWith } from './guest.js';
import { testRequiring } from '../../support/requirements.js';

/** Connects to a host as an arbitrary client. Resolves to null if the host accepts the connection. */
async function call(address: string, headers: Readonly<Record<string, string>>): Promise<Refusal | null> {
  const socket = new WebSocket(`ws://${address}`, hostProtocol, { headers });
  socket.on('error', () => {});
  return await new Promise((resolve) => {
    socket.once('open', () => {
      socket.terminate();
      resolve(null);
    });
    socket.once('unexpected-response', (_, response) => resolve(readRefusal(response)));
  });
}

test('a browser page cannot run nodes on a host', async (t) => {
  const told: string[] = [];
  await using host = await openHost(anywhere, null, (line) => told.push(line));
  const page = { ...(await secretOf(host)), origin: 'http://page.example' };
  t.like(await call(host.address, page), { reason: 'untrusted' });
  t.regex(told.join('\n'), /page\.example/u);
});

test('a host identifies itself to a browser, but not to a script in a page', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const ask = async (headers: Readonly<Record<string, string>>): Promise<string> => {
    const [response] = await once(get(`http://${host.address}/`, { headers }), 'response');
    return `${response.statusCode} ${await text(response)}`;
  };
  t.regex(await ask({}), /^200 This is `electorate host`/u);
  t.regex(await ask({ origin: 'http://page.example' }), /^403 /u);
});

test('a host without a certificate accepts clients with its secret, and suggests a fix to the others', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  await using other = await openHost(anywhere, null, () => {});
  t.is(await call(host.address, await secretOf(host)), null);
  for (const headers of [{}, { [secretHeader]: '' }, await secretOf(other)]) {
    const refusal = await call(host.address, headers);
    t.is(refusal?.reason, 'untrusted');
    t.regex(refusal?.detail ?? '', /TMPDIR.*`certificate`/u);
  }
});

test('the secret of a host is readable only by its user, and is removed when the host closes', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const port = host.address.split(':').at(-1) ?? '';
  const folders = await findProcessFolders('host');
  const files = folders.map((folder) => join(folder, port)).filter((file) => existsSync(file));
  t.is(files.length, 1);
  const [file = ''] = files;
  t.is((await stat(file)).mode & 0o777, 0o600);
  t.is((await stat(dirname(file))).mode & 0o777, 0o700);
  await host[Symbol.asyncDispose]();
  t.false(existsSync(dirname(file)));
});

test('a host at its cluster limit rejects another cluster with that reason', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const guests = await Promise.all(Array.from({ length: maxClustersPerHost }, () => Guest.visit(host)));
  t.regex((await call(host.address, await secretOf(host)))?.detail ?? '', /already/u);
  for (const guest of guests) guest[Symbol.dispose]();
});

test('a cluster finds the secret of a local host automatically', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  await using cluster = await Cluster.start({ nodes: 1, hosts: [host.address] });
  t.true((await cluster.propose('here')).term > 0);
});

test('a malformed message closes its connection, is reported, and does not affect the host', async (t) => {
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
});

for (const [what, more, named] of [
  ['a module', { stateMachine: 'data:text/javascript,' }, 'stateMachine'],
  ['a file of votes', { voteLog: join(tmpdir(), 'electorate-votes') }, 'voteLog'],
  ['a folder above its own', { id: '../../n1' }, 'settings'],
  ['a store of neither kind', { store: { path: '/' } }, 'settings'],
  ['options that no cluster has', { options: { ...coreOptions(), heartbeatMs: 0 } }, 'heartbeatMs'],
] as const)
  test(`a remote cluster cannot start a node with ${what}`, async (t) => {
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
  test(`a host that ${what} causes one clear error`, async (t) => {
    const host = new WebSocketServer({ ...anywhere });
    host.on('connection', (socket) => socket.on('message', () => answer(socket)));
    await once(host, 'listening');
    const { port } = host.address() as AddressInfo;
    const started = Cluster.start({ nodes: 1, hosts: [`127.0.0.1:${port}`] });
    await t.throwsAsync(started, { code: 'startFailed', message: why });
    host.close();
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
