/** Checks that real threads and results take over a measured timer resolution like that of Windows. */
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';

const moduleUrl = (path: string): string =>
  JSON.stringify(new URL(`../../../../src/${path}`, import.meta.url));

test('one measurement of coarse timers serves the result and every later thread', async (t) => {
  t.timeout(130_000);
  const folder = await mkdtemp(join(tmpdir(), 'electorate-timers-'));
  t.teardown(() => rm(folder, { recursive: true, force: true }));
  const script = join(folder, 'script.mjs');
  // The measuring loop has its own clock, so that the load of this machine cannot change the outcome.
  await writeFile(
    script,
    `import { once } from 'node:events';
    import { isMainThread, parentPort, Worker } from 'node:worker_threads';
    import { nodeEventLoop } from ${moduleUrl('base/time/clock.js')};
    import { learnTimerResolution } from ${moduleUrl('base/time/timer-resolution.js')};
    if (isMainThread) {
      let nowMs = 0;
      await learnTimerResolution({ nowMs: () => nowMs, after: (_, run) => ((nowMs += 15.625), run()) });
      const [inThread] = await once(new Worker(new URL(import.meta.url)), 'message');
      const { runExperiment } = await import(${moduleUrl('lab.js')});
      const cluster = { nodes: 3, store: 'memory', electionTimeoutMs: 500 };
      const { machine, cells } = await runExperiment('bench', [{ elections: 1, cluster }]);
      console.log(JSON.stringify([inThread, machine.timerResolutionMs, cells[0].elections.length > 0]));
    } else {
      // This loop has no timers, so a second measurement would throw.
      parentPort.postMessage([await learnTimerResolution({}), nodeEventLoop.slackMs()]);
    }`,
  );
  const { stdout } = await promisify(execFile)(process.execPath, [script], { timeout: 120_000 });
  t.deepEqual(JSON.parse(stdout), [[15.6, 15.6], 15.6, true]);
});
