/** Replica processes under a real CPU quota. The tests count the batches that cross a port, and measure no time. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ReplicaGroup } from '../../bench/support/replica-group.js';
import { ForkedReplica } from '../../bench/support/replica-process.js';
import { ownCgroup } from '../../src/base/cpu/cgroup.js';
import { Watchdog } from '../../src/cluster/watchdog.js';
import { holdInCgroup, refusalOf } from '../../src/lab/contention/cgroup/hold-in-cgroup.js';
import type { Calls } from '../child-programs/limited-replica.js';
import { temporaryFolder } from '../cluster/support.js';
import { testRequiring } from '../support/requirements.js';

const isPresent = (await refusalOf('cpu', (cgroup) => cgroup.limit(20, 100))) === null;
const test = testRequiring({ trait: 'permission to create a cpu cgroup', isPresent }).serial;
const ids = ['a', 'b', 'c'];
const program = new URL('../child-programs/limited-replica.js', import.meta.url);
const writes = 100;

/** Runs in every thread of a replica. Only the service and the supervisor post batches of proposals. */
const preload = `
  const threads = require('node:worker_threads');
  if (threads.isMainThread) threads.setEnvironmentData('batches', new Int32Array(new SharedArrayBuffer(8)));
  // The supervisor's thread does not inherit preloads.
  if (threads.isMainThread)
    threads.Worker = class extends threads.Worker {
      constructor(file, options) {
        super(file, { ...options, execArgv: ['--require', __filename] });
      }
    };
  require('node:module').syncBuiltinESMExports();
  const { postMessage } = threads.MessagePort.prototype;
  threads.MessagePort.prototype.postMessage = function (message, ...rest) {
    if (message?.type === 'propose') Atomics.add(threads.getEnvironmentData('batches'), threads.isMainThread ? 0 : 1, 1);
    return postMessage.call(this, message, ...rest);
  };`;

/** Starts three replicas without a limit, and moves the leader or a follower into a cgroup. */
async function start(role: 'leader' | 'follower') {
  const folder = await temporaryFolder();
  const watchdog = await Watchdog.start();
  await writeFile(join(folder.path, 'count.cjs'), preload);
  const env = { ...process.env, NODE_OPTIONS: `--require ${JSON.stringify(join(folder.path, 'count.cjs'))}` };
  // No stall may cause an election, whose retries would count as batches.
  const timing = { electionTimeoutMs: 60_000, heartbeatMs: 100, electionJitterMs: 300, voteTimeoutMs: 2_000 };
  const group = await ReplicaGroup.start<Calls>(
    ids,
    (options) => new ForkedReplica(program, [JSON.stringify({ ...options, ...timing })], { env }),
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
  return {
    limited,
    follower: group.process(follower),
    setLimit: (millicores: number) => cgroup.group.limit(millicores / 10, 100),
    /** Uses up the quota of at least one period. A busy machine may grant too little CPU time at the first try. */
    async throttle(): Promise<void> {
      const before = cgroup.group.read()?.throttledPeriods;
      while (cgroup.group.read()?.throttledPeriods === before) await limited.call('burn', 70);
    },
    async [Symbol.asyncDispose]() {
      cgroup.group.lift();
      for (const part of [group, cgroup, watchdog, folder]) await part[Symbol.asyncDispose]();
    },
  };
}

/** Repeats a count until it is as expected, because a replica reads its limit and its throttling only once a second. */
async function countUntil(
  count: () => Promise<number>,
  isExpected: (batches: number) => boolean,
): Promise<number> {
  for (const endMs = performance.now() + 30_000; ;) {
    const batches = await count();
    if (isExpected(batches) || performance.now() > endMs) return batches;
  }
}

const isBatched = (batches: number): boolean => batches > 0 && batches <= writes / 4;

for (const role of ['leader', 'follower'] as const) {
  test(`regression: the service of a ${role} batches its writes only while its limit, which changes in place, is small`, async (t) => {
    await using replicas = await start(role);
    const { limited } = replicas;
    const count = async (isLimited: boolean): Promise<number> => {
      if (isLimited) await replicas.throttle();
      await limited.call('takeBatches');
      t.deepEqual(await limited.call('write', writes, false), []);
      return (await limited.call('takeBatches')).service;
    };
    t.is(await count(false), writes);
    replicas.setLimit(200);
    t.true(isBatched(await countUntil(() => count(true), isBatched)));
    replicas.setLimit(600);
    const countAfterBurst = () => limited.call('burn', 130).then(() => count(false));
    t.is(await countUntil(countAfterBurst, (batches) => batches === writes), writes);
  });

  test(`regression: the graceful shutdown of a throttled ${role} fails none of the writes that it holds`, async (t) => {
    await using replicas = await start(role);
    const { limited } = replicas;
    replicas.setLimit(200);
    const count = async (): Promise<number> => {
      await replicas.throttle();
      await limited.call('takeBatches');
      await limited.call('write', writes, false);
      return (await limited.call('takeBatches')).service;
    };
    t.true(isBatched(await countUntil(count, isBatched)));
    await replicas.throttle();
    t.deepEqual(await limited.call('write', 32, true), []);
  });
}

test('a throttled leader batches the writes of a follower that has no limit', async (t) => {
  await using replicas = await start('leader');
  const { limited, follower } = replicas;
  replicas.setLimit(200);
  const count = async (): Promise<number> => {
    await replicas.throttle();
    await Promise.all([limited, follower].map((each) => each.call('takeBatches')));
    t.deepEqual(await follower.call('write', writes, false), []);
    t.is((await follower.call('takeBatches')).service, writes);
    return (await limited.call('takeBatches')).supervisor;
  };
  t.true(isBatched(await countUntil(count, isBatched)));
});
