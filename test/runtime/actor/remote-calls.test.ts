import { once } from 'node:events';
import { MessageChannel } from 'node:worker_threads';
import test from 'ava';
import { serveCalls } from '../../../src/runtime/actor/remote-calls.js';

const raw = (value: unknown): unknown => ({ type: 'RAW', value });

test('a remote call port accepts only method calls with plain values', async (t) => {
  const { port1, port2 } = new MessageChannel();
  serveCalls(port1, { double: (value: number) => 2 * value });
  for (const message of [
    null,
    'double',
    { id: 'a', type: 'APPLY', path: ['double'], argumentList: 5 },
    { id: 'b', type: 'APPLY', path: 5, argumentList: [] },
    { id: 'c', type: 'APPLY', path: ['double'], argumentList: [{ type: 'HANDLER', name: 'proxy' }] },
    { id: 'd', type: 'APPLY', path: ['double', 'constructor'], argumentList: [raw('')] },
    { id: 'e', type: 'SET', path: ['double', '__proto__', 'spoilt'], value: raw(true) },
    { id: 'f', type: 'GET', path: ['double', 'name'] },
    { id: 'last', type: 'APPLY', path: ['double'], argumentList: [raw(4)] },
  ])
    port2.postMessage(message);
  const [answer] = await once(port2, 'message');
  t.like(answer, { id: 'last', value: 8 });
  t.is(
    Reflect.get(async () => {}, 'spoilt'),
    undefined,
  );
  port2.close();
});
