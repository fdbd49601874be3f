import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from 'electorate';

test('n1 and n2 split the vote 2:2', async (t) => {
  const cluster = await Cluster.start({ nodes: 4, electionTimeoutMs: 60_000, rules: { promptStart: false } });
  t.after(() => cluster.stop());
  await cluster.setLink('*', '*', { messages: 'voteRequest', delay: 1000 }); // Both pass the pre-vote first.
  await cluster.setLink('n1', 'n4', { messages: 'voteRequest', delay: 2000 }); // n4 hears n2 before n1.
  await cluster.setLink('n2', 'n3', { messages: 'voteRequest', delay: 2000 }); // n3 hears n1 before n2.
  await cluster.cut('n1', 'n2'); // Otherwise the faster candidate's new term ends the other's pre-vote.
  const [first, second] = await Promise.all([cluster.campaign('n1'), cluster.campaign('n2')]);
  assert.deepEqual([first.outcome, first.granted], ['lost', ['n1', 'n3']]);
  assert.deepEqual([second.outcome, second.granted], ['lost', ['n2', 'n4']]);
});
