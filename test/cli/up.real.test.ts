/** Tests the lines that `up` prints without a terminal. */
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { printEvents } from '../../src/cli/up.js';
import { Cluster, startWith } from '../../src/cluster/cluster.js';
import { logEvents } from '../../src/report/live/log-events.js';
import { explode } from '../cluster/entries/bomb.js';
import { quick } from '../cluster/support.js';
import { fakeCluster } from '../report/live/fake-cluster.js';

const supervisor = new URL('../cluster/entries/supervisor.js', import.meta.url).href;

test.serial('up exits with the reason when the supervisor dies', async (t) => {
  await using cluster = await startWith(quick, { supervisor });
  const stdout = new PassThrough();
  const printed = text(stdout);
  const printing = printEvents(cluster, new AbortController().signal, stdout);
  // The election may already have finished.
  await cluster.waitForLeader();
  explode('supervisor');
  await t.throwsAsync(printing, { code: 'clusterFailed', message: /boom/u });
  stdout.end();
  t.regex(await printed, /the cluster has failed: .*boom/u);
});

test.serial('a leader elected before up subscribed is still printed', async (t) => {
  await using cluster = await Cluster.start(quick);
  const { id, term } = await cluster.waitForLeader();
  const line = await new Promise<string>((resolve) => {
    t.teardown(logEvents(cluster, resolve));
  });
  t.true(line.endsWith(`${id} is elected in term ${term}`), line);
});

for (const exitNotice of [false, true])
  test.serial(
    `after an election, up prints its latency, its cause, and whether an exit notice was sent: ${exitNotice}`,
    async (t) => {
      await using cluster = await Cluster.start({ ...quick, rules: { exitNotice } });
      const stdout = new PassThrough();
      const ended = new AbortController();
      const lines: string[] = [];
      const printing = printEvents(cluster, ended.signal, stdout);
      stdout.on('data', (chunk: Buffer) => {
        lines.push(chunk.toString());
        if (chunk.toString().includes('Election latency')) ended.abort(new Error('seen enough'));
      });
      const { id } = await cluster.waitForLeader();
      await cluster.crash(id);
      await t.throwsAsync(printing, { message: 'seen enough' });
      t.regex(
        lines.find((line) => line.includes('Election latency')) ?? '',
        new RegExp(
          exitNotice
            ? `Election latency [\\d.]+ ms: .* was elected .* The followers were notified that ${id}'s thread had exited`
            : `Election latency [\\d.]+ ms: n\\d was elected .* The followers were not notified that ${id}'s thread had`,
          'u',
        ),
      );
    },
  );

/** Prints the events that `emit` is given, as `up` does without a terminal. */
function piped(): {
  emit: (node: string, atMs: number) => void;
  stdout: PassThrough;
  end: () => Promise<string[]>;
} {
  const listeners: ((event: object) => void)[] = [];
  const subscribe = (listener: (event: object) => void): (() => void) => {
    listeners.push(listener);
    return () => {};
  };
  const stdout = new PassThrough();
  const ended = new AbortController();
  const printing = printEvents(fakeCluster({ subscribe }), ended.signal, stdout);
  return {
    emit: (node, atMs) => listeners.forEach((listener) => listener({ type: 'crashed', node, atMs })),
    stdout,
    end: async () => {
      ended.abort();
      await printing.catch(() => {});
      return (await text(stdout.end())).trimEnd().split('\n');
    },
  };
}

test('piped events are printed in time order, and none is lost at the end', async (t) => {
  const { emit, end } = piped();
  for (const [node, atMs] of Object.entries({ n1: 1000, n4: 1009, n2: 1002, n3: 1002 })) emit(node, atMs);
  t.deepEqual(await end(), [
    '    0.000  n1 crashed',
    '    0.002  n2 crashed',
    '    0.002  n3 crashed',
    '    0.009  n4 crashed',
  ]);
});

test('a piped event is printed without a later one, and a late report keeps the times in order', async (t) => {
  const { emit, stdout, end } = piped();
  emit('n1', 1000);
  emit('n2', 1500);
  while (stdout.readableLength < 2 * '    0.000  n1 crashed'.length) await setImmediate();
  emit('n3', 1200);
  t.is((await end()).at(-1), '    0.500  n3 crashed (at 0.200, reported late)');
});
