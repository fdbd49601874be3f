/**
 * Measures the share of its writes that a group of three replica processes keeps when the leader alone shares a CPU
 * quota of 10 % with a busy process, with `rules.slowLeaderHandover` off and on. It needs permission to create cgroups.
 *
 *     node dist/bench/replicas/slow-leader.js
 *
 * One client writes in each of the two other replicas. The throttled measurement begins 20 T after the quota, so it
 * excludes the wait for the transfer. The share can exceed 100 %, because a client in the new leader saves a round trip.
 */
import { Watchdog } from '../../src/cluster/watchdog.js';
import { refusalOf } from '../../src/lab/contention/cgroup/hold-in-cgroup.js';
import { holdInQuota } from '../../src/lab/contention/cgroup/quota.js';
import { checkTarget, figure, printHeader, size } from '../support/harness.js';
import { ReplicaGroup } from '../support/replica-group.js';
import { ForkedReplica } from '../support/replica-process.js';
import type { Calls } from '../support/slow-leader-service.js';

const ids = ['a', 'b', 'c'];
/** With a shorter timeout, an election replaces the throttled leader even without the rule. */
const electionTimeoutMs = 1_000;
const limit = { percent: 10, periodMs: 100, isAbove: false };
const phaseMs = size(6_000, 100);
const transferWaitMs = size(20 * electionTimeoutMs, 100);
const service = new URL('../support/slow-leader-service.js', import.meta.url);

printHeader(
  `Writes with a leader that shares ${limit.percent} % of a CPU with a busy process, T = ${electionTimeoutMs}`,
);
const refusal = await refusalOf('cpu', (cgroup) => cgroup.limit(limit.percent, limit.periodMs));
if (refusal === null) {
  // The run says nothing about the rule unless the control is slow.
  checkTarget('writes kept without slowLeaderHandover', await measure(false), '≤', 40, '%');
  checkTarget('writes kept with slowLeaderHandover', await measure(true), '≥', 80, '%');
} else console.log(`Skipped: ${refusal}`);

/** Prints the throughput before and under the quota, and returns their ratio in percent. */
async function measure(slowLeaderHandover: boolean): Promise<number> {
  await using watchdog = await Watchdog.start();
  await using group = await ReplicaGroup.start<Calls>(
    ids,
    (options) =>
      new ForkedReplica(service, [
        JSON.stringify({ ...options, electionTimeoutMs, rules: { slowLeaderHandover } }),
      ]),
  );
  const write = async (through: readonly string[], forMs: number): Promise<number> => {
    const rates = await Promise.all(through.map((id) => group.process(id).call('write', forMs)));
    return rates.reduce((sum, rate) => sum + rate);
  };
  await group.firstJob();
  // Code that is not yet optimized would lower the baseline.
  await write(ids, phaseMs);
  const { leader } = group;
  const others = ids.filter((id) => id !== leader);
  const before = await write(others, phaseMs);
  if (group.leader !== leader) throw new Error('The leader changed before it was throttled');

  await using quota = await holdInQuota(limit, { pid: await group.process(leader).call('pid'), watchdog });
  await group.process(leader).call('startNeighbor');
  const leaders = [leader];
  for (const id of ids) group.process(id).onReport(() => leaders.push(id));
  quota.begin(0);
  await write(others, transferWaitMs);
  const after = await write(others, phaseMs);
  const { exerted, evidence } = await quota.end();
  if (!exerted) throw new Error(`The leader was not throttled: ${evidence}`);

  const percent = (100 * after) / before;
  console.log(
    `Rule ${slowLeaderHandover ? 'on' : 'off'}: ${figure(after)} of ${figure(before)} writes/s (${figure(percent)} %). ` +
      `Leader leases: ${leaders.join(', ')}; ${evidence}.`,
  );
  return percent;
}
