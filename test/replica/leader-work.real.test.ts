/** Tests the `lead` callback: how it fails, and how leadership is transferred. */
import test from 'ava';
import type { Replica } from '../../src/replica/replica.js';
import { eventually } from '../cluster/support.js';
import { Group, settledMandate, steady } from './group.js';

test.serial(
  'leadership is transferred to the named replica, and stays if no voter can take it',
  async (t) => {
    await using group = await Group.create(steady);
    const replicas = await group.startAll();
    await Promise.all(replicas.map((replica) => replica.propose({ set: 'key', to: 0 })));
    const { replica: first, mandate } = await settledMandate(replicas);
    const [second, third] = replicas.filter((replica) => replica !== first) as [Replica, Replica];
    await eventually(
      async () => (await first.status()).node?.peers.every(({ matchIndex }) => matchIndex > 0) === true,
    );
    await t.throwsAsync(second.transferLeadership(first.id), { code: 'notLeader' });
    for (const id of ['x', first.id])
      await t.throwsAsync(first.transferLeadership(id), { code: 'transferFailed' });
    await t.throwsAsync(first.transferLeadership(undefined, { signal: AbortSignal.abort(new Error('No')) }));
    t.is(mandate.signal.reason, undefined);
    t.is((await first.transferLeadership(third.id)).id, third.id);
    t.true(mandate.signal.aborted);
  },
);

test.serial(
  'a proposal aborted by the signal does not count as a failure of the lead callback',
  async (t) => {
    await using group = await Group.create(steady);
    const replica = await group.start('a', { members: { a: group.members['a'] ?? '' } });
    const leading = replica.lead(async ({ signal }) => {
      await replica.propose({ set: 'a', to: 1 });
      setImmediate(() => void replica.stop());
      for (;;) await replica.propose({ set: 'a', to: 2 }, { signal });
    });
    await t.notThrowsAsync(leading);
  },
);

test.serial(
  'a lead callback that throws at once and is restarted repeatedly does not starve the event loop',
  async (t) => {
    await using group = await Group.create(steady);
    const replica = await group.start('a', { members: { a: group.members['a'] ?? '' } });
    let turns = 0;
    const fail = (): never => {
      setImmediate(() => (turns += 1));
      throw new Error('No database');
    };
    for (let run = 0; run < 3; run += 1) await t.throwsAsync(replica.lead(fail), { message: 'No database' });
    t.is(turns, 3);
  },
);

test.serial('SIGTERM calls a `stop` that the service has wrapped', async (t) => {
  await using group = await Group.create(steady);
  const replica = await group.start('a', { members: { a: group.members['a'] ?? '' }, stopOnSigterm: true });
  const stop = replica.stop.bind(replica);
  let calls = 0;
  replica.stop = () => {
    calls += 1;
    return stop();
  };
  // A handler of the service keeps the process alive.
  process.once('SIGTERM', () => {});
  process.emit('SIGTERM', 'SIGTERM');
  t.is(calls, 1);
});

test.serial(
  'regression: no loop of calls that settle at once starves timers, before or after the stop',
  async (t) => {
    await using group = await Group.create(steady);
    const replica = await group.start('a', { members: { a: group.members['a'] ?? '' } });
    await replica.leadership().next();
    const finished = replica.leadership();
    await finished.return();
    const calls: (() => Promise<unknown>)[] = [
      () => replica.waitForLeader(),
      () => replica.leadership().next(),
      () => finished.next(),
      () => replica.status(),
      () => replica.propose({ set: 'a', to: 1 }),
      () => replica.read(null as never),
      () => replica.transferLeadership(),
      () => replica.changeMembers({}),
    ];
    for (const call of [
      ...calls,
      () => replica.stop(),
      () => replica.stop(),
      () => replica.lead(() => {}),
      ...calls,
    ]) {
      const turn = { hasPassed: false };
      setImmediate(() => (turn.hasPassed = true));
      for (let count = 0; count < 2_000 && !turn.hasPassed; count += 1) await call().catch(() => {});
      t.true(turn.hasPassed, String(call));
    }
  },
);
