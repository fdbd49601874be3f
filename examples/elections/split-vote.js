import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from 'electorate';

test('n1 and n2 split the vote 2:2', async (t) => {
  const cluster = await Cluster.start({ nodes: 4, electionTimeoutMs: 60_000, rules: { promptStart: false } });
  t.after(() => cluster.stop());
  // Both pass the pre-vote before a vote request arrives. Then n3 hears n1 first, and n4 hears n2 first.
  await cluster.setLink('*', '*', { messages: 'voteRequest', delay: 500 });
  await cluster.setLink('n1', 'n4', { messages: 'voteRequest', delay: 1000 });
  await cluster.setLink('n2', 'n3', { messages: 'voteRequest', delay: 1000 });
  const [first, second] = await Promise.all([cluster.campaign('n1'), cluster.campaign('n2')]);
  assert.deepEqual([first.outcome, first.granted], ['lost', ['n1', 'n3']]);
  assert.deepEqual([second.outcome, second.granted], ['lost', ['n2', 'n4']]);
});
