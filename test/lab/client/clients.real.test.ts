/** Tests the measuring clients against a state machine that rejects their command. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { Commands } from '../../../src/lab/client/commands.js';
import { Clients } from '../../../src/lab/client/clients.js';

test('regression: a committed write is acknowledged with its term, although its command fails', async (t) => {
  const stateMachine = new URL('../../../src/machine/map.js', import.meta.url);
  await using cluster = await Cluster.start({ nodes: 1, store: 'memory', stateMachine });
  const { id, term } = await cluster.waitForLeader();
  const { index } = await cluster.propose({ set: 'key', to: 1 });
  t.like(await t.throwsAsync(cluster.propose(null)), {
    code: 'commandFailed',
    details: { index: index + 1, term },
  });
  using clients = new Clients(cluster, { count: 1, intervalMs: 20 }, id, new Commands());
  t.like(await clients.first(0, term - 1, AbortSignal.timeout(20_000)), { term });
});
