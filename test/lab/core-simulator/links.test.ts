import test from 'ava';
import { createRandom } from '../../../src/raft/random.js';
import { fixedDelay } from '../../../src/base/options/delay.js';
import {
  createLink,
  drawArrivalNs,
  goodQuality,
  type LinkQuality,
} from '../../../src/lab/core-simulator/links.js';

test('a link preserves message order unless reordering is enabled', (t) => {
  const inOrder = arrivals({ delay: { type: 'uniform', minMs: 1, maxMs: 50 } });
  t.deepEqual(
    inOrder,
    inOrder.toSorted((a, b) => a - b),
  );
  const mixed = arrivals({ delay: { type: 'uniform', minMs: 1, maxMs: 50 }, reordering: 0.5 });
  t.notDeepEqual(
    mixed,
    mixed.toSorted((a, b) => a - b),
  );
});

test('a cut link drops all messages, a lossy link its configured share, and a healthy link none', (t) => {
  t.is(countLost({ up: false }), 1000);
  t.is(countLost({}), 0);
  t.true(Math.abs(countLost({ loss: 0.2 }) - 200) < 40);
});

function arrivals(policy: Partial<LinkQuality>): number[] {
  const random = createRandom(3);
  const link = createLink({ ...goodQuality(fixedDelay(1)), ...policy });
  return Array.from({ length: 1000 }, (_, sent) => drawArrivalNs(link, sent * 1e6, random));
}

function countLost(policy: Partial<LinkQuality>): number {
  return arrivals(policy).filter((at) => at < 0).length;
}
