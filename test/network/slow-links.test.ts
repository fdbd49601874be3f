/** Two processes, and a frame from `a` to `b` that takes 2 s to transmit. */
import test from 'ava';
import { asNodeId } from '../../src/raft/brands.js';
import { SlowLinks } from '../replica/slow-links.js';
import { deliveryOf, End, membersOf } from './support.js';

const portOf = (address = ''): number => Number(address.split(':')[1]);

async function open(id: string, { places }: SlowLinks): Promise<End> {
  const members = membersOf({ a: portOf(places['a']?.address), b: portOf(places['b']?.address) });
  return await new End(id, portOf(places[id]?.listen), members, {
    address: places[id]?.address ?? null,
  }).open();
}

async function sendLongText(a: End, b: End): Promise<void> {
  await a.until(() => a.isConnectedTo('b'));
  await b.until(() => b.isConnectedTo('a'));
  a.remotes.get(asNodeId('b'))?.deliver([deliveryOf('a', 'b', { entries: ['x'.repeat(400_000)] })]);
}

/** Sends a heartbeat response, and returns the backlog that it arrives with. */
async function reportedMs(from: End, to: End): Promise<number> {
  const before = to.received.length;
  for (const remote of from.remotes.values())
    remote.deliver([deliveryOf('', '', { type: 'appendEntriesReply', entryCount: 0 })]);
  await to.until(() => to.received.length > before);
  const { backlogMs = 0 } = (to.received[before]?.message ?? {}) as { backlogMs?: number };
  return backlogMs;
}

test('a long frame crosses a slow link, and heartbeat responses report its backlog in both directions', async (t) => {
  t.timeout(30_000);
  await using links = await SlowLinks.open(['a', 'b'], { bytesPerMs: 200 });
  await using a = await open('a', links);
  await using b = await open('b', links);
  await sendLongText(a, b);
  await b.until(() => b.received.length === 1);
  for (const ms of await Promise.all([reportedMs(a, b), reportedMs(b, a)])) t.true(ms > 1500, `${ms} ms`);
});

test('a connection that stalls in the middle of a long frame is reopened, although the kernel accepts more bytes', async (t) => {
  t.timeout(30_000);
  await using links = await SlowLinks.open(['a', 'b'], { bytesPerMs: 200, stopsAfterBytes: 300_000 });
  await using a = await open('a', links);
  await using b = await open('b', links);
  await sendLongText(a, b);
  let times = 0;
  // The next event is the new connection.
  await a.until(() => (times += 1) > 1 && a.isConnectedTo('b'));
  t.is(b.received.length, 0);
  t.true((await reportedMs(b, a)) < 1500);
});

test('sending on a slow link is paced to its bandwidth, and frames arrive whole and in order', async (t) => {
  t.timeout(60_000);
  await using links = await SlowLinks.open(['a', 'b'], { bytesPerMs: 200 });
  await using a = await open('a', links);
  await using b = await open('b', links);
  await sendLongText(a, b);
  await b.until(() => b.received.length === 1);
  const before = links.bytes;
  // Fragment boundaries fall inside multi-byte characters.
  const texts = ['€'.repeat(20_000), '€'.repeat(100_000), 'short'].map((value) =>
    deliveryOf('a', 'b', { entries: [value] }),
  );
  a.remotes.get(asNodeId('b'))?.deliver(texts);
  await b.until(() => b.received.length >= 2);
  t.true(links.bytes - before < 250_000, `${links.bytes - before} of 360,000 bytes had left`);
  await b.until(() => b.received.length === 4);
  t.deepEqual(
    b.received.slice(1).map(({ message }) => message),
    texts.map(({ message }) => message),
  );
});
