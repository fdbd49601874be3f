/** Every runner finds a stuck node. `trouble.long.test.ts` shows that no fault and no load causes one. */
import test from 'ava';
import { clientOf, type Cluster } from '../../../../src/cluster/cluster.js';
import { checkResult, runExperiment } from '../../../../src/lab.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import type { NodeId } from '../../../../src/raft/brands.js';
import { renderText } from '../../../../src/report/render/text.js';
import { reportOf } from '../../../../src/report/report.js';
import { followersOf, poll, temporaryFolder } from '../../../cluster/support.js';
import { freeze } from './freeze.js';
import { lastingFaults } from './lasting-faults.js';
import { runners } from '../log/trouble.js';

const stateMachine = new URL('../../../state-machines/deadlocking.js', import.meta.url).href;
const three = { nodes: 3, electionTimeoutMs: 1000, stateMachineTimeoutMs: 1000 };
const writes = { writes: true, runs: 1, durationMs: 500 };

for (const placement of ['threads', 'processes'] as const) {
  for (const [runner, options] of Object.entries(runners))
    test.serial(`regression: ${runner} on ${placement} fails with a deadlocked follower`, async (t) => {
      await using folder = await temporaryFolder();
      const fault = runner === 'stress' ? {} : { fault: 'isolate' as const, elections: 1 };
      const cluster = { ...three, stateMachine, placement };
      const measured = await runExperiment('bench', [
        { ...options, ...fault, clients: 1, clientCommands: [folder.path], cluster },
      ]);
      const result = parseResult(JSON.stringify(measured), 'the result');
      const { passed, message, findings } = checkResult(result);
      t.true(findings.some(({ type }) => type === 'nodeStuck'));
      t.false(findings.some(({ type }) => type === 'nodeFailed'));
      const cause = /state machine of n\d started no call .* behind/u;
      t.false(passed);
      t.regex(message, cause);
      t.regex(renderText(reportOf(result)).replaceAll(/\s+/gu, ' '), cause);
    });

  test.serial(
    `regression: the crashes of a stress test on ${placement} do not erase a deadlock`,
    async (t) => {
      await using folder = await temporaryFolder();
      const cluster = {
        nodes: 3,
        stateMachineTimeoutMs: 6000,
        stateMachine: `${stateMachine}?all`,
        placement,
      };
      const result = await runExperiment('stress', [
        {
          ...runners.stress,
          durationMs: 4000,
          fault: 'crash',
          clients: 1,
          clientCommands: [folder.path],
          cluster,
        },
      ]);
      const { message } = checkResult(result);
      t.regex(message, /state machine of n\d started no call/u);
      // One deadlock may begin between the check of a leader and its crash. Unchecked crashes erase two or more.
      const stuck = result.cells[0]?.trouble?.filter(({ type }) => type === 'nodeStuck') ?? [];
      t.true(stuck.length >= 2, message);
    },
  );

  for (const [name, inject] of Object.entries(lastingFaults))
    test.serial(
      `regression: ${name} that a script leaves in a run on ${placement} makes no node stuck`,
      async (t) => {
        let injected: Promise<unknown> | undefined;
        const result = await runExperiment(
          'bench',
          [{ ...writes, clients: 1, cluster: { ...three, placement } }],
          {
            // The run can end before a restart does.
            onCluster: (cluster) =>
              void (injected = busyFollower(cluster).then((id) =>
                inject(cluster, id).catch((error: unknown) => t.like(error, { code: 'clusterStopped' })),
              )),
          },
        );
        await injected;
        const { passed, message } = checkResult(result);
        t.true(passed, message);
      },
    );

  test.serial(`regression: a throughput run on ${placement} fails with a frozen follower`, async (t) => {
    let frozen: ReturnType<typeof freezeFollower> | undefined;
    const result = await runExperiment('bench', [{ ...writes, cluster: { ...three, placement } }], {
      onCluster: (cluster) => void (frozen = freezeFollower(cluster)),
    });
    const { id, pid } = (await frozen) ?? t.fail();
    const { passed, message } = checkResult(result);
    t.false(passed);
    t.regex(message, new RegExp(`${id} did not reply .* entries behind`, 'u'));
    if (pid !== null) t.throws(() => process.kill(pid, 0), { code: 'ESRCH' });
  });
}

for (const runner of ['bench', 'stress'] as const)
  test.serial(
    `an abort ends the wait for a stuck node in ${runner}, and the result is incomplete`,
    async (t) => {
      await using folder = await temporaryFolder();
      const fault = runner === 'stress' ? {} : { fault: 'isolate' as const, elections: 1 };
      const cluster = { ...three, stateMachine, stateMachineTimeoutMs: 3_600_000 };
      // An abort before the check has the same outcome, so a slow machine cannot fail this test.
      const result = await runExperiment(
        'bench',
        [{ ...runners[runner], ...fault, clients: 1, clientCommands: [folder.path], cluster }],
        { signal: AbortSignal.timeout(8000) },
      );
      t.like(result, { complete: false, cells: [{ trouble: undefined }] });
    },
  );

/** Freezes a follower once the writes have begun. A process gets SIGSTOP. */
async function freezeFollower(cluster: Cluster): Promise<{ id: string; pid: number | null }> {
  const id = await busyFollower(cluster);
  const pids = new Map(await clientOf(cluster).call((supervisor) => supervisor.processIds([id])));
  await freeze(cluster, id);
  return { id, pid: pids.get(id) ?? null };
}

/** Resolves with a follower once the writes have begun. */
async function busyFollower(cluster: Cluster): Promise<NodeId> {
  const [id] = await followersOf(cluster, (await cluster.waitForLeader()).id);
  // The first write follows the leader's entry and the session. On a busy machine, one client makes few more.
  await poll(cluster, async () => (await cluster.node(id).status()).commitIndex > 2);
  return id;
}
