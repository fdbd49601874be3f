import test from 'ava';
import * as fc from 'fast-check';
import { NodeClock, countedStallMsFor, idleTickMsFor, tickMsFor } from '../../../src/base/time/clock.js';
import { Timers } from '../../../src/runtime/actor/timers.js';
import { coreOptions } from '../../../src/base/options/core-options.js';
import { seeded } from '../../support/seeded.js';
import { FakeLoop } from './fake-loop.js';

/** A clock together with the timers that drive its ticks. */
function ticking(...parts: ConstructorParameters<typeof NodeClock>): NodeClock {
  const clock = new NodeClock(...parts);
  void new Timers(parts[0], clock, true, () => {});
  return clock;
}

function clockOn(loop: FakeLoop): NodeClock {
  return ticking(loop, 7.5, 7.5, () => {});
}

test('the clock names the start of a stall only for one tick after its end', (t) => {
  const loop = new FakeLoop();
  let nowMs = 0;
  const clock = new NodeClock({ ...loop, nowMs: () => nowMs } as unknown as FakeLoop, 7.5, 7.5, () => {});
  const sinceAt = (atMs: number): number | undefined => {
    nowMs = atMs;
    clock.read();
    return clock.stalledSinceMs;
  };
  t.deepEqual([5, 100, 107, 108].map(sinceAt), [undefined, 5, 5, undefined]);
});

test('the running clock keeps step while its thread runs, tick by tick and in between', (t) => {
  const loop = new FakeLoop();
  const clock = clockOn(loop);
  const startMs = loop.nowMs();
  for (let step = 0; step < 100; step += 1) {
    loop.advance(3.3);
    t.is(clock.read().runningMs, loop.nowMs());
  }
  t.true(Math.abs(loop.nowMs() - startMs - 330) < 1e-6);
  t.is(clock.lostMs, 0);
});

test('a stall counts as one tick on the running clock, whether a tick or a clock read detects it', (t) => {
  for (const finder of ['reading', 'tick'] as const) {
    const loop = new FakeLoop();
    const clock = clockOn(loop);
    loop.advance(100);
    const before = clock.read();
    loop.stall(500);
    if (finder === 'tick') loop.advance(0);
    const after = clock.read();
    t.is(after.nowMs - before.nowMs, 500);
    t.is(after.runningMs - before.runningMs, 7.5);
    t.is(clock.lostMs, 492.5);
  }
});

test('a gap of up to a tick and 2 ms is no stall, a longer one is', (t) => {
  for (const [gapMs, countedMs] of [
    [9.5, 9.5],
    [9.6, 7.5],
  ] as const) {
    const loop = new FakeLoop();
    const clock = clockOn(loop);
    loop.stall(gapMs);
    t.is(clock.read().runningMs, 1000 + countedMs);
  }
});

for (const finder of ['reading', 'tick'] as const) {
  for (const losesStalls of [true, false]) {
    test(`a stall is reported once, with its start and end, by a ${finder} (rule runningClock ${losesStalls})`, (t) => {
      const loop = new FakeLoop();
      const stalls: [fromMs: number, untilMs: number][] = [];
      const clock = ticking(loop, 7.5, losesStalls ? 7.5 : Infinity, (fromMs, { nowMs }) =>
        stalls.push([fromMs, nowMs]),
      );
      loop.advance(70);
      loop.stall(9.5);
      clock.read();
      t.deepEqual(stalls, []);
      loop.stall(500);
      if (finder === 'tick') loop.advance(0);
      clock.read();
      t.deepEqual(stalls, [[1079.5, 1579.5]]);
    });
  }
}

test('with rule runningClock off, both clocks stay equal through stalls', (t) => {
  const loop = new FakeLoop();
  const clock = new NodeClock(loop, 7.5, Infinity, () => {});
  loop.stall(500);
  t.deepEqual(clock.read(), { nowMs: 1500, runningMs: 1500 });
  t.is(clock.lostMs, 0);
});

test('the running clock never goes back, and never faster than the shared one', async (t) => {
  const gap = fc.record({ stalls: fc.boolean(), ms: fc.double({ min: 0, max: 50, noNaN: true }) });
  await fc.assert(
    fc.property(fc.array(gap, { maxLength: 40 }), (gaps) => {
      const loop = new FakeLoop();
      const clock = clockOn(loop);
      let last = clock.read();
      for (const { stalls, ms } of gaps) {
        if (stalls) loop.stall(ms);
        else loop.advance(ms);
        const next = clock.read();
        t.true(next.runningMs >= last.runningMs);
        t.true(next.runningMs - last.runningMs <= next.nowMs - last.nowMs + 1e-9);
        last = next;
      }
    }),
    seeded(100),
  );
});

