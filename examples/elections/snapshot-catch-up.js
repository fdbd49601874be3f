import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from 'electorate';

test('a follower catches up by snapshot', async (t) => {
  const cluster = await Cluster.start({ nodes: 3, snapshotAfter: 10 });
  t.after(() => cluster.stop());
  await cluster.crash('n3');
  for (let value = 0; value < 50; value += 1) await cluster.propose(value);
  const installed = cluster.waitFor('snapshotInstalled', { node: 'n3' });
  await cluster.restart('n3');
  assert.ok((await installed).index >= 10);
  await cluster.settle();
  assert.ok((await cluster.node('n3').status()).appliedIndex >= 50);
});
