/** What `stop()` does with pending calls and with stuck state machines. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import type Scripted from '../../state-machines/scripted.js';
import { fakeRealLimits } from '../fake-limits.js';
import { followersOf, temporaryFolder } from '../support.js';
import { collectWarnings } from '../warnings.js';

const stateMachine = new URL('../../state-machines/scripted.js', import.meta.url);
const deadlocking = new URL('../../state-machines/deadlocking.js', import.meta.url);

export function testTeardown(options: ClusterOptions): void {
  const isSimulated = options.engine === 'simulation';
  const impatient = { ...options, stateMachineTimeoutMs: 100, audit: false };
  const stuck = { code: 'unexpectedFailure', message: /stuck in `apply`[^]*waitFor\('machineStuck'\)/u };

  test.serial('the handler of a pending call runs before stop resolves', async (t) => {
    const cluster = await Cluster.start(options);
    let code: unknown;
    void Promise.all([cluster.sleep(60_000), cluster.sleep(70_000)]).catch((error) => (code = error.code));
    await cluster.stop();
    t.is(code, 'clusterStopped');
  });

  test.serial('regression: stop rejects if one node has just deadlocked', async (t) => {
    collectWarnings(t);
    if (isSimulated) fakeRealLimits(t);
    await using folder = await temporaryFolder();
    const cluster = await Cluster.start({ ...impatient, stateMachine: deadlocking });
    await cluster.settle();
    // On threads, the leader may be the last to apply the command.
    await cluster.propose(folder.path).catch(() => {});
    const error = await t.throwsAsync(cluster.stop(), stuck);
    t.like(error, { details: { type: 'machineStuck' } });
  });

  // In a simulation, these waits would block or outlive the test.
  for (const by of isSimulated ? [] : (['promise', 'loop'] as const))
    for (const end of ['nothing', 'a wait for the event', 'a crash', 'a hang', 'a return'] as const)
      test.serial(`stop after ${end}, with a leader that is stuck on a ${by}`, async (t) => {
        collectWarnings(t);
        await using folder = await temporaryFolder();
        const until = join(folder.path, 'go');
        const cluster = await Cluster.start<Scripted>({ ...impatient, nodes: 1, stateMachine });
        const reported = Promise.withResolvers<void>();
        cluster.subscribe(({ type }) => type === 'machineStuck' && reported.resolve());
        const write = cluster.propose({ wait: { until, by } }).catch(() => {});
        await (end === 'a wait for the event' ? cluster.waitFor('machineStuck') : reported.promise);
        if (end === 'a crash') await cluster.crash('n1');
        if (end === 'a hang') await cluster.hang('n1');
        if (end === 'a return') await writeFile(until, '').then(() => write);
        if (end === 'nothing') await t.throwsAsync(cluster.stop(), stuck);
        else await t.notThrowsAsync(cluster.stop());
      });

  test.serial('stop accepts a slow follower that is catching up', async (t) => {
    if (isSimulated) fakeRealLimits(t);
    const cluster = await Cluster.start<Scripted>({ ...options, stateMachine, audit: false });
    const [follower] = await followersOf(cluster, (await cluster.settle()).id);
    await cluster.hang(follower);
    await Promise.all([1, 2, 3].map(() => cluster.propose(isSimulated ? {} : { busyMs: 400 })));
    await cluster.resume(follower);
    await t.notThrowsAsync(cluster.stop());
  });
}
