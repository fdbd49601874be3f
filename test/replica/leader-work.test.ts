/** What a replica's loops and callbacks report as its willingness. */
import test from 'ava';
import { realImmediate } from '../../src/base/time/real-timers.js';
import type { ServiceLease } from '../../src/lease/service-lease.js';
import { asTerm } from '../../src/raft/brands.js';
import { LeaderWork } from '../../src/replica/leader-work.js';

function start() {
  const wills: string[] = [];
  const work = new LeaderWork({} as ServiceLease, (will) => wills.push(will));
  const end = new AbortController();
  const reported = async (): Promise<string[]> => {
    work.notify();
    await realImmediate();
    return wills;
  };
  return { work, end, reported, mandate: { term: asTerm(1), signal: end.signal, isCurrent: () => true } };
}

test('a replica stays willing if one of two loops ends, until the other holds only an ended mandate', async (t) => {
  const { work, end, mandate, reported } = start();
  work.openLoop().mandate = mandate;
  work.openLoop()[Symbol.dispose]();
  t.deepEqual(await reported(), ['willing']);
  end.abort();
  t.deepEqual(await reported(), ['willing', 'unwilling']);
});

test('a replica with two jobs is unwilling from the failure of one until its restart', async (t) => {
  const { work, mandate, reported } = start();
  work.openLoop();
  {
    using _ = work.openLoop();
    await t.throwsAsync(work.work(mandate, () => Promise.reject(new Error('failed'))));
  }
  t.deepEqual(await reported(), ['willing', 'unwilling']);
  work.openLoop();
  t.deepEqual(await reported(), ['willing', 'unwilling', 'willing']);
});
