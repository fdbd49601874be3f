/** `mandate.propose` writes in its own term or not at all. */
import { once } from 'node:events';
import test from 'ava';
import { ElectorateError } from '../../src/base/errors.js';
import type { Mandate } from '../../src/replica/mandate.js';
import type { Replica } from '../../src/replica/replica.js';
import { Group, nextMandate, settledMandate, steady } from './group.js';

const offset = (to: number): { set: string; to: number } => ({ set: 'offset', to });
const offsetAt = async (replica: Replica): Promise<unknown> => await replica.read({ get: 'offset' } as never);

async function startAlone(group: Group): Promise<Replica> {
  return await group.start('a', { members: { a: group.members['a'] ?? '' } });
}

test.serial(
  'regression: a deposed job cannot overwrite its successor, even if its replica leads again',
  async (t) => {
    await using group = await Group.create(steady);
    const replicas = await group.startAll();
    const first = await settledMandate(replicas);
    t.like(await first.mandate.propose(offset(7)), { term: first.mandate.term, result: true });

    const expectRefusal = async (): Promise<void> => {
      const error = await t.throwsAsync(first.mandate.propose(offset(8)), { code: 'leadershipLost' });
      t.regex(error.message, /^The value was not committed\. This replica is no longer the leader/u);
      t.is(error.cause, first.mandate.signal.reason);
      t.deepEqual(await offsetAt(first.replica), { offset: 21 });
    };
    await first.replica.transferLeadership();
    const second = await nextMandate(replicas);
    await second.mandate.propose(offset(21));
    await expectRefusal();

    await second.replica.transferLeadership(first.replica.id);
    await nextMandate([first.replica]);
    await expectRefusal();
  },
);

test.serial(
  'a write without a quorum may be committed, and its error is no failure of the job',
  async (t) => {
    await using group = await Group.create(steady);
    const replicas = await group.startAll();
    const { replica } = await settledMandate(replicas);
    const failed = Promise.withResolvers<{ error: unknown; mandate: Mandate }>();
    const warnings: string[] = [];
    replica.subscribe(({ type }) => void (type === 'workErrorIgnored' && warnings.push(type)));

    const job = replica.lead(async (mandate) => {
      await Promise.all(replicas.filter((each) => each !== replica).map((each) => each.stop()));
      await mandate.propose(offset(1)).catch((error: unknown) => {
        failed.resolve({ error, mandate });
        throw error;
      });
    });
    const { error, mandate } = await failed.promise;
    t.like(error, { code: 'outcomeUnknown', cause: mandate.signal.reason });
    t.regex(String(error), /may or may not be committed/u);
    await t.throwsAsync(mandate.propose(offset(2)), { code: 'leadershipLost' });
    await replica.stop();
    await t.notThrowsAsync(job);
    t.deepEqual(warnings, []);
  },
);

test.serial('a job saves its last offset during stop(), and cannot write afterwards', async (t) => {
  await using group = await Group.create(steady);
  const replica = await startAlone(group);
  const began = Promise.withResolvers<Mandate>();
  const job = replica.lead(async (mandate) => {
    began.resolve(mandate);
    await once(mandate.signal, 'abort');
    await mandate.propose(offset(5));
  });
  const mandate = await began.promise;
  await Promise.all([replica.stop(), job]);

  await t.throwsAsync(mandate.propose(offset(6)), { code: 'leadershipLost' });
  t.deepEqual(await offsetAt(await startAlone(group)), { offset: 5 });
});

test.serial(
  'regression: after windUpMs, a write does not wait behind calls that wait for a leader',
  async (t) => {
    await using group = await Group.create({ ...steady, windUpMs: 100 });
    const replicas = await group.startAll();
    const { replica, mandate } = await settledMandate(replicas);
    await replica.transferLeadership();
    await Promise.all(replicas.filter((each) => each !== replica).map((each) => each.stop()));
    const end = new AbortController();
    const waiting = Promise.allSettled(
      Array.from({ length: 200 }, () => replica.propose(offset(1), { signal: end.signal })),
    );
    await t.throwsAsync(mandate.propose(offset(2)), { code: 'leadershipLost' });
    end.abort();
    await waiting;
  },
);

test.serial('a bad call is refused as by replica.propose, and leaves the lease alone', async (t) => {
  await using group = await Group.create({ ...steady, maxValueBytes: 1_000 });
  const { mandate } = await nextMandate([await startAlone(group)]);
  const reason = new Error('cancelled');

  await t.throwsAsync(mandate.propose('x'.repeat(2_000)), { code: 'valueTooLarge' });
  await t.throwsAsync(mandate.propose({ sett: 'offset' }), { code: 'commandFailed' });
  await t.throwsAsync(mandate.propose(1n), { instanceOf: ElectorateError, code: 'invalidOption' });
  await t.throwsAsync(mandate.propose(offset(1), { timeout: 5 } as never), { code: 'invalidOption' });
  await t.throwsAsync(mandate.propose(offset(1), { signal: AbortSignal.abort(reason) }), { is: reason });
  t.true(mandate.isCurrent());
  const { propose } = mandate;
  t.like(await propose(offset(2)), { result: true });
});
