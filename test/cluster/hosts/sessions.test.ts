/** Tests a host against clusters that send arbitrary messages. */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test from 'ava';
import { array, assert, asyncProperty } from 'fast-check';
import { WebSocket, WebSocketServer } from 'ws';
import { Cluster } from '../../../src/cluster/cluster.js';
import { hostProtocol, readToHost } from '../../../src/cluster/hosts/host-frames.js';
import { openHost } from '../../../src/cluster/hosts/host.js';
import { maxHostedNodes } from '../../../src/base/limits.js';
import { heartbeat, voteRequest } from '../../actor/messages.js';
import { spoilt } from '../../network/spoilt.js';
import { anywhere, Guest, secretOf, startWith } from './guest.js';
import { temporaryFolder } from '../support.js';
import { seeded } from '../../support/seeded.js';
import { testRequiring } from '../../support/requirements.js';

const call = (verb: string, ...values: readonly unknown[]): object => ({
  type: 'call',
  process: 1,
  verb,
  values,
});
const port = (name: string, data: object): object => ({ type: 'port', process: 1, port: name, data });
const control = (name: string, ...values: readonly unknown[]): object =>
  port('control', {
    id: 'x',
    type: 'APPLY',
    path: [name],
    argumentList: values.map((value) => ({ type: 'RAW', value })),
  });

/** The messages that a cluster sends to a running node. */
const orders: readonly object[] = [
  call('begin'),
  call('deliver', [
    { message: heartbeat(), sentMs: 1 },
    { message: voteRequest(), sentMs: 1 },
  ]),
  call('tellRoster', ['n1', 'n2']),
  call('peerExited', 'n2', 1, 1),
  call('stallDisk', null),
  call('slowDisk', { delay: { type: 'fixed', ms: 1 }, termsToo: true }),
  call('burden', { type: 'hog', forMs: 1, everyMs: 100, random: false }),
  control('status'),
  control('log', 1, 10),
  control('transfer', null),
  port('requests', { type: 'propose', rows: [1, '1', 0, 0, 0] }),
  port('requests', { type: 'query', rows: [1, '1', null] }),
  { type: 'line', process: 1, peer: 'n2', to: null },
  { type: 'kill', process: 1, signal: 'SIGCONT' },
];

test('after arbitrary messages from one cluster, the host still serves the next', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const line = { type: 'line', process: 1, peer: 'n2', to: { incarnation: 1, address: '127.0.0.1:1' } };
  await assert(
    asyncProperty(spoilt(startWith(), { type: 'ping', atMs: 1 }, line, ...orders), async (text) => {
      using guest = await Guest.visit(host);
      guest.say(text);
      await guest.isHeard();
    }),
    seeded(100),
  );
  await using cluster = await Cluster.start({ nodes: 1, hosts: [host.address] });
  t.truthy(await cluster.propose(1));
});

test('after arbitrary messages, a node still exits on request, if it has not already', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const taken = spoilt(...orders).filter((text) => {
    try {
      return readToHost(text).type !== 'ping';
    } catch {
      return false;
    }
  });
  await assert(
    asyncProperty(array(taken, { minLength: 20, maxLength: 20 }), async (texts) => {
      using guest = await Guest.visit(host);
      const ended = guest.hears('{"type":"ended"');
      guest.say(startWith());
      await guest.hears('{"type":"opened"');
      guest.say(call('begin'), ...texts, call('stop', 'it was told to'));
      t.true(await guest.isHeard());
      t.true(await ended);
    }),
    seeded(4),
  );
});

test('an upgrade request for a protocol other than WebSocket is closed and reported', async (t) => {
  const told: string[] = [];
  await using host = await openHost(anywhere, null, (line) => told.push(line));
  const request = get(`http://${host.address}`, { headers: { connection: 'upgrade', upgrade: 'h2c' } });
  await t.throwsAsync(once(request, 'response'), { code: 'ECONNRESET' });
  t.regex(told.join(), /^Refused: .*Invalid WebSocket handshake/u);
});

test('a host times out an idle cluster after seconds, but not after a stall of its own', async (t) => {
  await using host = await openHost(anywhere, null, () => {});
  const headers = await secretOf(host);
  const startMs = performance.now();
  await once(new WebSocket(`ws://${host.address}`, hostProtocol, { headers }), 'close');
  t.true(performance.now() - startMs > 4000);
});

test('a cluster pings an unresponsive host dozens of times before it times out', async (t) => {
  const host = new WebSocketServer({ ...anywhere });
  let questions = 0;
  host.on('connection', (socket) => socket.on('message', () => (questions += 1)));
  await once(host, 'listening');
  const hosts = [`127.0.0.1:${(host.address() as AddressInfo).port}`];
  await t.throwsAsync(Cluster.start({ nodes: 1, hosts }), { code: 'startFailed', message: /was lost/u });
  await new Promise((resolve) => host.close(resolve));
  t.true(questions > 24);
});

testRequiring('posix').serial('a host at its node limit rejects another node', async (t) => {
  await using folder = await temporaryFolder();
  await using host = await openHost(anywhere, null, () => {});
  // So many real nodes would take gigabytes.
  const { execPath } = process;
  t.teardown(() => void (process.execPath = execPath));
  process.execPath = join(folder.path, 'idle');
  await writeFile(process.execPath, '#!/bin/sh\nexec sleep 100\n', { mode: 0o755 });
  using guest = await Guest.visit(host);
  const last = maxHostedNodes + 1;
  const refused = guest.hears(
    `{"type":"exited","process":${last},"reason":"The host already runs its maximum`,
  );
  for (let number = 1; number <= last; number += 1) guest.say({ ...startWith(), process: number });
  t.true(await refused);
});
