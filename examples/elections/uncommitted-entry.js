import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from 'electorate';

test('a partitioned leader rejoins and loses its uncommitted entry', async (t) => {
  const cluster = await Cluster.start({ nodes: 3, electionTimeoutMs: 1000 });
  t.after(() => cluster.stop());
  const old = cluster.node((await cluster.settle()).id);
  const fault = await cluster.partition([[old.id]]);
  await assert.rejects(old.propose('lost'), { code: 'outcomeUnknown' }); // Appended, but never committed.
  await cluster.settle();
  await cluster.heal(fault);
  await cluster.settle();
  assert.ok((await old.log()).every(({ type }) => type !== 'command'));
});
