/**
 * Runs three nodes on a small disk. The disk is filled, and freed once each node has retried more often than `restart`
 * allows. Prints its observations. Arguments: `cluster` or `replicas`, and a directory on that disk.
 */
import { throws } from 'node:assert/strict';
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, ElectorateError, Replica } from '../../src/index.js';
import { freePorts } from '../runtime/network/support.js';
import { expectFailure } from '../cluster/expect-failure.js';

const [kind, folder = ''] = process.argv.slice(2);
const options = {
  stateMachine: new URL('../../src/machine/map.js', import.meta.url),
  restart: { maxRestarts: 1 },
};

async function startReplicas(): Promise<Replica[]> {
  const members = Object.fromEntries((await freePorts(3)).map((port, at) => [`n${at}`, `127.0.0.1:${port}`]));
  return await Promise.all(
    Object.keys(members).map((id) =>
      Replica.start({ ...options, id, group: 'g', members, dataDir: join(folder, id) }),
    ),
  );
}

const all =
  kind === 'cluster'
    ? [await Cluster.start({ ...options, nodes: 3, dataDir: join(folder, 'data') })]
    : await startReplicas();
const [client] = all;
if (client === undefined) throw new Error('Nothing was started');
await client.propose({ set: 'kept/before', to: 1 });
// Two nodes have committed the value. The third may still be creating its store, and a first start on a full disk
// fails.
for (const each of all) await each.read({ list: 'kept/' } as never);

if (client instanceof Cluster) expectFailure(client, 'storeFailed');
const tried = new Promise<void>((resolve) => {
  let tries = 0;
  for (const each of all)
    each.subscribe(({ type }) => void (type === 'restarting' && (tries += 1) === 9 && resolve()));
});
const ballast = join(folder, 'ballast');
const { blocks, bsize } = statfsSync(folder);
// Write more than fits, because the nodes may use or free disk space meanwhile.
throws(() => writeFileSync(ballast, Buffer.alloc(blocks * bsize)), { code: 'ENOSPC' });
const end = new AbortController();
const refused = client
  .propose({ set: 'long', to: 'x'.repeat(200_000) }, { signal: end.signal })
  .catch((error: unknown) => error);
// Nothing else keeps the process alive while it waits for events.
const alive = setInterval(() => {}, 1000);
await tried;
end.abort();
const refusal = await refused;

const back = new Promise<void>((resolve) => {
  const nodes = new Set<unknown>();
  for (const each of all)
    each.subscribe(
      ({ type, node }) =>
        void (['leaderKnown', 'elected'].includes(type) && nodes.add(node).size === 3 && resolve()),
    );
});
rmSync(ballast);
await back;
await client.propose({ set: 'kept/after', to: 2 });
const kept = await client.read({ list: 'kept/' } as never);
process.stdout.write(
  JSON.stringify({ refusal: refusal instanceof ElectorateError ? refusal.code : refusal, kept }),
);
clearInterval(alive);
await Promise.all(all.map((each) => each.stop()));
