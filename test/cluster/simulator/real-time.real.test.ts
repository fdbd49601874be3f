/** Where a simulated cluster meets real timers and processes. `REPEATED_SEEDS=1000` repeats more seeds. */
import { execFile } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { collectWarnings } from '../warnings.js';
import { digestOf } from './scenario.js';

const seeds = Array.from({ length: Number(process.env['REPEATED_SEEDS'] ?? 12) }, (_, at) => at + 1);

test.serial('each seed repeats in a second process, and differs from the others', async (t) => {
  t.timeout(30 * 60_000);
  const program = fileURLToPath(new URL('./scenario.js', import.meta.url));
  const there = promisify(execFile)(process.execPath, [program, '1', String(seeds.length)]);
  const here: string[] = [];
  // The order differs, so that no run can depend on the runs before it.
  for (const seed of seeds.toReversed()) here.unshift(await digestOf(seed));
  t.deepEqual((await there).stdout.trim().split('\n'), here);
  t.is(new Set(here).size, seeds.length);
});

test.serial(
  'a seed repeats beside other clusters, and whatever the script awaits between its calls',
  async (t) => {
    const alone = await digestOf(1);
    const [beside, , delayed] = await Promise.all([
      digestOf(1),
      digestOf(2),
      digestOf(1, 'plain', () => setTimeout(10 * Math.random())),
    ]);
    t.deepEqual([beside, delayed], [alone, alone]);
  },
);

test.serial('a seed repeats although the state machine waits for real timers', async (t) => {
  t.is(await digestOf(3, 'timer'), await digestOf(3, 'timer'));
});

test('a real AbortSignal.timeout ends a call without a time limit', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', seed: 7, nodes: 3 });
  const limits = { signal: AbortSignal.timeout(20), timeoutMs: Infinity };
  await t.throwsAsync(cluster.waitForLeader({ afterTerm: 1000, ...limits }), {
    any: true,
    name: 'TimeoutError',
  });
});

test.serial(
  'regression: stop() waits in real time for a slow method, and does not call it stuck',
  async (t) => {
    collectWarnings(t);
    const stateMachine = new URL('./machine.js', import.meta.url);
    const cluster = await Cluster.start({ engine: 'simulation', seed: 7, nodes: 1, stateMachine });
    cluster.propose('slow').catch(() => {});
    await cluster.sleep(100);
    await t.notThrowsAsync(cluster.stop());
  },
);

test.serial('virtual time goes on after a real wait for a method that never returns', async (t) => {
  collectWarnings(t);
  const stateMachine = new URL('./machine.js', import.meta.url);
  await using cluster = await Cluster.start({
    engine: 'simulation',
    seed: 7,
    nodes: 1,
    stateMachine,
    stateMachineTimeoutMs: 100,
  });
  cluster.propose('never').catch(() => {});
  t.is((await cluster.waitFor('machineStuck')).method, 'apply');
});
