import test from 'ava';
import { Cluster } from '../../../../src/cluster/cluster.js';
import { Commands } from '../../../../src/lab/client/commands.js';
import { median } from '../../../../src/lab/result/statistics/statistics.js';
import { injectLeaderFaults } from '../../../../src/lab/run/contended/leader-faults.js';
import { measure } from './measure.js';

/** The timeout is long, so that the delays of a busy machine are small beside it. */
const electionTimeoutMs = 500;
/** These faults cost a new cluster two election timeouts. A leader that has failed twice makes that five or more. */
const limitMs = 3.5 * electionTimeoutMs;

for (const placement of ['threads', 'processes'] as const) {
  for (const fault of ['disk-stall', 'cut-in'] as const) {
    test.serial(`${fault} on ${placement}: earlier trials do not delay the later ones`, async (t) => {
      const cluster = { nodes: 3, placement, electionTimeoutMs, priorities: { n1: 2 } };
      const { won } = await measure({ fault, elections: 5, cluster });
      const lateMs = won.slice(2).map(({ electedMs }) => electedMs);
      t.true(median(lateMs) < limitMs, lateMs.join(' '));
    });
  }
}

test.serial('the earlier faults of a stress test do not delay the later failovers', async (t) => {
  await using cluster = await Cluster.start({ nodes: 3, store: 'memory', electionTimeoutMs });
  const electedAtMs: number[] = [];
  cluster.subscribe((event) => {
    if (event.type === 'elected') electedAtMs.push(event.atMs);
  });
  const { signal } = new AbortController();
  const injected = await injectLeaderFaults(cluster, 'disk-stall', {
    commands: new Commands(),
    forMs: 15_000,
    seed: 1,
    signal,
    interrupted: signal,
  });
  const lateMs = injected
    .slice(3)
    .map(({ atMs }) => (electedAtMs.find((ms) => ms > atMs) ?? Infinity) - atMs);
  t.true(lateMs.filter((ms) => ms >= limitMs).length < lateMs.length / 3, lateMs.join(' '));
});
