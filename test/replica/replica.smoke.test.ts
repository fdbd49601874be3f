/** Three replicas on real threads, sockets and disks. The tests share one group, because its start costs most. */
import { EventEmitter, once } from 'node:events';
import test from 'ava';
import type { Replica } from '../../src/replica/replica.js';
import { Group, settledMandate, steady } from './group.js';

let group: Group;
let replicas: Replica[];

test.before(async () => {
  group = await Group.create(steady);
  // A stop that waits for `windUpMs` instead of the lead callback hangs the test.
  replicas = await group.startAll({ windUpMs: 10 ** 9 });
});
test.after.always(() => group[Symbol.asyncDispose]());

test.serial('three replicas elect one leader, and a follower serves a write and a read', async (t) => {
  const { replica: leader, mandate } = await settledMandate(replicas);
  t.true(mandate.isCurrent());
  for (const replica of replicas) t.is((await replica.status()).isLeading, replica === leader);
  const [writer, reader] = replicas.filter((replica) => replica !== leader);
  await writer?.propose({ set: 'key', to: 1 });
  t.deepEqual<unknown, object>(await reader?.read({ get: 'key' } as never), { key: 1 });
});

test.serial(
  'a graceful stop aborts the signal, waits for the lead callback, and then transfers leadership',
  async (t) => {
    await settledMandate(replicas);
    const told: string[] = [];
    const news = new EventEmitter();
    const mayEnd = new AbortController();
    const leading = replicas.map(async (replica) => {
      await replica.lead(async ({ signal }) => {
        told.push(`${replica.id} begins`);
        news.emit('begins', replica);
        await once(signal, 'abort');
        news.emit('shuttingDown');
        if (!mayEnd.signal.aborted) await once(mayEnd.signal, 'abort');
        told.push(`${replica.id} ends`);
        // Reject as any API does that is given the signal.
        throw signal.reason;
      });
    });
    const [first] = (await once(news, 'begins')) as [Replica];
    const shuttingDown = once(news, 'shuttingDown');
    const stopped = first.stop();
    await shuttingDown;
    const other = replicas.find((replica) => replica !== first);
    const { term } = (await other?.propose({ set: 'a', to: 1 })) ?? {};
    t.like(await other?.waitForLeader(), { id: first.id, term });

    const begins = once(news, 'begins');
    mayEnd.abort();
    await stopped;
    let hasYielded = false;
    setImmediate(() => (hasYielded = true));
    for (let calls = 0; calls < 250; calls += 1) await first.waitForLeader().catch(() => {});
    t.true(hasYielded, 'a loop of rejected calls starved the event loop');
    const [next] = (await begins) as [Replica];
    t.deepEqual(told, [`${first.id} begins`, `${first.id} ends`, `${next.id} begins`]);
    await Promise.all(replicas.map((replica) => replica.stop()));
    await Promise.all(leading);
  },
);
