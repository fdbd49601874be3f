/** Tests watching a simulated cluster in the same way as one on threads. */
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { startWith } from '../../../src/cluster/cluster.js';
import type { TimelineEvent } from '../../../src/report/live/browser/timeline.js';
import { methodsOf } from '../../../src/report/live/calls.js';
import { startFeed, type EventFeed } from '../../../src/report/live/feed.js';
import { clockOf } from '../../../src/report/live/watch-elections.js';

const options = { engine: 'simulation', seed: 1, rules: { exitNotice: false } } as const;

/** Resolves with the next matching timeline event. */
function next(feed: EventFeed, is: (event: TimelineEvent) => boolean): Promise<TimelineEvent> {
  return new Promise((resolve) => {
    feed.listeners.add((events) => {
      const found = events.find(is);
      if (found !== undefined) resolve(found);
    });
  });
}

test('a paced cluster elects a leader while no call is pending', async (t) => {
  await using cluster = await startWith(options, { speed: 10 });
  await new Promise((resolve) => cluster.subscribe(({ type }) => type === 'elected' && resolve(type)));
  t.true(clockOf(cluster).nowMs() < 1000);
});

test('a pending call does not make a paced cluster run ahead of real time', async (t) => {
  await using cluster = await startWith(options, { speed: 0.1 });
  const startMs = performance.now();
  await cluster.sleep(30);
  // The first step may have begun before the call.
  t.true(performance.now() - startMs > 200);
});

test.serial('a paced cluster does not catch up after a pause of the process', async (t) => {
  await using cluster = await startWith(options, { speed: 1 });
  const clock = clockOf(cluster);
  const startMs = performance.now();
  const beforeMs = clock.nowMs();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);
  await delay(50);
  await cluster.sleep(1);
  t.true(clock.nowMs() - beforeMs < performance.now() - startMs - 250);
});

test('a paced cluster starts and stops at once, however low its speed', async (t) => {
  const cluster = await startWith(options, { speed: 1e-9 });
  const pending = t.throwsAsync(cluster.sleep(1), { code: 'clusterStopped' });
  await Promise.all([cluster.stop(), cluster.stop(), pending]);
});

test('when a simulated leader crashes, the feed reports the election and its messages in virtual time', async (t) => {
  await using cluster = await startWith(options, { speed: 2 });
  using feed = startFeed(cluster);
  const { id } = await cluster.settle();
  const crashedMs = feed.nowMs();
  const vote = next(feed, ({ atMs, message }) => atMs > crashedMs + 100 && message?.kind === 'granted');
  const over = next(feed, ({ election }) => election !== undefined);
  await cluster.crash(id);
  const { election, text } = await over;
  t.regex(text ?? '', new RegExp(`^Election latency 1\\d\\d ms: .*timed out on leader ${id}`, 'u'));
  t.true(Math.abs((election?.lostMs ?? 0) - crashedMs) < 2);
  const { message } = await vote;
  t.true((message?.arrivedMs ?? 0) > (message?.sentMs ?? 0));
});

test('links can be cut and healed, and a hung node can be resumed', async (t) => {
  await using cluster = await startWith(options, { speed: 2 });
  using feed = startFeed(cluster);
  const cut = next(feed, ({ broken }) => broken !== undefined);
  await cluster.cut('n1', 'n2');
  t.deepEqual((await cut).broken, ['n1>n2', 'n2>n1']);
  const healed = next(feed, ({ broken }) => broken?.length === 0);
  await cluster.heal();
  await healed;
  const hung = next(feed, ({ node, change }) => node === 'n2' && change?.state === 'hung');
  await cluster.hang('n2');
  await hung;
  const back = next(feed, ({ node, change }) => node === 'n2' && change?.last !== undefined);
  await cluster.resume('n2');
  await back;
});

test('the page of a simulation offers every call but the CPU burners', (t) => {
  t.deepEqual([...methodsOf(options), 'burn'], methodsOf({}));
});
