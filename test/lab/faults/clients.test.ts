import test from 'ava';
import { sharedNowMs } from '../../../src/base/clock.js';
import { Clients, type ClientLoad } from '../../../src/lab/faults/clients.js';
import { spin } from '../../../src/contention/burn.js';
import { asNodeId } from '../../../src/raft/brands.js';

const n1 = asNodeId('n1');

/** Returns the figures of clients that have sent this many writes without any reply. */
async function sentWithoutAnswer(
  count: number,
  load: ClientLoad,
  onSent: (count: number) => void = () => {},
): Promise<Pick<Clients, 'dueMs' | 'acknowledged'>> {
  let sent = 0;
  let reach: () => void;
  const reached = new Promise<void>((resolve) => (reach = resolve));
  const propose = (): Promise<never> => {
    sent += 1;
    onSent(sent);
    if (sent === count) reach();
    return new Promise(() => {});
  };
  const options = { voters: [n1], electionTimeoutMs: 150 };
  using clients = new Clients({ options, node: () => ({ propose }) }, load, n1);
  await reached;
  return { dueMs: [...clients.dueMs], acknowledged: [...clients.acknowledged] };
}

test('a write delayed by the client’s own busy thread counts from its scheduled time', async (t) => {
  const intervalMs = 20;
  let blockedMs = 0;
  const { dueMs } = await sentWithoutAnswer(3, { count: 1, intervalMs }, (sent) => {
    if (sent !== 2) return;
    blockedMs = sharedNowMs();
    spin(10 * intervalMs);
  });
  const [first = Number.NaN, second = Number.NaN, third = Number.NaN] = dueMs;
  t.is(dueMs.length, 3);
  t.true(first < second && second <= blockedMs);
  t.true(third > second && third <= blockedMs + intervalMs, `${third - blockedMs} ms into the block`);
});

test('clients take turns, and sent writes are reported even without a reply', async (t) => {
  const fromMs = sharedNowMs();
  const { dueMs, acknowledged } = await sentWithoutAnswer(2, { count: 2, intervalMs: 200 });
  t.is(dueMs.length, 2);
  t.true((dueMs[1] ?? 0) - fromMs > 90, 'half an interval later');
  t.deepEqual(acknowledged, []);
});
