/** The rule `slowLeaderHandover` with a real state machine, on threads. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import type Slowed from '../../state-machines/slowed.js';

const timeoutMs = 300;

test('one slow query does not move the leader, but a state machine that is slow only there does', async (t) => {
  await using cluster = await Cluster.start<Slowed>({
    nodes: 3,
    store: 'memory',
    electionTimeoutMs: timeoutMs,
    rules: { slowLeaderHandover: true },
    stateMachine: new URL('../../state-machines/slowed.js', import.meta.url),
  });
  await cluster.settle();
  const transfers: string[] = [];
  cluster.subscribe((event) => {
    if (event.type === 'transferBegun') transfers.push(`${event.node} ${event.reason}`);
  });
  const writeUntilTransfer = async (timeouts: number): Promise<void> => {
    const endMs = cluster.now() + timeouts * timeoutMs;
    while (transfers.length === 0 && cluster.now() < endMs) {
      await cluster.propose(null);
      await cluster.sleep(10);
    }
  };

  // Both the query and the writes after it outlast the 10 T for which a successor must be faster.
  await writeUntilTransfer(2);
  await Promise.all([cluster.read({ queryMs: 12 * timeoutMs, applyMs: 0 }), writeUntilTransfer(26)]);
  t.deepEqual(transfers, []);

  const { id: slow } = await cluster.waitForLeader();
  await cluster.read({ queryMs: 0, applyMs: 100 });
  await writeUntilTransfer(100);
  t.deepEqual(transfers, [`${slow} slow`]);
  await cluster.propose(null);
  t.not((await cluster.waitForLeader()).id, slow);
});
