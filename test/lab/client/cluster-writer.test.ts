import test from 'ava';
import { ClusterWriter } from '../../../src/lab/client/cluster-writer.js';
import { Commands } from '../../../src/lab/client/commands.js';
import type { Acknowledged } from '../../../src/lab/client/clients.js';
import { FakeLoop } from '../../runtime/actor/fake-loop.js';

test('of all writes of a run, those are kept that can end the outage of an election', async (t) => {
  const loop = new FakeLoop(0);
  const all: Acknowledged[] = [];
  // Each term lasts two seconds, and acknowledges nothing in its first 100 ms.
  const propose = (): Promise<never> =>
    new Promise((resolve) => {
      const sentMs = loop.nowMs();
      const term = 1 + Math.floor((sentMs + 30) / 2000);
      const ackedMs = Math.max(sentMs + 30, (term - 1) * 2000 + 100);
      all.push({ sentMs, ackedMs, term });
      loop.alarm(ackedMs, () => resolve({ term } as never));
    });
  const writer = new ClusterWriter({ propose }, () => loop.nowMs(), new Commands());
  while (loop.nowMs() < 5900) {
    void writer.write(new AbortController().signal);
    loop.advance(10);
    await new Promise(setImmediate);
  }
  t.true(writer.firstWrites.length < 50);
  for (const term of [1, 2])
    for (let lostMs = 2000 * term - 100; lostMs <= 2000 * term + 100; lostMs += 5) {
      const endsOutage = (write: Acknowledged): boolean => write.sentMs > lostMs && write.term > term;
      t.deepEqual(writer.firstWrites.find(endsOutage), all.find(endsOutage));
    }
});
