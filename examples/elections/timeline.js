import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from 'electorate';
import { record } from 'electorate/lab';

test('the timeline of a failover', async (t) => {
  const cluster = await Cluster.start({ nodes: 3, electionTimeoutMs: 500 });
  t.after(() => cluster.stop());
  const recording = record(cluster);
  await cluster.partition([[(await cluster.settle()).id]]);
  const next = await cluster.settle();
  console.log(await recording.log());
  await recording.save('failover.html');
  assert.ok((await recording.elections()).some(({ winner }) => winner === next.id));
});
