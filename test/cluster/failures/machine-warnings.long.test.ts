/** Tests what a script without a listener is told of a faulty state machine. */
import { execFileSync } from 'node:child_process';
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { Group } from '../../replica/group.js';
import { testRequiring } from '../../support/requirements.js';
import { eventually, quick } from '../support.js';
import { collectWarnings } from '../warnings.js';

const stateMachine = new URL('../entries/erratic.js', import.meta.url);
const diverged = { code: 'unexpectedFailure', message: /have diverged/u };
const kindsOf = (warnings: readonly string[]): string[] =>
  warnings.flatMap((text) => /diverged|halted/u.exec(text)?.[0] ?? []);

for (const placement of ['threads', 'processes'] as const) {
  const options = { ...quick, store: 'disk', placement, stateMachine } as const;
  const run = async (command: string): Promise<void> => {
    await using cluster = await Cluster.start({ ...options, electionTimeoutMs: 1_000, heartbeatMs: 300 });
    await cluster.settle();
    await cluster.propose(command);
  };

  test.serial(`${placement}: a divergence and its halts cause one warning each`, async (t) => {
    const warnings = collectWarnings(t);
    const cluster = await Cluster.start(options);
    t.teardown(() => cluster.stop().catch(() => {}));
    await cluster.propose('diverge');
    await eventually(async () => kindsOf(warnings).includes('halted'));
    await t.throwsAsync(cluster.stop(), diverged);
    t.deepEqual(kindsOf(warnings), ['diverged', 'halted']);
  });

  test.serial(`${placement}: an unknown command causes one warning`, async (t) => {
    const warnings = collectWarnings(t);
    const cluster = await Cluster.start(options);
    t.teardown(() => cluster.stop().catch(() => {}));
    await t.throwsAsync(cluster.propose('halt'));
    await t.throwsAsync(cluster.stop(), { code: 'unexpectedFailure', message: /has halted/u });
    t.deepEqual(kindsOf(warnings), ['halted']);
  });

  test.serial(
    `${placement}: a script that stops right after its proposal learns of a divergence`,
    async (t) => {
      const warnings = collectWarnings(t);
      await run('agree');
      t.deepEqual(kindsOf(warnings), []);
      // On a busy machine, the comparison can miss its time limit.
      const attempts = async (): Promise<void> => {
        for (let attempt = 0; attempt < 3; attempt += 1) await run('diverge');
      };
      await t.throwsAsync(attempts, diverged);
      t.is(kindsOf(warnings)[0], 'diverged');
    },
  );

  for (const error of [
    { message: 'API quota exceeded' },
    { message: 'ENOSPC: cache is full', code: 'ENOSPC' },
  ]) {
    test.serial(`regression, ${placement}: the store is not blamed for "${error.message}"`, async (t) => {
      collectWarnings(t);
      await using cluster = await Cluster.start({ ...options, nodes: 1, snapshotAfter: 1 });
      let snapshotIndex = 0;
      cluster.subscribe((event) => {
        if (event.type === 'snapshotTaken') snapshotIndex = event.index;
      });
      const { index } = await cluster.propose(error);
      await eventually(async () => (await cluster.propose(error), snapshotIndex >= index));
      const failed = cluster.waitFor('failed');
      await t.throwsAsync(cluster.restart('n1'), { code: 'stateMachineFailed' });
      t.like(await failed, { source: 'stateMachine', code: 'stateMachineFailed', errno: error.code });
      t.regex((await failed).stack ?? '', /^ +at Erratic\.restore/u);
    });
  }
}

test.serial('each replica warns once of a divergence, and each follower of its halt', async (t) => {
  const warnings = collectWarnings(t);
  await using group = await Group.create();
  const [replica] = await Promise.all(['a', 'b', 'c'].map((id) => group.start(id, { stateMachine })));
  await replica?.propose('diverge');
  await eventually(async () => kindsOf(warnings).length >= 5);
  t.deepEqual(kindsOf(warnings).toSorted(), ['diverged', 'diverged', 'diverged', 'halted', 'halted']);
});

testRequiring('posix').serial(
  'regression: a pause of the process before stop() hides no divergence',
  async (t) => {
    collectWarnings(t);
    const cluster = await Cluster.start({
      ...quick,
      stateMachine,
      electionTimeoutMs: 1_000,
      heartbeatMs: 300,
    });
    await cluster.settle();
    // The first replies after the pause then arrive only once `stop` has begun.
    await cluster.setLink('*', '*', { delay: 50 });
    await cluster.propose('diverge');
    execFileSync('sh', ['-c', 'kill -STOP $PPID; sleep 1.5; kill -CONT $PPID']);
    await t.throwsAsync(cluster.stop(), diverged);
  },
);
