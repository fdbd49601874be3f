/** Tests a hang and a pause of the same node, which use the same signals. */
import { Cluster } from '../../../src/cluster/cluster.js';
import { Watchdog } from '../../../src/cluster/watchdog.js';
import { followProcesses } from '../../../src/lab/contention/containers/follow-processes.js';
import { NodeContainer } from '../../../src/lab/contention/containers/node-container.js';
import { eventually } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { stateOf } from './process-state.js';

testRequiring('/proc')('regression: the end of a hang does not end the pause of that node', async (t) => {
  await using cluster = await Cluster.start({ nodes: 1, placement: 'processes' });
  await using watchdog = await Watchdog.start();
  const { id } = await cluster.waitForLeader();
  await using container = new NodeContainer(id, watchdog);
  let pid: number | null = null;
  const followed = await followProcesses(cluster, id, ({ pids }) => {
    pid = pids.get(id) ?? null;
    container.setProcess(pid);
  });
  const ended = new AbortController();
  await cluster.hang(id);
  const paused = container.suspend(600_000, ended.signal);
  await cluster.resume(id);
  await t.notThrowsAsync(eventually(async () => stateOf(pid ?? 0) === 'T').finally(() => ended.abort()));
  await paused;
  await followed.end();
  t.is((await cluster.node(id).status()).id, id, 'the node runs after its pause');
});
