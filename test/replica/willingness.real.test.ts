/** A replica leads only while it works. */
import { once } from 'node:events';
import test from 'ava';
import type { Replica } from '../../src/replica/replica.js';
import { Group } from './group.js';

const fail = (): never => {
  throw new Error('The job has failed');
};

/** Each gets a mandate, and then leaves its work. */
const ways: Record<string, (replica: Replica) => Promise<unknown>> = {
  'an abort': async (replica) => {
    const end = new AbortController();
    for await (const _ of replica.leadership({ signal: end.signal })) end.abort();
  },
  'a break': async (replica) => {
    for await (const _ of replica.leadership()) break;
  },
  'a timeout': async (replica) => {
    for await (const _ of replica.leadership({ timeoutMs: 10 }));
  },
  'an error in the loop': async (replica) => {
    for await (const _ of replica.leadership()) fail();
  },
  'an error in one of two jobs': (replica) =>
    Promise.all([replica.lead(({ signal }) => once(signal, 'abort')), replica.lead(fail)]),
};

for (const [way, work] of Object.entries(ways)) {
  test.serial(`regression: after ${way}, another replica gets the work`, async (t) => {
    // Only its willingness can make b the leader for good, because a has the higher priority.
    await using group = await Group.create({ electionTimeoutMs: 100, priorities: { a: 1 } });
    const [a, b] = (await group.startAll()) as [Replica, Replica];
    const first = a.leadership();
    await first.next();
    await work(a).catch(() => {});
    await first.return();
    t.like(await b.leadership({ timeoutMs: 60_000 }).next(), { done: false });
  });
}
