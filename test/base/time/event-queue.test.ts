import test from 'ava';
import { array, assert, constant, integer, oneof, property } from 'fast-check';
import { EventQueue } from '../../../src/base/time/event-queue.js';
import { seeded } from '../../support/seeded.js';

test('events are popped in time order, first in first out on ties, for any mix of pushes and pops', async (t) => {
  const operation = oneof(constant('pop' as const), integer({ min: 0, max: 5 }));
  await assert(
    property(array(operation, { maxLength: 200 }), (operations) => {
      const queue = new EventQueue<{ atNs: number; order: number; serial: number }>();
      const model: { atNs: number; serial: number }[] = [];
      for (const [serial, next] of operations.entries()) {
        if (next === 'pop') {
          model.sort((a, b) => a.atNs - b.atNs || a.serial - b.serial);
          t.is(queue.nextNs, model[0]?.atNs ?? Number.POSITIVE_INFINITY);
          t.is(queue.pop()?.serial, model.shift()?.serial);
        } else {
          queue.push({ atNs: next, order: 0, serial });
          model.push({ atNs: next, serial });
        }
        t.is(queue.size, model.length);
      }
    }),
    seeded(100),
  );
});
