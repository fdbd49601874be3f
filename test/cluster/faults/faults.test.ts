/** Variants and combinations of faults, in virtual time. `contract/faults.ts` has the plain case of each. */
import test from 'ava';
import { calmCluster } from '../calm.js';
import { commitOf, followersOf, simulated, valuesAt, writesOf } from '../support.js';

const calm = calmCluster(simulated);

for (const direction of ['in', 'out'] as const) {
  test.serial(`isolate: direction '${direction}' cuts only messages in that direction`, async (t) => {
    const { cluster, watch, leader: old } = await calm(t);

    const steppedDown = cluster.waitFor('steppedDown', {
      node: old.id,
      where: (event) => event.from === 'leader',
    });
    const { atMs } = await cluster.isolate(old.id, { direction });
    t.like(watch.all('isolated')[0], { node: old.id, direction, atMs });
    const next = await cluster.waitForLeader({ afterTerm: old.term });
    t.not(next.id, old.id);
    const down = await steppedDown;
    if (direction === 'in') {
      // The followers still received heartbeats, so the leader had to step down by itself.
      t.is(down.reason, 'quorumLost');
      t.true(watch.all('suspected').every(({ atMs: suspectedMs }) => suspectedMs > down.atMs));
    } else {
      while (watch.all('leaderKnown', { node: old.id, leaderId: next.id }).length === 0)
        await cluster.waitFor('leaderKnown');
    }
  });
}

test.serial('partition: a later one replaces an earlier one', async (t) => {
  const { cluster, leader: old } = await calm(t);
  const others = await followersOf(cluster, old.id);
  await cluster.partition([['n1'], ['n2'], ['n3']]);
  await cluster.partition([others, [old.id]]);
  const { id } = await cluster.waitForLeader({ afterTerm: old.term });
  t.not(id, old.id);
});

test.serial(
  'setLink: each committed value appears once despite loss, duplication and reordering',
  async (t) => {
    const { cluster } = await calm(t);
    for (const from of cluster.nodeIds) {
      for (const to of cluster.nodeIds.filter((id) => id !== from)) {
        await cluster.setLink(from, to, {
          loss: 0.1,
          duplication: 0.2,
          reordering: { share: 0.2, withinMs: 10 },
          delay: { type: 'lognormal', medianMs: 2, sigma: 0.5 },
        });
      }
    }
    const values = Array.from({ length: 20 }, (_, number) => number);
    const committed: number[] = [];
    for (const value of values) {
      try {
        await cluster.propose(value);
        committed.push(value);
      } catch (error) {
        t.like(error, { code: 'outcomeUnknown' });
      }
    }
    t.true(committed.length > 0);
    await cluster.heal();
    const { id } = await cluster.settle();
    await cluster.node(id).propose('last');
    const found = (await valuesAt(cluster, id)).filter((value) => typeof value === 'number');
    t.is(new Set(found).size, found.length);
    for (const value of committed) t.true(found.includes(value));
    const { dropped } = (await cluster.status()).router;
    t.true(dropped.lost > 0);
  },
);

test.serial(
  'a string for the options of stallDisk, or a leader for a node id, is refused clearly',
  async (t) => {
    const { cluster, leader } = await calm(t);
    await t.throwsAsync(cluster.stallDisk(leader.id, '500' as never), {
      code: 'invalidOption',
      message:
        "Expected `argument 2` to be a number or an object of options, got '500'. Usage: cluster.stallDisk(id, { forMs })",
    });
    await t.throwsAsync(cluster.isolate(leader as never), {
      code: 'unknownNode',
      message: /expected its id/u,
    });
  },
);

test.serial(
  'slowDisk: a group whose writes all take twice its election timeout replaces its leader',
  async (t) => {
    const { cluster, leader } = await calm(t);
    const { nodes } = await cluster.status();
    for (const { id } of nodes)
      await cluster.slowDisk(id, { type: 'uniform', minMs: 300, maxMs: 400 }, { termsToo: true });
    await cluster.crash(leader.id);
    const next = await cluster.waitForLeader({ afterTerm: leader.term });
    const { term } = await cluster.propose('slow');
    t.true(term >= next.term);
  },
);

test.serial('stallDisk: the disk stays stalled after a restart, and works again once healed', async (t) => {
  const { cluster, watch, leader } = await calm(t);
  const [brief, endless] = await followersOf(cluster, leader.id);
  const { incarnation } = await cluster.node(brief).status();

  await cluster.stallDisk(endless);
  await cluster.heal();
  await cluster.restart(endless);
  const stalled = cluster.waitFor('diskStalled', { node: brief });
  await cluster.stallDisk(brief, { forMs: 1500 });
  const { untilMs } = await stalled;
  await cluster.restart(brief);
  const { index } = await cluster.propose('value');
  for (const node of [brief, endless]) await commitOf(cluster, watch, node, index);
  const written = writesOf(watch, brief).find((write) => write.incarnation === incarnation + 1);
  t.true((written?.atMs ?? 0) >= (untilMs ?? Number.POSITIVE_INFINITY));
});
