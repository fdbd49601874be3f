/** Tests that a node outlasts a failure that passes, whichever step it hits. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { startWith } from '../../../src/cluster/cluster.js';
import { testRequiring } from '../../support/requirements.js';
import { quick, temporaryFolder } from '../support.js';
import { collectWarnings } from '../warnings.js';

const program = fileURLToPath(new URL('../../child-programs/descriptor-burst.js', import.meta.url));

/** With more free descriptors, a start gets further: to the node's thread, the writer's, or the store. */
for (const [step, free, count] of [
  ...[0, 3, 5].map((spare) => ['restart', spare, 1] as const),
  ...[0, 2].map((spare) => ['forming', spare, 0] as const),
]) {
  testRequiring('posix').serial(`a node recovers from a ${step} with ${free} free descriptors`, async (t) => {
    await using folder = await temporaryFolder();
    const command = [process.execPath, program, step, String(free), folder.path];
    const { stdout } = await promisify(execFile)(
      'sh',
      ['-c', 'ulimit -n 256 && exec "$@"', 'sh', ...command],
      {
        timeout: 60_000,
      },
    );
    const outcome = JSON.parse(stdout) as { reason: string | null; count: number; warnings: number };
    t.is(outcome.count, count);
    if (free > 0) return;
    t.regex(outcome.reason ?? '', /EMFILE/u);
    t.true(outcome.warnings > 0);
  });
}

test.serial('a node outlasts an I/O error and a held lock without using up its restarts', async (t) => {
  const warnings = collectWarnings(t);
  const node = new URL('../entries/flaky-disk.js', import.meta.url).href;
  await using cluster = await startWith({ ...quick, nodes: 1, restart: { maxRestarts: 0 } }, { node });
  const restarting = cluster.waitFor('restarting', { where: (event) => event.incarnation === 2 });
  const restarted = cluster.waitFor('restarted');
  await t.throwsAsync(cluster.propose('lost'), { message: /EIO/u });
  await restarting;
  t.regex((await cluster.status()).nodes[0]?.failure?.message ?? '', /a backup holds the lock/u);
  await restarted;
  await cluster.propose('kept');
  t.is((await cluster.status()).nodes[0]?.failure, null);
  t.deepEqual(warnings, [
    'Node n1 has stopped participating: EIO: i/o error, fdatasync',
    'Node n1 exited unexpectedly: a backup holds the lock',
  ]);
});
