/** Tests the code that paces a measurement with real timers: pauses, time limits and open-loop clients. */
import { MessageChannel } from 'node:worker_threads';
import test from 'ava';
import { sharedNowMs } from '../../../src/base/time/clock.js';
import { Commands } from '../../../src/lab/client/commands.js';
import { spin } from '../../../src/lab/contention/burn.js';
import { Clients } from '../../../src/lab/client/clients.js';
import { pause, pausePrecisely, within } from '../../../src/lab/watch/waiting.js';
import { asNodeId } from '../../../src/raft/brands.js';

const { signal } = new AbortController();

test('work that times out resolves to null, and an abort rejects with the signal’s reason', async (t) => {
  const alive = setInterval(() => {}, 1000);
  t.teardown(() => clearInterval(alive));
  t.is(await within(1000, signal, async () => 5), 5);
  t.is(await within(5, signal, (until) => pause(60_000, until)), null);
  const reason = new Error('enough');
  t.is(await t.throwsAsync(within(1000, AbortSignal.abort(reason), (until) => pause(60_000, until))), reason);
});

test.serial('regression: a time limit that is set right after a stall does not expire early', async (t) => {
  const { port1, port2 } = new MessageChannel();
  t.teardown(() => port1.close());
  const tookMs = await new Promise<number>((resolve) => {
    const stallAndWait = async (): Promise<number> => {
      spin(80);
      const fromMs = sharedNowMs();
      await within(100, signal, (until) => pause(60_000, until));
      return sharedNowMs() - fromMs;
    };
    port1.once('message', () => resolve(stallAndWait()));
    port2.postMessage(null);
    // Node.js now starts V8's timers in the turn of the message, and counts from the beginning of that turn.
    void pause(1, signal);
  });
  t.true(tookMs >= 99, `${tookMs}`);
});

test('a pause is never shorter than asked, though timers fire early', async (t) => {
  for (let turn = 0; turn < 20; turn += 1) {
    const fromMs = performance.now();
    await pause(2.9, signal);
    t.true(performance.now() - fromMs >= 2.9);
  }
});

test('a precise pause is as long as asked, fractions included', async (t) => {
  for (const ms of [0.3, 2.7]) {
    const fromMs = performance.now();
    await pausePrecisely(ms, signal);
    t.true(performance.now() - fromMs >= ms);
  }
});

const n1 = asNodeId('n1');

test('clients take turns, and write without waiting for a reply', async (t) => {
  const fromMs = sharedNowMs();
  let sent = 0;
  let reach: () => void;
  const reached = new Promise<void>((resolve) => (reach = resolve));
  const propose = (): Promise<never> => {
    sent += 1;
    if (sent === 4) reach();
    return new Promise(() => {});
  };
  const options = { voters: [n1], electionTimeoutMs: 150 };
  const clients = new Clients(
    { options, node: () => ({ propose }) },
    { count: 2, intervalMs: 100 },
    n1,
    new Commands(),
  );
  t.teardown(() => clients[Symbol.dispose]());
  await reached;
  t.true(sharedNowMs() - fromMs > 140, 'the second client writes half an interval later');
});
