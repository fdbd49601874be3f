/** What callers of clusters and replicas see of a state machine's results, errors and faults. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { Cluster, type Replica } from '../../../src/index.js';
import type Scripted from '../../state-machines/scripted.js';
import { eventually, quick, temporaryFolder } from '../../cluster/support.js';
import { freePorts } from '../network/support.js';
import { Group } from '../../replica/group.js';

const stateMachine = new URL('../../state-machines/scripted.js', import.meta.url);

async function checkResults(
  t: ExecutionContext,
  caller: Cluster<Scripted> | Replica<Scripted>,
): Promise<void> {
  const rich = await caller.propose({ returns: 'rich', remove: undefined });
  t.deepEqual(rich.result, { at: new Date(5), by: new Map([['a', 1n]]) });
  const lost = await caller.propose({ add: 'a', returns: 'cycle' });
  t.regex(lost.resultLost ?? '', /cycle/u);
  const keys: string[] = await caller.read(null);
  t.deepEqual(keys, ['a']);
  const { cause } = await t.throwsAsync(caller.propose({ fails: true }), { code: 'commandFailed' });
  t.like(cause, { name: 'RangeError', message: 'too little', code: 'OVERDRAWN', missing: 5 });
  t.regex((cause as Error).stack ?? '', /scripted\.[jt]s:\d/u);
}

for (const placement of ['threads', 'processes'] as const)
  test.serial(`results and errors reach the caller of a cluster of ${placement}`, async (t) => {
    await using cluster = await Cluster.start<Scripted>({ nodes: 1, stateMachine, placement });
    await checkResults(t, cluster);
  });

test.serial(
  'a stuck sole node refuses new calls, and answers the stuck command when it returns',
  async (t) => {
    await using folder = await temporaryFolder();
    const options = { ...quick, nodes: 1, stateMachine, stateMachineTimeoutMs: 1_000 };
    await using cluster = await Cluster.start<Scripted>(options);
    const wait = { until: join(folder.path, 'go'), by: 'promise' } as const;
    const proposed = cluster.propose({ add: 'a', wait });
    const { waitsFor } = await cluster.waitFor('machineStuck', {
      where: (event) => event.method === 'apply',
    });
    t.like(await cluster.node('n1').status(), { waitsFor });
    const refusal = { code: 'mailboxFull', message: /stuck in `apply`/u };
    await t.throwsAsync(cluster.read(null), refusal);
    await t.throwsAsync(cluster.propose({ add: 'b' }), refusal);
    const resumed = cluster.waitFor('machineResumed');
    await writeFile(wait.until, '');
    t.like(await proposed, { result: 1 });
    await resumed;
    t.deepEqual(await cluster.read(null), ['a']);
  },
);

test.serial('a stuck query fails, and costs only its own replica the leadership and `/health`', async (t) => {
  t.timeout(120_000);
  await using group = await Group.create();
  const ports = await freePorts(3);
  const replicas = (await Promise.all(
    ['a', 'b', 'c'].map((id, at) =>
      group.start(id, {
        stateMachine,
        stateMachineTimeoutMs: 2_000,
        electionTimeoutMs: 1_500,
        monitorAt: `127.0.0.1:${ports[at]}`,
      }),
    ),
  )) as unknown as [Replica<Scripted>, ...Replica<Scripted>[]];
  const probe = (path: string): Promise<number[]> =>
    Promise.all(ports.map(async (port) => (await fetch(`http://127.0.0.1:${port}${path}`)).status));
  const leader = await replicas[0].waitForLeader();
  const follower = replicas.find(({ id }) => id !== leader.id) ?? replicas[0];
  await checkResults(t, follower);

  const wait = { until: join(group.path, 'go'), by: 'loop' } as const;
  await t.throwsAsync(follower.read(wait), { code: 'queryFailed', message: /^`query` did not return/u });
  t.like(await follower.propose({ add: 'b' }), { result: 2 });
  t.deepEqual(await follower.read(null), ['a', 'b']);
  t.not((await follower.waitForLeader()).id, leader.id);
  const expected = replicas.map(({ id }) => (id === leader.id ? 503 : 200));
  t.deepEqual(await probe('/health'), expected);
  // `/ready` also fails during an election, which a busy machine can cause at any time.
  await eventually(async () => String(await probe('/ready')) === String(expected));

  await writeFile(wait.until, '');
  await eventually(async () => (await probe('/health')).every((status) => status === 200));
});
