/** Tests nodes that run as processes: faults work as they do on threads, and nothing leaks. */
import test from 'ava';
import { childrenOf } from '../lab/processes.js';
import { Cluster } from '../../src/cluster/cluster.js';
import { valuesAt } from './support.js';
import { testRequiring } from '../support/requirements.js';

testRequiring('posix').serial(
  'a killed leader process is replaced and restarts with its store, and no process leaks',
  async (t) => {
    await using cluster = await Cluster.start({ nodes: 3, placement: 'processes', electionTimeoutMs: 500 });
    const leader = await cluster.settle();
    await cluster.propose({ before: 1 });
    const exited = cluster.waitFor('exited', { node: leader.id });
    await cluster.crash(leader.id);
    const next = await cluster.waitForLeader({ afterTerm: leader.term });
    t.not(next.id, leader.id);
    t.like(await exited, { planned: true, noticed: false });
    await cluster.propose({ after: 1 });
    await cluster.restart(leader.id);
    const second = await cluster.settle();
    t.deepEqual(await valuesAt(cluster, leader.id), [{ before: 1 }, { after: 1 }]);

    // Messages on a cut link are routed through the supervisor.
    await cluster.isolate(second.id);
    const third = await cluster.waitForLeader({ afterTerm: second.term });
    await cluster.heal();
    await cluster.hang(third.id);
    const fourth = await cluster.waitForLeader({ afterTerm: third.term });
    await cluster.resume(third.id);
    t.true(fourth.term > third.term);
    t.true((await cluster.status()).router.direct > 0);
    await cluster.stop();
    t.deepEqual(childrenOf(process.pid, 'node-process'), []);
  },
);

test('the memory store is rejected for processes, because a crash would lose its votes', async (t) => {
  const refused = Cluster.start({ placement: 'processes', store: 'memory' });
  await t.throwsAsync(refused, { code: 'invalidOption', message: /`store`/u });
});
