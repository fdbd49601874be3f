/** Tests that a node outlasts a process without free file descriptors, whichever step that hits. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { testRequiring } from '../requirements.js';
import { temporaryFolder } from './support.js';

const program = fileURLToPath(new URL('../children/descriptor-burst.js', import.meta.url));

/** With more free descriptors, a start gets further: to the node's thread, the writer's, or the store. */
for (const [step, free, count] of [
  ...[0, 3, 6, 9].map((spare) => ['restart', spare, 1] as const),
  ...[0, 2, 6].map((spare) => ['forming', spare, 0] as const),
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
    t.log(outcome);
    t.is(outcome.count, count);
    if (free > 0) return;
    t.regex(outcome.reason ?? '', /EMFILE/u);
    t.true(outcome.warnings > 0);
  });
}
