import test from 'ava';
import type { ClusterEvent } from '../../../src/runtime/supervision/events.js';
import { Recorder } from '../../../src/lab/watch/recorder.js';
import { at, elected, n1, n2, suspected } from '../events.js';

const stalled = (atMs: number): ClusterEvent => at(atMs, n1, { type: 'stalled', durationMs: 4 });

test('events are sorted by time across ports, and irrelevant ones are dropped', (t) => {
  const recorder = new Recorder();
  const committed = { ...stalled(15), type: 'committed' } as unknown as ClusterEvent;
  for (const event of [suspected(30, n2), stalled(10), committed, elected(20, n2, 5)]) recorder.see(event);
  t.deepEqual(
    recorder.events.map(({ type }) => type),
    ['stalled', 'elected', 'suspected'],
  );
});

test('a long recording keeps only the evidence around incidents', (t) => {
  const recorder = new Recorder();
  const beatMs = 5;
  for (let beat = 0; beat < 100_000; beat += 1) {
    recorder.see(stalled(beat * beatMs));
    if (beat === 20_000) recorder.see(suspected(beat * beatMs, n2));
  }
  const { events } = recorder;
  t.true(events.length < 60_000, `${events.length} of 100,001`);
  const before = events.filter(({ atMs }) => atMs > 95_000 && atMs < 100_000);
  t.is(before.length, 999, 'all of the five seconds before the suspicion');
  t.is(events.at(-1)?.atMs, 99_999 * beatMs);
});

test('a wait ends on a match, on an abort, or when no more events can come', async (t) => {
  const recorder = new Recorder();
  const never = new AbortController();
  const find = (): string | null => recorder.events.find(({ type }) => type === 'elected')?.node ?? null;
  const waiting = recorder.first(find, never.signal);
  recorder.see(suspected(10, n2));
  recorder.see(elected(20, n2, 5));
  t.is(await waiting, n2);
  t.is(await recorder.first(find, never.signal), n2, 'it was there already');

  const reason = new Error('enough');
  const called = recorder.first(() => null, never.signal);
  never.abort(reason);
  t.is(await t.throwsAsync(called), reason);

  const { signal } = new AbortController();
  const left = recorder.first(() => null, signal);
  recorder.see({
    ...stalled(30),
    type: 'clusterFailed',
    reason: 'It is gone: boom',
  } as unknown as ClusterEvent);
  const gone = { code: 'clusterFailed', message: 'It is gone: boom' };
  await t.throwsAsync(left, gone);
  await t.throwsAsync(
    recorder.first(() => null, signal),
    gone,
  );
});

test('recording a cluster that elects endlessly fails before memory runs out', async (t) => {
  const recorder = new Recorder();
  const event = elected(10, n2, 5);
  for (let count = 0; count <= 1_000_000; count += 1) recorder.see(event);
  await t.throwsAsync(
    recorder.first(() => null, new AbortController().signal),
    { code: 'trialTimedOut' },
  );
});

test('regression: a long recording keeps the evidence of three long timeouts before an incident', (t) => {
  const recorder = new Recorder(null, 10_000);
  for (let atMs = 0; atMs < 105_000; atMs += 5)
    recorder.see(atMs === 50_000 ? suspected(atMs, n2) : stalled(atMs));
  const firstMs = recorder.events[0]?.atMs ?? 0;
  t.true(firstMs > 0 && firstMs < 20_000, `${firstMs}`);
});
