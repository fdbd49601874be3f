/** What a recording says after a leader has appended a membership change that no other voter receives. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { record } from '../../../src/report/live/record.js';

const options = { engine: 'simulation', seed: 1, nodes: 7 } as const;
const followers = ['n2', 'n3', 'n4', 'n5', 'n6', 'n7'];

/** Cuts off n1 during a change. Its successor removes it, at a lower index than that of the discarded change. */
async function discardChange(cluster: Cluster) {
  for (const id of ['l1', 'l2']) await cluster.addNode(id, { learner: true });
  const old = await cluster.settle();
  await cluster.setLink('*', '*', { delay: { type: 'fixed', ms: 2 } });
  for (const id of followers) await cluster.setLink('n1', id, { messages: 'entries', loss: 1 });
  for (let value = 0; value < 10; value += 1)
    await Promise.allSettled([cluster.propose(value, { timeoutMs: 5 })]);
  await Promise.allSettled([cluster.changeMembers({ voters: ['n1', 'l1', 'l2'] }, { timeoutMs: 50 })]);
  await cluster.partition([['n1', 'l1', 'l2']]);
  const next = await cluster.waitForLeader({ afterTerm: old.term });
  await cluster.changeMembers({ voters: followers });
  return next;
}

/** Returns the nodes whose votes were requested in the last election. */
async function askedIn(recording: ReturnType<typeof record>) {
  const election = (await recording.elections()).at(-1);
  return election?.timeline?.rounds.at(-1)?.requests.map(({ to }) => to);
}

test.serial(
  "regression: a discarded change does not keep the successor's changes from the log",
  async (t) => {
    await using cluster = await Cluster.start(options);
    const recording = record(cluster);
    await discardChange(cluster);
    const log = (await recording.log()).replaceAll(/\n {11}/gu, ' ');
    t.deepEqual(log.match(/(?:the voters change|voters:).*/gu)?.slice(-3), [
      'the voters change from n1, n2, n3, n4, n5, n6 and n7 to n1, l1 and l2',
      'the voters change from n1, n2, n3, n4, n5, n6 and n7 to n2, n3, n4, n5, n6 and n7',
      'voters: n2, n3, n4, n5, n6 and n7',
    ]);
  },
);

test.serial('regression: a discarded change takes no voter out of a later election', async (t) => {
  await using cluster = await Cluster.start(options);
  const recording = record(cluster);
  const { id, term } = await discardChange(cluster);
  await cluster.crash(id);
  const winner = await cluster.waitForLeader({ afterTerm: term });
  t.deepEqual(
    await askedIn(recording),
    followers.filter((each) => each !== id && each !== winner.id),
  );
});

test.serial('regression: a recording that begins during a discarded change keeps all voters', async (t) => {
  await using cluster = await Cluster.start(options);
  const old = await cluster.settle();
  await cluster.setLink('*', '*', { delay: { type: 'fixed', ms: 2 } });
  for (const id of followers) await cluster.setLink('n1', id, { messages: 'entries', loss: 1 });
  await Promise.allSettled([cluster.changeMembers({ voters: ['n1', 'n2', 'n3'] }, { timeoutMs: 50 })]);
  const recording = record(cluster);
  await cluster.isolate(old.id);
  const winner = await cluster.waitForLeader({ afterTerm: old.term });
  t.deepEqual(
    await askedIn(recording),
    followers.filter((each) => each !== winner.id),
  );
});
