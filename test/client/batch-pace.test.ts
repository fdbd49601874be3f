/** How the service of a throttled replica sends its requests. */
import { MessageChannel } from 'node:worker_threads';
import test from 'ava';
import { proposalWidth, type Requests as Batch } from '../../src/actor/node-ports.js';
import { callerPlatform, type Platform } from '../../src/base/platform.js';
import { KeepAlive } from '../../src/client/keep-alive.js';
import { Requests } from '../../src/client/requests.js';
import { drain } from '../../src/supervision/drain.js';
import { FakeLoop } from '../actor/fake-loop.js';

for (const [intervalMs, sizes] of [
  [0, [1, 1, 1, 1, 1, 1]],
  [100, [1, 3, 2]],
] as const)
  test(`with ${intervalMs} ms between batches, proposals that are 30 ms apart travel in batches of ${sizes}`, (t) => {
    const loop = new FakeLoop();
    const { port1, port2 } = new MessageChannel();
    t.teardown(() => port1.close());
    const platform: Platform = {
      ...callerPlatform,
      nowMs: () => loop.nowMs(),
      after: (ms, run) => loop.after(ms, run),
      soon: (run) => loop.soon(run),
      batchIntervalMs: () => intervalMs,
    };
    const requests = new Requests(port1, new KeepAlive({ ref: () => {}, unref: () => {} }), platform);
    for (let count = 0; count < 6; count += 1) {
      void requests.propose({ type: 'command', json: '0' }, undefined);
      loop.advance(30);
    }
    // This one is cancelled while it waits for its batch.
    const cancel = new AbortController();
    if (intervalMs > 0) requests.propose({ type: 'command', json: '0' }, cancel.signal).catch(() => {});
    cancel.abort();
    loop.advance(100);
    const sent: number[] = [];
    drain(port2, ({ rows }: Batch) => sent.push(rows.length / proposalWidth));
    t.deepEqual(sent, [...sizes]);
  });
