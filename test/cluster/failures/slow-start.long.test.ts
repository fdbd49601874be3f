/** Tests that the time limit of a node's start follows `stateMachineTimeoutMs`. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import type Mortal from '../entries/mortal.js';

const stateMachine = new URL('../entries/slow-restore.js', import.meta.url);

for (const placement of ['threads', 'processes'] as const) {
  test(`${placement}: a \`restore\` of more than 30 s succeeds within \`stateMachineTimeoutMs\``, async (t) => {
    const options = { nodes: 1, placement, stateMachine, snapshotAfter: 3, stateMachineTimeoutMs: 60_000 };
    await using cluster = await Cluster.start<Mortal>(options);
    const taken = cluster.waitFor('snapshotTaken');
    await cluster.propose({});
    await taken;
    await cluster.restart('n1');
    t.is(await cluster.read(null), 1);
  });
}
