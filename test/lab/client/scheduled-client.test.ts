import test from 'ava';
import {
  ScheduledClient,
  writeDeadlineMs,
  type ClientReport,
  type Write,
} from '../../../src/lab/client/scheduled-client.js';
import { FakeLoop } from '../../runtime/actor/fake-loop.js';

/** One write every 10 ms. */
const load = { count: 2, intervalMs: 20 };

/** Advances the loop, and lets promises settle after each step. */
async function run(loop: FakeLoop, forMs: number, stepMs = 1): Promise<void> {
  for (let ms = 0; ms < forMs; ms += stepMs) {
    loop.advance(stepMs);
    await Promise.resolve();
  }
}

async function figuresOf(client: ScheduledClient, loop: FakeLoop): Promise<ClientReport['figures']> {
  const report = client.end();
  await run(loop, 500);
  await run(loop, writeDeadlineMs, 100);
  return (await report).figures;
}

function taking(loop: FakeLoop, ms: number): Write {
  return () => new Promise<void>((resolve) => void loop.after(ms, resolve));
}

function isAbout(ms: number | undefined, expectedMs: number): boolean {
  return ms !== undefined && ms >= expectedMs && ms <= expectedMs + 4;
}

test('regression: the stress client waits for the writes that are open when the run ends', async (t) => {
  const loop = new FakeLoop();
  const client = new ScheduledClient(taking(loop, 400), load, 1, loop);
  await run(loop, 1000);
  const { latency, ...figures } = await figuresOf(client, loop);
  t.like(figures, {
    sent: 100,
    acknowledged: 100,
    outages: 1,
    method: { name: 'scheduled', deadlineMs: 10_000 },
  });
  t.true(isAbout(latency?.p50Ms, 400) && isAbout(latency?.maxMs, 400), JSON.stringify(latency));
  t.is(loop.waiting, 0);
});

for (const [when, beforeMs, pauseMs, afterMs] of [
  ['at the start', 0, 800, 200],
  ['in the middle', 100, 800, 100],
  ['at the end', 200, 800, 0],
  ['for longer than the deadline', 100, 11_800, 100],
] as const)
  test(`regression: a stress client that is paused ${when} omits no write, and counts from when each was due`, async (t) => {
    const loop = new FakeLoop();
    const client = new ScheduledClient(async () => {}, load, 1, loop);
    await run(loop, beforeMs);
    loop.stall(pauseMs);
    await run(loop, afterMs);
    const { latency, longestWaitMs, ...figures } = await figuresOf(client, loop);
    const writes = (pauseMs + 200) / 10;
    t.like(figures, { sent: writes, acknowledged: writes, outages: 1 });
    t.true(isAbout(latency?.maxMs, pauseMs) && isAbout(longestWaitMs, pauseMs));
    t.true(Math.abs((latency?.p50Ms ?? 0) - (pauseMs - 200) / 2) < 10, JSON.stringify(latency));
  });

test('the stress client retries a refused write with growing pauses, and counts it once', async (t) => {
  const loop = new FakeLoop(0);
  const triedMs: number[] = [];
  const write: Write = () => {
    if (triedMs.push(Math.round(loop.nowMs())) < 7) throw new Error('refused');
    return Promise.resolve();
  };
  const client = new ScheduledClient(write, { count: 1, intervalMs: 1000 }, 1, loop);
  await run(loop, 100);
  t.like(await figuresOf(client, loop), { sent: 1, acknowledged: 1, latency: { maxMs: 351 } });
  t.deepEqual(triedMs, [0, 10, 30, 70, 150, 250, 350]);
});

const failures: Readonly<Record<string, Write>> = {
  'is always refused': () => Promise.reject(new Error('refused')),
  'ignores its signal': () => new Promise(() => {}),
  'rejects when cancelled': (signal) => new Promise((_, reject) => signal.addEventListener('abort', reject)),
  'succeeds too late': (signal) => new Promise((resolve) => signal.addEventListener('abort', resolve)),
};

for (const [what, fail] of Object.entries(failures))
  test(`a scheduled write that ${what} fails at its deadline, and leaves no timer`, async (t) => {
    const loop = new FakeLoop();
    const signals = new Set<AbortSignal>();
    const write: Write = (signal) => {
      signals.add(signal);
      return fail(signal);
    };
    const client = new ScheduledClient(write, load, 1, loop);
    await run(loop, 200);
    const { latency, ...figures } = await figuresOf(client, loop);
    t.like(figures, { sent: 20, acknowledged: 0, outageMs: 10_200 });
    t.true(isAbout(latency?.p50Ms, writeDeadlineMs));
    t.is([...signals].filter(({ aborted }) => aborted).length, 20);
    t.is(loop.waiting, 0);
  });

