/**
 * An emptied founder that lists only itself must listen until its former peers dial again. All of them share this thread,
 * so a stall delays the founder's timeout as much as the peers.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { asNodeId } from '../../../src/raft/brands.js';
import type { Configuration } from '../../../src/raft/configuration.js';
import { beforeAllEntries } from '../../../src/replica/joining/bootstrap.js';
import { awaitFounding } from '../../../src/replica/joining/discovery.js';
import { outsider } from '../../../src/replica/joining/founding.js';
import { resolveReplicaOptions } from '../../../src/replica/options.js';
import { eventually } from '../../cluster/support.js';
import { End, freePorts, membersOf } from '../../runtime/network/support.js';

type Ports = Readonly<Record<'a' | 'b' | 'c', number>>;

const host = '127.0.0.1';

async function reservePorts(): Promise<Ports> {
  const [a, b, c] = await freePorts(3);
  return { a, b, c };
}

/** Starts b and c, which are a quorum without a. */
async function startStarvedPeers(t: ExecutionContext, ports: Ports): Promise<End[]> {
  const peers = (['b', 'c'] as const).map(
    (id) => new End(id, ports[id], membersOf(ports), { isStarved: () => true }),
  );
  for (const peer of peers) t.teardown(() => peer.network.close());
  return await Promise.all(peers.map((peer) => peer.open()));
}

/** Starts a with an empty folder, and resolves with the configuration that it boots with. */
async function startEmptiedFounder(port: number): Promise<Configuration> {
  const id = asNodeId('a');
  const members = { a: `${host}:${port}` };
  const options = resolveReplicaOptions({ id, group: 'g', members, dataDir: 'unused' });
  await using founder = new End(id, port, beforeAllEntries(null), { store: 'emptied' });
  await founder.network.listen({ host, port });
  return await awaitFounding(
    { id, group: 'g', store: 'emptied', members: [id], founding: null },
    options,
    new AbortController().signal,
    () => {},
    () => founder.network.wasCalled,
  );
}

test('regression: an emptied founder with starved peers waits to be added', async (t) => {
  const ports = await reservePorts();
  const peers = await startStarvedPeers(t, ports);
  {
    await using former = await new End('a', ports.a, membersOf(ports)).open();
    await eventually(async () =>
      [former, ...peers].every(({ network }) => network.links.every(({ connected }) => connected)),
    );
  }
  t.deepEqual(await startEmptiedFounder(ports.a), outsider);
});

test('regression: an emptied founder whose former process has refused its peers waits to be added', async (t) => {
  const ports = await reservePorts();
  {
    await using former = new End('a', ports.a, membersOf(ports));
    await former.network.listen({ host, port: ports.a });
    const networks = (await startStarvedPeers(t, ports)).map(({ network }) => network);
    await eventually(async () =>
      networks.every((network) =>
        network.links.some(({ problem }) => problem?.includes('not accepting peers')),
      ),
    );
  }
  t.deepEqual(await startEmptiedFounder(ports.a), outsider);
});

test('regression: an emptied founder whose peers still wait for its silent machine waits to be added', async (t) => {
  const ports = await reservePorts();
  const attempts: unknown[] = [];
  const allWait = Promise.withResolvers<void>();
  const silent = createServer((socket) => {
    socket.on('error', () => {});
    t.teardown(() => void socket.destroy());
    // Two peers open two connections each, and their backoff is at its longest after the third attempt.
    if (attempts.push(socket) === 12) allWait.resolve();
  });
  await once(silent.listen(ports.a, host), 'listening');
  await startStarvedPeers(t, ports);
  await allWait.promise;
  silent.close();
  t.deepEqual(await startEmptiedFounder(ports.a), outsider);
});
