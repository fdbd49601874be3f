/** A job that passes its signal to the real axios. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test from 'ava';
import { toolsFolder } from '../apps/tools.js';
import { eventually } from '../cluster/support.js';
import { Group, settledMandate, steady } from './group.js';

test('regression: a job survives 100 transfers, each during an axios request', async (t) => {
  const load = createRequire(join(await toolsFolder('axios'), 'package.json'));
  const axios = load('axios') as { get(url: string, options: object): Promise<unknown> };
  // The server never responds. Each path is the id of the replica that has sent the request.
  const senders: string[] = [];
  const server = createServer(({ url = '' }) => senders.push(url.slice(1))).listen(0, '127.0.0.1');
  t.teardown(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await using group = await Group.create(steady);
  const replicas = await group.startAll();
  await settledMandate(replicas);
  const rejections: unknown[] = [];
  for (const replica of replicas)
    replica
      .lead(({ signal }) => axios.get(`http://127.0.0.1:${port}/${replica.id}`, { signal, proxy: false }))
      .catch((error: unknown) => rejections.push(error));

  await eventually(async () => senders.length > 0);
  for (let transfers = 0; transfers < 100;) {
    const requests = senders.length;
    try {
      await group.running.get(senders.at(-1) ?? '')?.transferLeadership();
      transfers += 1;
    } catch (error) {
      // On a busy machine the old leader may win the election, which does not count as a transfer.
      t.like(error, { code: 'transferFailed' });
    }
    t.deepEqual(rejections, []);
    await eventually(async () => senders.length > requests);
  }
});