test('a stress client that is disposed of stops its timers and its wait for open writes', async (t) => {
  const loop = new FakeLoop();
  const client = new ScheduledClient(() => Promise.reject(new Error('refused')), load, 1, loop);
  await run(loop, 50);
  const report = client.end();
  client[Symbol.dispose]();
  t.like((await report).figures, { sent: 5, acknowledged: 0 });
  t.is(loop.waiting, 0);
});

test('writes beyond what the stress client can hold count as failed', async (t) => {
  const loop = new FakeLoop();
  const client = new ScheduledClient(async () => {}, { count: 1000, intervalMs: 1 }, 1, loop);
  loop.stall(1000);
  const report = client.end();
  await run(loop, 20, loop.spinMs);
  t.like((await report).figures, {
    sent: 1_000_000,
    acknowledged: 50_000,
    latency: { p50Ms: writeDeadlineMs },
  });
});

test('a client that is cut short reports at once, without its open writes', async (t) => {
  const loop = new FakeLoop();
  using client = new ScheduledClient(taking(loop, 55), load, 1, loop);
  await run(loop, 100);
  const report = client.end();
  client.cutShort();
  t.like((await report).figures, { sent: 5, acknowledged: 5 });
});

for (const [when, costly] of Object.entries<(loop: FakeLoop) => Write>({
  'at once': (loop) => async () => loop.stall(15),
  'after an await': (loop) => () => Promise.resolve().then(() => loop.stall(15)),
  'and then fails': (loop) => async () => {
    loop.stall(15);
    throw new Error('refused');
  },
}))
  test(`regression: a write that blocks the thread ${when} delays no timer for long, and the client knows that it is late`, async (t) => {
    const loop = new FakeLoop();
    const client = new ScheduledClient(costly(loop), load, 1, loop);
    let worstMs = 0;
    let report = null as Promise<ClientReport> | null;
    const wake = (dueMs: number): void =>
      void loop.alarm(dueMs, () => {
        worstMs = Math.max(worstMs, loop.nowMs() - dueMs);
        if (loop.nowMs() < 5000) wake(loop.nowMs() + 90);
        else report = client.end();
      });
    wake(1090);
    // A turn of the real event loop runs its microtasks before the next one begins.
    for (let turn = 0; turn < 20_000 && loop.runNext(); turn += 1)
      for (let task = 0; task < 5; task += 1) await Promise.resolve();
    t.true(worstMs <= 46, `${worstMs} ms`);
    t.true(Number((await report)?.figures.lateness?.p50Ms) > 500);
  });

test('regression: the stress client counts failed attempts, and keeps the commonest error', async (t) => {
  const loop = new FakeLoop();
  let attempts = 0;
  const write: Write = async () => {
    attempts += 1;
    if (attempts <= 2) throw new Error('HTTP 503 request 1');
    if (attempts <= 7) throw new Error(`HTTP 500 request ${attempts}f3a`);
  };
  const client = new ScheduledClient(write, load, 1, loop);
  await run(loop, 200);
  t.like(await figuresOf(client, loop), {
    acknowledged: 20,
    failedAttempts: 7,
    commonestError: { message: 'HTTP 500 request 3f3a', count: 5 },
  });
});

/** Returns when the first 100 writes were sent, in ms since the start. */
async function sentMsOf(intervalMs: number, seed: number): Promise<number[]> {
  const loop = new FakeLoop(0);
  const sentMs: number[] = [];
  const write: Write = async () => void sentMs.push(loop.nowMs());
  using _ = new ScheduledClient(write, { count: 1, intervalMs }, seed, loop);
  await run(loop, 100 * intervalMs, intervalMs);
  return sentMs;
}

test('regression: writes at a low, round rate do not keep step with a periodic pause', async (t) => {
  const sentMs = await sentMsOf(100, 1);
  const inSecondHalf = sentMs.filter((ms) => ms % 100 >= 50).length;
  t.true(
    sentMs.length >= 99 && inSecondHalf > 30 && inSecondHalf < 70,
    `${inSecondHalf} of ${sentMs.length}`,
  );
  t.deepEqual(await sentMsOf(100, 1), sentMs);
  t.notDeepEqual(await sentMsOf(100, 2), sentMs);
});

test('writes that are at most 20 ms apart keep their even schedule', async (t) => {
  t.true((await sentMsOf(20, 1)).every((ms, at) => Math.abs(ms - 20 * at) < 1.5));
});

for (const [what, lastMs, hasStoppedServing] of [
  ['no write is open', 0, false],
  ['the open writes are slow', 9000, false],
  ['every open write fails', 11_000, true],
] as const)
  test(`a cluster has ${hasStoppedServing ? '' : 'not '}stopped serving if ${what} at the end`, async (t) => {
    const loop = new FakeLoop();
    let write = taking(loop, 0);
    const client = new ScheduledClient((signal) => write(signal), load, 1, loop);
    await run(loop, 100);
    write = taking(loop, lastMs);
    await run(loop, 105);
    const report = client.end();
    await run(loop, 12_000, 100);
    t.like(await report, { hasStoppedServing });
  });
