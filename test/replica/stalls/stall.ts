/** Tests a wait of `waits.ts` in a process that is stopped for longer than the wait's timeout. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { testRequiring } from '../../support/requirements.js';
import { waits } from './waits.js';

/** Declares a test for each selected wait. */
export function testStalls(isSelected: (name: string) => boolean): void {
  for (const [name, { timeoutMs, conclusion }] of Object.entries(waits)) {
    if (!isSelected(name)) continue;
    testRequiring('posix')(
      `regression: a stall does not count while a process waits for ${name}`,
      async (t) => {
        t.timeout(60_000 + 4 * timeoutMs);
        const folder = mkdtempSync(join(tmpdir(), 'electorate-stall-'));
        const program = new URL('../../child-programs/stalled-wait.js', import.meta.url);
        const child = fork(program, [name, folder], { execArgv: ['--no-warnings'] });
        const exited = once(child, 'exit');
        t.teardown(async () => {
          child.kill('SIGKILL');
          await exited;
          rmSync(folder, { recursive: true });
        });
        await once(child, 'message');
        // The signal is repeated, because a slow child may stop only after the first one.
        const timer = setInterval(() => child.kill('SIGCONT'), timeoutMs + 200);
        t.teardown(() => clearInterval(timer));
        const [{ outcome, ranMs }] = await once(child, 'message');
        t.regex(outcome, conclusion);
        t.true(ranMs > timeoutMs / 2, `the wait ended ${ranMs} ms after the stall`);
      },
    );
  }
}
