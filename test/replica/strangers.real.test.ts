/** Tests a replica against a process that sends arbitrary frames or introductions. */
import test from 'ava';
import { property, assert, constantFrom, tuple } from 'fast-check';
import { fetchPeerInfo } from '../../src/runtime/network/peer-info.js';
import { listen } from '../../src/runtime/network/listen.js';
import { makeServer } from '../../src/runtime/network/server.js';
import { asNodeId } from '../../src/raft/brands.js';
import { decideFounding, readIntroduction, type Introduction } from '../../src/replica/joining/founding.js';
import type { ReplicaOptions } from '../../src/replica/options.js';
import { Replica } from '../../src/replica/replica.js';
import { heartbeat, voteRequest } from '../runtime/actor/messages.js';
import { eventually, temporaryFolder } from '../cluster/support.js';
import { spoilt, textOf } from '../runtime/network/spoilt.js';
import { Caller, freePorts, helloOf } from '../runtime/network/support.js';
import { seeded } from '../support/seeded.js';
import { addresses, introduce } from './joining/introductions.js';

const configuration = { voters: ['a'], oldVoters: null, learners: [] };
const places = { a: { address: '127.0.0.1:1', store: 's' } };
/** No process listens at this address. */
const joined = {
  ...configuration,
  voters: ['a', 'd'],
  places: { d: { address: '1.2.3.999:1', store: 's' } },
};
const port = (name: string, data: unknown): unknown => ({ type: 'port', port: name, data });
const call = (name: string, ...values: readonly unknown[]): unknown =>
  port('control', {
    id: 'x',
    type: 'APPLY',
    path: [name],
    argumentList: values.map((value) => ({ type: 'RAW', value })),
  });
const propose = (...payload: readonly unknown[]): unknown =>
  port('requests', { type: 'propose', rows: [1, ...payload] });

const frames: readonly unknown[] = [
  call('status'),
  call('changeMembers', { ...configuration, places }, configuration),
  propose('1', 0, 0, 0),
  propose('1', 2, 1, 1),
  propose({ type: 'session', limit: 10_000 }, 0, 0, 0),
  port('requests', { type: 'readIndex', rows: [1, 2] }),
  port('requests', { type: 'query', rows: [1, '1', null] }),
  port('events', null),
  { type: 'deliver', messages: [heartbeat(), voteRequest()].map((message) => ({ message, sentMs: 1 })) },
  { type: 'goodbye', incarnation: 1, term: 1 },
  { type: 'pong', atMs: 1, peerMs: 1 },
];

/**
 * Sends a frame as a peer with a newer configuration. Resolves when the replica disconnects or responds to a later
 * request.
 */
async function say(to: number, path: string, text: string): Promise<void> {
  const knowing = { configured: { term: 2 ** 40, index: 2 ** 40 } };
  using caller = new Caller(to, path, helloOf('b', to, knowing));
  if ((await caller.answer) !== null) throw new Error('It was not let in');
  const { socket } = caller;
  socket.send(textOf(port('events', null)));
  const ponged = new Promise<void>((resolve) =>
    socket.on('message', (data) => {
      if (String(data).startsWith('{"type":"pong"')) resolve();
    }),
  );
  socket.send(text);
  socket.send(textOf({ type: 'ping', atMs: 1 }));
  await Promise.race([ponged, caller.ended]);
}

test.serial('no frame from another process crashes or blocks a replica', async (t) => {
  const [own] = await freePorts(2);
  await using folder = await temporaryFolder();
  const options: ReplicaOptions = {
    id: 'a',
    group: 'g',
    members: { a: `127.0.0.1:${own}` },
    dataDir: folder.path,
    stopOnSigterm: false,
  };
  await using replica = await Replica.start(options);
  await replica.propose(1);
  const known: readonly unknown[] = [
    call('status', 'nested'),
    call('changeMembers', joined, configuration),
    propose('1', 2, 1, 2 ** 48),
    propose({ type: 'configuration', configuration: { ...configuration, voters: ['b'] } }, 0, 0, 0),
  ];
  for (const frame of known) await say(own, '/bulk', textOf(frame));
  await replica.propose(2);
  await assert(
    property(tuple(constantFrom('/bulk', '/control'), spoilt(...frames)), async ([path, text]) => {
      await say(own, path, text);
    }),
    seeded(200),
  );
  await replica.propose(3);
  t.true((await replica.status()).refused > known.length);
  t.is((await replica.status()).node?.incarnation, 1);
  await eventually(async () => (await replica.status()).isLeading);
});

const formed = decideFounding(
  introduce('a'),
  addresses,
  new Map(['b', 'c'].map((id) => [asNodeId(id), introduce(id)])),
);
const founding = 'configuration' in formed ? formed.configuration : null;

/** Builds an introduction with a field that only a later version adds. */
const laterOne = (added: unknown): object =>
  introduce('b', { founding: { ...founding, added } as Introduction['founding'] });

test('any reply from a member leads to a storable decision or to waiting for that member', async (t) => {
  let reply = '';
  const server = makeServer('secret', () => {}).on('request', (_, response) => response.end(reply));
  const address = `127.0.0.1:${await listen(server, { host: '127.0.0.1', port: 0 }, 'listen')}`;
  const id = asNodeId('b');
  await assert(
    property(spoilt(laterOne(1)), async (text) => {
      reply = text;
      const introduced = await fetchPeerInfo({ id, group: 'g', address }, null)
        .then((value) => readIntroduction(value, id, 'g'))
        .catch((error: Error) => error.message);
      const result = decideFounding(introduce('a'), addresses, new Map([[id, introduced]]));
      t.deepEqual(JSON.parse(JSON.stringify(result)), result);
    }),
    { ...seeded(300), examples: [[textOf(laterOne(1))], [textOf(laterOne('nested'))]] },
  );
  await new Promise((resolve) => server.close(resolve));
});
