/** The ports through which a service reaches a remote node. */
import type { MessagePort } from 'node:worker_threads';
import test from 'ava';
import { asNodeId } from '../../src/raft/brands.js';
import { Ports } from '../../src/replica/ports.js';

test('batches that have waited together in the port leave in one frame', async (t) => {
  const sent = Promise.withResolvers<unknown>();
  const posted = Promise.withResolvers<MessagePort>();
  const ports = new Ports({
    isMonitored: false,
    isStarved: () => false,
    laneSize: 1,
    timeoutMs: 500,
    ask(_, { port, data }) {
      if (port === 'requests') sent.resolve(data);
      return true;
    },
    post: (message) => message.type === 'incarnation' && posted.resolve(message.requestPort),
    observe: () => {},
  });
  t.teardown(() => ports.close());
  ports.bridge(asNodeId('n2'), 1);
  const requestPort = await posted.promise;
  for (const id of [1, 2, 3]) requestPort.postMessage({ type: 'readIndex', rows: [id] });
  t.deepEqual(await sent.promise, { type: 'readIndex', rows: [1, 2, 3] });
});
