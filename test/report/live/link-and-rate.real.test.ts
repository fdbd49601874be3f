/** Tests the log lines of links and the heartbeat rate against a simulated cluster. */
import test from 'ava';
import { Cluster, type ClusterEvent } from '../../../src/index.js';
import { heartbeatsPerSecond } from '../../../src/report/live/browser/scene.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';
import { condensedLog, isLogged } from '../../../src/report/live/condensed-log.js';
import { logEvents } from '../../../src/report/live/log-events.js';
import { followNodes, pollMs } from '../../../src/report/live/node-changes.js';
import { clockOf } from '../../../src/report/live/watch-elections.js';

for (const [what, inject, cuts] of [
  ['an isolation', (cluster: Cluster) => cluster.isolate('n1'), 0],
  ['a partition', (cluster: Cluster) => cluster.partition([['n1']]), 0],
  ['a cut', (cluster: Cluster) => cluster.cut('n1', 'n2'), 1],
  [
    'a policy that cuts',
    (cluster: Cluster) => cluster.setLink('n1', 'n2', { cut: true }, { mode: 'add' }),
    1,
  ],
] as const) {
  test(`regression: healing a delay during ${what} logs no further cut`, async (t) => {
    await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3 });
    const events: ClusterEvent[] = [];
    const lines: string[] = [];
    cluster.subscribe((event) => void events.push(event));
    const stop = logEvents(cluster, (line) => lines.push(line));
    const delay = await cluster.setLink('*', '*', { delay: { type: 'fixed', ms: 5 } });
    await inject(cluster);
    await cluster.heal(delay);
    await cluster.sleep(10);
    stop();
    for (const log of [lines, condensedLog(events.filter(isLogged), []).map(({ text }) => text)]) {
      t.is(log.filter((line) => line.endsWith(': cut')).length, cuts, log.join('\n'));
      t.true(log.some((line) => line.endsWith(': restored')));
    }
  });
}

test('regression: the heartbeat rate does not count the messages of writes', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3, heartbeatMs: 50 });
  await cluster.settle();
  const timeline = new ClusterTimeline();
  const { poll } = followNodes(
    cluster,
    (id) => cluster.node(id).status(),
    clockOf(cluster),
    (ms) => Math.max(0, ms),
    (event) => timeline.add(event),
  );
  for (let write = 0; write < 120; write += 1) {
    if (write % 10 === 0) poll();
    await cluster.propose(write);
    await cluster.sleep(pollMs / 10);
  }
  const rate = heartbeatsPerSecond(timeline, timeline.lastMs) ?? 0;
  t.true(Math.abs(rate - 40) <= 2, `${rate}`);
});
