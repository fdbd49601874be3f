/** What a script learns from a failure, and that its stubs cause none. */
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { Cluster, type ClusterOptions } from '../../../src/index.js';
import { record } from '../../../src/lab.js';
import { replace } from '../../support/replace.js';
import { fakeRealLimits } from '../fake-limits.js';
import { collectWarnings } from '../warnings.js';

export function testErrors(options: ClusterOptions): void {
  test.serial(
    'concurrent calls get their own replies, and call no stubbed source of randomness',
    async (t) => {
      const called: string[] = [];
      for (const [api, name, value] of [
        [Math, 'random', 0.5],
        [crypto, 'randomUUID', 'same'],
        [crypto, 'getRandomValues', [0]],
      ] as const)
        t.teardown(replace(api, { [name]: () => called.push(name) && value }));
      t.teardown(replace(Date, { now: () => 0 }));
      t.teardown(replace(performance, { now: () => 0 }));
      await using cluster = await Cluster.start({ ...options, seed: undefined, store: 'disk' });
      const node = cluster.node((await cluster.settle()).id);
      const [status, log, all] = await Promise.all([
        node.status(),
        node.log(),
        cluster.status(),
        cluster.heal(),
      ]);
      t.deepEqual([status.id, log[0]?.index, all.nodes.length], [node.id, 1, 3]);
      t.deepEqual(called, []);
    },
  );

  test.serial("warnings and logs shorten a user's text and replace its control codes", async (t) => {
    if (options.engine === 'simulation') fakeRealLimits(t);
    const warnings = collectWarnings(t);
    const text = `\u001B[2Jstart${'x'.repeat(100_000)}end`;
    const stateMachine = new URL('../../state-machines/throws-text.js', import.meta.url);
    await using cluster = await Cluster.start({ ...options, nodes: 1, stateMachine, snapshotAfter: 1 });
    const recording = record(cluster);
    await Promise.all([cluster.waitFor('snapshotFailed'), cluster.propose(text)]);
    await setImmediate();
    const refusals = await Promise.all([
      t.throwsAsync(cluster.crash(text)),
      t.throwsAsync(cluster.status({ [text]: 1 })),
      t.throwsAsync(Cluster.start({ [text]: text })),
    ]);
    const quoting = warnings.filter((warning) => warning.includes('xxx'));
    t.is(quoting.length, 1);
    for (const shown of [...quoting, await recording.log(), ...refusals.map(({ message }) => message)]) {
      t.regex(shown, /␛\[2Jstart.*omitted.*end/su);
      t.true(shown.length < 3_000 && !shown.includes('\u001B'));
    }
  });
}
