/** How the service of a throttled replica sends its requests, in virtual time. */
import { EventEmitter } from 'node:events';
import type { MessagePort } from 'node:worker_threads';
import test from 'ava';
import { requestWidths, type Requests as Batch } from '../../../src/runtime/actor/node-requests.js';
import { callerPlatform, type Platform } from '../../../src/base/platform.js';
import { KeepAlive } from '../../../src/runtime/client/keep-alive.js';
import { Requests } from '../../../src/runtime/client/requests.js';
import { FakeLoop } from '../actor/fake-loop.js';

const types = ['propose', 'readIndex', 'query'] as const;
type Type = (typeof types)[number];

/** A service whose node replies to each batch after the time that `replyMs` gives for its type. */
function serviceOf(replyMs: (type: Batch['type']) => number, intervalMs = 140) {
  const loop = new FakeLoop();
  const port = Object.assign(new EventEmitter(), {
    postMessage({ type, rows }: Batch): void {
      const ids = rows.filter((_, at) => at % requestWidths[type] === 0);
      service.batches.push(ids.length);
      const replies = ids.flatMap((id) => [id, service.refuses ? { type: 'mailboxFull' } : 1, 1, null]);
      loop.alarm(loop.nowMs() + replyMs(type), () => port.emit('message', replies));
    },
  });
  const platform: Platform = {
    ...callerPlatform,
    nowMs: () => loop.nowMs(),
    after: (ms, run) => loop.after(ms, run),
    soon: (run) => loop.soon(run),
    batchIntervals: () => ({
      minMs: service.minMs,
      usualMs: service.isThrottled ? intervalMs : 0,
    }),
  };
  const keepAlive = new KeepAlive({ ref: () => {}, unref: () => {} });
  const requests = new Requests(port as unknown as MessagePort, keepAlive, platform);
  const service = {
    loop,
    requests,
    isThrottled: true,
    refuses: false,
    /** The least time between batches, as during a late renewal of the leader lease. */
    minMs: 0,
    /** The number of requests in each batch that the node has got. */
    batches: [] as number[],
    replies: 0,
    send(type: Type, signal?: AbortSignal): Promise<unknown> {
      if (type === 'propose') return requests.propose({ type: 'command', json: '0' }, signal);
      return type === 'query' ? requests.query('0', null, signal) : requests.readIndex(signal);
    },
    /** Starts a caller that awaits one request after another. */
    awaitEach(type: Type): void {
      void service.send(type).then(() => {
        service.replies += 1;
        return service.awaitEach(type);
      });
    },
    /** Advances time by one event loop iteration after another, and lets the callers continue after each. */
    async run(ms: number): Promise<void> {
      for (let step = 0; step < ms / loop.spinMs; step += 1) {
        loop.advance(loop.spinMs);
        await Promise.resolve();
      }
    },
  };
  loop.spinMs = 0.125;
  return service;
}

test('callers of a throttled replica that alternate between writes and reads are not held', async (t) => {
  const service = serviceOf(() => 10);
  const alternate = async (turn: number): Promise<void> => {
    await service.send(types[turn % 3] ?? 'propose');
    service.replies += 1;
    void alternate(turn + 1);
  };
  for (const first of [0, 0, 0, 1, 1, 2]) void alternate(first);
  await service.run(210);
  t.is(service.replies, 6 * 20);
});