test('the tick is a quarter of the heartbeat interval, and at least 1 ms', (t) => {
  t.is(tickMsFor(30), 7.5);
  t.is(tickMsFor(2), 1);
});

test('an idle clock ticks rarely; a stall counts as one short tick and ends idle mode for a second', (t) => {
  const loop = new FakeLoop();
  const clock = ticking(
    loop,
    7.5,
    7.5,
    () => {},
    (hasStalled) => (hasStalled ? 0 : 30),
  );
  const lostBy = (stallMs: number): number => {
    const before = clock.read();
    loop.stall(stallMs);
    return stallMs - Math.round(2 * (clock.read().runningMs - before.runningMs)) / 2;
  };
  loop.advance(100);
  t.is(lostBy(30), 0);
  t.is(lostBy(500), 492.5);
  loop.advance(900);
  t.is(lostBy(30), 22.5);
  loop.advance(1100);
  t.is(lostBy(30), 0);
});

/**
 * How far an idle follower's running clock advances during `silence`, which starts with a heartbeat, for each
 * tick phase.
 */
function ranMs(options: ReturnType<typeof coreOptions>, silence: (loop: FakeLoop) => void): number[] {
  return Array.from({ length: 120 }, (_, phaseMs) => {
    const loop = new FakeLoop();
    const clock = ticking(
      loop,
      tickMsFor(options.heartbeatMs),
      tickMsFor(options.heartbeatMs),
      () => {},
      (hasStalled) => (hasStalled ? 0 : idleTickMsFor(options)),
    );
    loop.advance(phaseMs);
    const contact = clock.read();
    silence(loop);
    return clock.read().runningMs - contact.runningMs;
  });
}

test('a stall that an idle clock misses leaves some of the grace period for the next stall', (t) => {
  const options = coreOptions();
  for (let unseenMs = 10; unseenMs < 70; unseenMs += 5) {
    const ran = ranMs(options, (loop) => {
      loop.advance(25);
      loop.stall(unseenMs);
      loop.advance(0.5);
      loop.stall(150);
    });
    t.true(Math.max(...ran) < options.stallGraceMs, `${unseenMs}`);
  }
});

test('an idle clock that wakes slightly late delays the election timeout by no more than that', (t) => {
  for (const times of [
    {},
    { electionTimeoutMs: 100 },
    { electionTimeoutMs: 50 },
    { stallGraceMs: 150 },
    { electionTimeoutMs: 500 },
  ]) {
    const options = coreOptions(times);
    const { electionTimeoutMs, stallGraceMs } = options;
    const ran = ranMs(options, (loop) => {
      loop.advance(45);
      loop.stall(4);
      loop.advance(electionTimeoutMs - 45);
    });
    t.true(Math.min(...ran) >= Math.min(electionTimeoutMs, stallGraceMs), JSON.stringify(times));
  }
});

test('with a timeout of 500 ms an idle clock sleeps between heartbeats, and a long stall leaves some grace', (t) => {
  const options = coreOptions({ electionTimeoutMs: 500 });
  t.true(idleTickMsFor(options) > options.heartbeatMs);
  const ran = ranMs(options, (loop) => {
    loop.advance(45);
    loop.stall(500);
  });
  t.true(Math.max(...ran) < options.stallGraceMs);
});

test('a sleep of 100 ms that ends 4 ms late is no stall, and one that ends 6 ms late is', (t) => {
  const loop = new FakeLoop();
  const clock = new NodeClock(
    loop,
    25,
    25,
    () => {},
    (hasStalled) => (hasStalled ? 0 : 125),
  );
  const lostAfter = (gapMs: number): number => {
    clock.allowSleep(100);
    loop.advance(gapMs);
    clock.read();
    return clock.lostMs;
  };
  t.deepEqual([lostAfter(104), lostAfter(106)], [0, 81]);
});

for (const [design, stallMs, countedMs] of [
  ['etcd', 80, 80],
  ['etcd', 500, 100],
  ['standard', 80, 25],
  ['vanilla', 500, 500],
] as const)
  test(`the running clock of ${design} counts ${countedMs} ms of a stall of ${stallMs} ms`, (t) => {
    const loop = new FakeLoop();
    const options = coreOptions({ design, electionTimeoutMs: 1000, heartbeatMs: 100 });
    const stalls: number[] = [];
    const clock = new NodeClock(loop, 25, countedStallMsFor(options), (fromMs) => stalls.push(fromMs));
    loop.stall(stallMs);
    t.is(clock.peek().runningMs, 1000 + countedMs);
    t.is(clock.read().runningMs, 1000 + countedMs);
    t.is(stalls.length, 1);
  });
