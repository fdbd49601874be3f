/** Replica processes under a real CPU quota. The tests measure no time. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ReplicaGroup } from '../../bench/support/replica-group.js';
import { ForkedReplica } from '../../bench/support/replica-process.js';
import { ownCgroup } from '../../src/base/cpu/cgroup.js';
import { Watchdog } from '../../src/cluster/watchdog.js';
import { holdInCgroup, refusalOf } from '../../src/lab/contention/cgroup/hold-in-cgroup.js';
import type { Calls } from '../child-programs/limited-replica.js';
import { testRequiring } from '../support/requirements.js';

const isPresent = (await refusalOf('cpu', (cgroup) => cgroup.limit(20, 100))) === null;
const test = testRequiring({ trait: 'permission to create a cpu cgroup', isPresent }).serial;
const ids = ['a', 'b', 'c'];
const program = new URL('../child-programs/limited-replica.js', import.meta.url);

/** Starts three replicas without a limit, and then limits the leader or a follower to a fifth of a core. */
async function start(role: 'leader' | 'follower') {
  const watchdog = await Watchdog.start();
  // No stall may cause an election, which could fail a write.
  const timing = { electionTimeoutMs: 60_000, heartbeatMs: 100, electionJitterMs: 300, voteTimeoutMs: 2_000 };
  const group = await ReplicaGroup.start<Calls>(
    ids,
    (options) => new ForkedReplica(program, [JSON.stringify({ ...options, ...timing })]),
  );
  await group.firstJob();
  // The first write of each replica opens its session.
  await Promise.all(ids.map((id) => group.process(id).call('write', 1, false)));
  const follower = ids.find((id) => id !== group.leader) ?? '';
  const limited = group.process(role === 'leader' ? group.leader : follower);
  const cgroup = await holdInCgroup(
    { pid: await limited.call('pid'), watchdog },
    { controller: 'cpu', isAbove: false },
  );
  // Like the request of a pod, this weight lets the process reach its limit on a busy machine.
  const weight = ownCgroup('cpu')?.version === 2 ? 'cpu.weight' : 'cpu.shares';
  await writeFile(join(cgroup.group.folder, weight), '10000');
  cgroup.group.limit(20, 100);
  const throttled = (): number => cgroup.group.read()?.throttledPeriods ?? 0;
  return {
    limited,
    /** Uses up the quota of several periods, so that the replica's timers are late and it counts as starved. */
    async starve(): Promise<void> {
      for (const before = throttled(); throttled() < before + 10;) await limited.call('burn', 70);
    },
    async [Symbol.asyncDispose]() {
      cgroup.group.lift();
      for (const part of [group, cgroup, watchdog]) await part[Symbol.asyncDispose]();
    },
  };
}

for (const role of ['leader', 'follower'] as const)
  test(`regression: a starved ${role} commits its writes, and its graceful shutdown fails none of those in progress`, async (t) => {
    await using replicas = await start(role);
    await replicas.starve();
    t.deepEqual(await replicas.limited.call('write', 100, false), []);
    await replicas.starve();
    t.deepEqual(await replicas.limited.call('write', 32, true), []);
  });