for (const type of types) {
  for (const [isThrottled, sizes] of [
    [false, [1, 1, 1, 1, 1, 1]],
    [true, [1, 4, 1]],
  ] as const)
    test(`${type} requests every 30 ms with replies after 100 ms go in batches of ${sizes} if throttled is ${isThrottled}`, (t) => {
      const service = serviceOf(() => 100);
      service.isThrottled = isThrottled;
      for (let count = 0; count < 6; count += 1) {
        void service.send(type);
        service.loop.advance(30);
      }
      service.loop.advance(1000);
      t.deepEqual(service.batches, [...sizes]);
      t.is(service.loop.waiting, 0, 'no timer is left');
    });

  for (const callers of [1, 2, 8])
    test(`regression: ${callers} staggered callers of ${type} on a throttled replica each get one reply per round trip`, async (t) => {
      const service = serviceOf(() => 10);
      for (let caller = 0; caller < callers; caller += 1) {
        service.awaitEach(type);
        await service.run(10 / callers);
      }
      await service.run(210);
      t.true(service.replies >= 20 * callers, `${service.replies} replies`);
      t.is(service.batches.at(-1), callers);
    });

  for (const slow of types.filter((other) => other !== type))
    test(`a slow ${slow} request of a throttled replica holds back no ${type} request`, async (t) => {
      const service = serviceOf((each) => (each === slow ? 60_000 : 10));
      void service.send(slow);
      service.awaitEach(type);
      await service.run(210);
      t.is(service.replies, 20);
    });

  test(`an unanswered ${type} request holds back the next one for two intervals at most`, (t) => {
    const service = serviceOf(() => 60_000);
    for (const waitMs of [100, 175]) {
      void service.send(type);
      service.loop.advance(waitMs);
    }
    t.deepEqual(service.batches, [1]);
    service.loop.advance(10);
    t.deepEqual(service.batches, [1, 1]);
  });

  for (const ending of ['answered', 'refused', 'cancelled'])
    for (const [intervalMs, endMs, dueMs] of [
      [56, 5, 56],
      [56, 70, 75],
      [56, 111, 112],
      [140, 110, 140],
      [140, 210, 215],
    ] as const)
      test(`regression: with an interval of ${intervalMs} ms, a held ${type} request goes at ${dueMs} ms if the last one is ${ending} at ${endMs} ms`, (t) => {
        const service = serviceOf(() => (ending === 'cancelled' ? 60_000 : endMs), intervalMs);
        service.refuses = ending === 'refused';
        const cancel = new AbortController();
        if (ending === 'cancelled') service.loop.after(endMs, () => cancel.abort());
        service.send(type, cancel.signal).catch(() => {});
        service.loop.advance(1);
        void service.send(type);
        service.loop.advance(dueMs - 3);
        t.deepEqual(service.batches, [1]);
        service.loop.advance(4);
        t.deepEqual(service.batches, [1, 1]);
        t.is(service.loop.waiting, ending === 'cancelled' ? 2 : 1, 'only the timers of the replies are left');
      });

  test(`staggered callers of ${type} still share a batch if replies take longer than an interval`, async (t) => {
    const service = serviceOf(() => 70, 56);
    service.awaitEach(type);
    await service.run(10);
    service.awaitEach(type);
    await service.run(210);
    t.deepEqual(service.batches, [1, 2, 2, 2]);
  });

  test(`regression: during a late renewal, held ${type} requests wait only for the least interval once the callers are back`, async (t) => {
    const service = serviceOf(() => 10);
    service.minMs = 50;
    service.awaitEach(type);
    service.awaitEach(type);
    await service.run(1);
    void service.send(type);
    await service.run(47);
    t.deepEqual(service.batches, [2]);
    await service.run(4);
    t.deepEqual(service.batches, [2, 3]);
  });

  test(`regression: a caller that awaits three ${type} requests and then one is not held`, async (t) => {
    const service = serviceOf(() => 10);
    const fanOut = async (): Promise<void> => {
      await Promise.all([1, 2, 3].map(() => service.send(type)));
      await service.send(type);
      service.replies += 1;
      void fanOut();
    };
    void fanOut();
    await service.run(215);
    t.is(service.replies, 10);
  });

  test(`regression: scheduled ${type} requests that arrive just after each reply are still collected`, (t) => {
    const service = serviceOf(() => 35);
    // A throttled process sees the replies and the requests of a whole period at once.
    for (let period = 0; period < 10; period += 1) {
      for (let count = 0; count < 8; count += 1) {
        void service.send(type);
        service.loop.advance(1);
      }
      service.loop.advance(92);
    }
    t.true(
      service.batches.slice(1).every((size) => size >= 4),
      service.batches.join(),
    );
  });

  test(`scheduled ${type} requests do not slow down a caller that awaits its replies`, async (t) => {
    const service = serviceOf(() => 10);
    service.awaitEach(type);
    for (let count = 0; count < 5; count += 1) {
      await service.run(42);
      void service.send(type);
    }
    t.is(service.replies, 20);
  });

  for (const [callers, replies] of [
    [1, 20],
    [4, 4],
  ] as const)
    test(`during a late renewal, ${callers} callers of ${type} get ${replies} replies, and go on when it has arrived`, async (t) => {
      const service = serviceOf(() => 10);
      service.minMs = 500;
      for (let caller = 0; caller < callers; caller += 1) service.awaitEach(type);
      await service.run(210);
      t.is(service.replies, replies);
      service.minMs = 0;
      await service.run(120);
      t.true(service.replies > replies);
    });

  test(`a ${type} request that is cancelled while it is held is never sent`, (t) => {
    const service = serviceOf(() => 100);
    const cancel = new AbortController();
    for (const signal of [undefined, cancel.signal, undefined]) {
      service.send(type, signal).catch(() => {});
      service.loop.advance(10);
    }
    cancel.abort();
    service.loop.advance(1000);
    t.deepEqual(service.batches, [1, 1]);
  });

  test(`held ${type} requests go with the next one once the throttling has ended`, (t) => {
    const service = serviceOf(() => 100);
    for (const isThrottled of [true, true, true, false, false]) {
      service.isThrottled = isThrottled;
      void service.send(type);
      service.loop.advance(10);
    }
    t.deepEqual(service.batches, [1, 3, 1]);
  });

  test(`flush sends the held ${type} requests, so that a leadership transfer does not overtake them`, (t) => {
    const service = serviceOf(() => 100);
    for (let count = 0; count < 3; count += 1) {
      void service.send(type);
      service.loop.advance(10);
    }
    service.requests.flush();
    t.deepEqual(service.batches, [1, 2]);
  });
}
