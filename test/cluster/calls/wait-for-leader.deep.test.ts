/** Which leaders `waitForLeader` accepts after a node has failed, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';

const options = { engine: 'simulation', seed: 1, nodes: 3 } as const;
const failingToStart = new URL('../../state-machines/failing-to-start.js', import.meta.url);

for (const fault of ['crash', 'hang'] as const)
  test.serial(
    `regression: after a ${fault} of the leader, the status of a lagging node hides no leader`,
    async (t) => {
      await using cluster = await Cluster.start({ ...options, stateMachine: failingToStart, restart: false });
      await cluster.settle();
      const isolation = await cluster.isolate('n3');
      await cluster.changeMembers({ voters: ['n1', 'n4', 'n5'], learners: ['n3'] });
      await cluster.settle();
      // The failure of n5 makes the client ask for the membership, and only n3 replies.
      const faults = await Promise.all(['n1', 'n4'].map((id) => cluster[fault](id)));
      await cluster.crash('n5');
      process.env['FAIL_TO_START'] = 'yes';
      await t.throwsAsync(cluster.restart('n5'));
      delete process.env['FAIL_TO_START'];
      await cluster.sleep(110);
      for (const injected of [...faults, isolation]) await cluster.heal(injected);
      const settled = await cluster.settle();
      await cluster.crash('n3');
      t.deepEqual(await cluster.waitForLeader({ timeoutMs: 10 }), settled);
    },
  );
