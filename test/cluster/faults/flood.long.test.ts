/** A flood beside a hung node, on every route that messages can take. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { openHost } from '../../../src/cluster/hosts/host.js';
import type { ClusterOptions } from '../../../src/base/options/cluster-options.js';
import { eventually, followersOf } from '../support.js';

const routes: Readonly<Record<string, (host: string) => ClusterOptions>> = {
  'direct channels': () => ({}),
  'the router': () => ({ routing: 'supervisor' }),
  'sockets between processes': () => ({ placement: 'processes' }),
  'the router between processes': () => ({ placement: 'processes', routing: 'supervisor' }),
  'the router and a host': (host) => ({ hosts: [host], routing: 'supervisor' }),
};

for (const [route, optionsOf] of Object.entries(routes)) {
  test.serial(
    `over ${route}, a leader commits beside a flooding and a hung follower, and drops are counted`,
    async (t) => {
      await using host = await openHost({ host: '127.0.0.1', port: 0 }, null, () => {});
      await using cluster = await Cluster.start({
        nodes: 3,
        electionTimeoutMs: 4000,
        electionJitterMs: 500,
        heartbeatMs: 50,
        mailbox: { control: 128, data: 128 },
        ...optionsOf(host.address),
      });
      const leader = await cluster.settle();
      const [flooder, hung] = await followersOf(cluster, leader.id);
      const hasDropped = async (id: string, messages: number): Promise<boolean> => {
        const { droppedControl, droppedData } = (await cluster.node(id).status()).mailbox;
        return Math.min(droppedControl, droppedData) >= messages;
      };
      await cluster.hang(hung);
      await cluster.burden(flooder, { type: 'flood', fill: 10 });
      await eventually(() => hasDropped(leader.id, 10_000));
      // The quorum needs the flooder's responses, which share a link and a type with the flood.
      const { index } = await cluster.propose('value');
      await cluster.resume(hung);
      await eventually(() => hasDropped(hung, 10_000));
      t.like(await cluster.settle(), { id: leader.id, term: leader.term });
      t.true((await cluster.node(hung).status()).commitIndex >= index);
    },
  );
}
