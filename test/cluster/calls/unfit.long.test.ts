/** An unfit node shows outside the simulation too. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { fetchGroupStatus } from '../../../src/replica/health/group-status.js';
import { freePorts } from '../../runtime/network/support.js';
import { Group } from '../../replica/group.js';
import { eventually, quick } from '../support.js';
import { makeLeaderUnfit } from '../unfit-node.js';

for (const placement of ['threads', 'processes'] as const)
  test.serial(`on ${placement}, the status and a timeout name an unfit node`, async (t) => {
    await using cluster = await Cluster.start({ ...quick, store: 'disk', placement });
    const id = await makeLeaderUnfit(cluster);
    t.is((await cluster.node(id).status()).unfit?.cause, 'slowWrite');
    await t.throwsAsync(cluster.sleep(60_000, { timeoutMs: 10 }), { message: /unfit to lead/u });
  });

test.serial(
  'a preferred replica that soon loses its quorum is unfit in its status, metrics and errors',
  async (t) => {
    await using group = await Group.create({ electionTimeoutMs: 600, priorities: { a: 2 } });
    const monitorAt = `127.0.0.1:${(await freePorts(1))[0]}`;
    const [a, b, c] = await Promise.all([
      group.start('a', { monitorAt }),
      group.start('b'),
      group.start('c'),
    ]);
    const leads = (): Promise<void> => eventually(async () => (await a.status()).leader?.id === 'a');
    await leads();
    await a.transferLeadership();
    await leads();
    await Promise.all([b.stop(), c.stop()]);
    await eventually(async () => (await a.status()).node?.unfit !== undefined);

    const metrics = await (await fetch(`http://${monitorAt}/metrics`)).text();
    t.regex(metrics, /^electorate_unfit_left_seconds\{cause="briefLeadership"\} (?!0$)/mu);
    t.regex(metrics, /^electorate_unfit_left_seconds\{cause="noCommit"\} 0$/mu);
    const { members } = await fetchGroupStatus(group.members['a'] ?? '', null);
    t.is(members[0]?.unfit?.cause, 'briefLeadership');
    await t.throwsAsync(a.waitForLeader({ timeoutMs: 10 }), { message: /unfit to lead/u });
    await t.throwsAsync(a.propose({ set: 'x', to: 1 }, { timeoutMs: 10 }), { message: /unfit to lead/u });
  },
);
