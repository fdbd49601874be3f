import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from 'electorate';

test('an election fails while its vote replies are lost', async (t) => {
  const cluster = await Cluster.start({ nodes: 3, electionTimeoutMs: 500 });
  t.after(() => cluster.stop());
  const old = await cluster.settle();
  const fault = await cluster.setLink('*', '*', { messages: 'voteReply', loss: 1 });
  const lost = cluster.waitFor('roundLost', { where: ({ phase }) => phase === 'vote' });
  await cluster.crash(old.id);
  const { term } = await lost;
  await cluster.heal(fault);
  assert.ok((await cluster.settle()).term >= term);
});
