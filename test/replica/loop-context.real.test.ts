/** A loop over `leadership()` tracks async contexts only while its body runs, and still knows who calls `stop()`. */
import { executionAsyncId } from 'node:async_hooks';
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import type { Replica } from '../../src/replica/replica.js';
import { eventually } from '../cluster/support.js';
import { Group, steady } from './group.js';

/** A test hangs if it wrongly waits for this timeout. */
const options = { ...steady, windUpMs: 10 ** 9 };

/** Promises have async ids only while something tracks them. */
async function isUntracked(): Promise<boolean> {
  await Promise.resolve();
  return executionAsyncId() === 0;
}

/** Starts a loop on a replica that cannot lead yet, and waits until promises are no longer tracked. */
async function startWaiting(group: Group, loop: (replica: Replica) => Promise<void>): Promise<Replica> {
  const replica = await group.start('a');
  void loop(replica);
  await eventually(isUntracked);
  return replica;
}

test.serial(
  'regression: a loop that waits slows no promise, and its body may then call stop()',
  async (t) => {
    await using group = await Group.create(options);
    const job = new EventTarget();
    const stopped = once(job, 'stopped');
    await startWaiting(group, async (replica) => {
      for await (const _ of replica.leadership()) {
        job.dispatchEvent(new Event('began'));
        await setImmediate();
        await replica.stop();
        job.dispatchEvent(new Event('stopped'));
      }
    });
    await leadWithA(group, job);
    await t.notThrowsAsync(stopped);
  },
);

test.serial('a stop() after an await from before the term waits for the body', async (t) => {
  await using group = await Group.create(options);
  const job = new EventTarget();
  let hasEnded = false;
  const a = await startWaiting(group, async (replica) => {
    for await (const { signal } of replica.leadership()) {
      job.dispatchEvent(new Event('began'));
      await once(signal, 'abort');
      // A `stop()` that does not wait transfers leadership before or right after this write.
      await replica.propose({ set: 'key', to: 0 });
      await replica.propose({ set: 'key', to: 1 });
      hasEnded = (await replica.status()).node?.role === 'leader';
    }
  });
  // Only the continuation of an `await` shares the untracked context. A callback of `then` gets its own.
  const stopped = (async () => {
    await once(job, 'began');
    await a.stop();
  })();
  await leadWithA(group, job);
  await stopped;
  t.true(hasEnded);
});

/** Starts the peers, and makes the one that is elected transfer leadership to a, until the job has begun. */
async function leadWithA(group: Group, job: EventTarget): Promise<void> {
  let hasBegun = false;
  job.addEventListener('began', () => (hasBegun = true));
  const [b] = await Promise.all([group.start('b'), group.start('c')]);
  await eventually(async () => {
    const { id } = await b.waitForLeader();
    if (id !== 'a' && !hasBegun)
      await group.running
        .get(id)
        ?.transferLeadership('a')
        .catch(() => {});
    return hasBegun;
  });
}
