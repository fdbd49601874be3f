/** Proposals to nodes whose stores fail. The failing store is an entry point, which needs a real thread. */
import test from 'ava';
import { ElectorateError } from '../../src/base/errors.js';
import { startWith } from '../../src/cluster/cluster.js';
import { quick } from './support.js';

const node = new URL('entries/poisoned.js', import.meta.url).href;

test.serial(
  'a proposal queued behind the leader’s failed write goes to the next leader, and the status names the failed disk',
  async (t) => {
    await using cluster = await startWith(quick, { node });
    const leader = await cluster.settle();
    const fatal = t.throwsAsync(cluster.node(leader.id).propose({ poison: leader.id }));
    // This proposal may have been in the same write batch.
    const behind = t.throwsAsync(cluster.node(leader.id).propose('behind'), { instanceOf: ElectorateError });
    const { term } = await cluster.propose('next');
    t.true(term > leader.term);
    await Promise.all([fatal, behind]);

    const failureOf = async (): Promise<unknown> =>
      (await cluster.status()).nodes.find(({ id }) => id === leader.id)?.failure;
    t.like(await failureOf(), { code: 'storeFailed' });
    await cluster.restart(leader.id);
    t.is(await failureOf(), null);
  },
);

test.serial(
  'when no node can write, waiting for a leader fails with that reason until a node is restarted',
  async (t) => {
    await using cluster = await startWith(quick, { node });
    await t.throwsAsync(cluster.propose({ poison: 'all' }), {
      message: /too few nodes can write.*Poisoned/u,
    });
    const told = { code: 'storeFailed', message: /too few nodes can write.*Poisoned/u };
    await t.throwsAsync(cluster.waitForLeader(), told);
    await t.throwsAsync(cluster.propose('next'), told);
    await Promise.all(cluster.nodeIds.map((id) => cluster.restart(id)));
    t.truthy(await cluster.waitForLeader());
  },
);

test.serial(
  'a proposal fails with the reason when the nodes that can still write are no quorum',
  async (t) => {
    await using cluster = await startWith({ ...quick, nodes: 2 }, { node });
    await t.throwsAsync(cluster.propose({ poison: 'n2' }), { message: /too few nodes can write.*Poisoned/u });
  },
);
