/** Tests the `lead` callback: when it starts, and what waits for it to end. */
import { EventEmitter, on, once } from 'node:events';
import test from 'ava';
import type { Replica } from '../../src/replica/replica.js';
import { eventually } from '../cluster/support.js';
import { Group, settledMandate, steady } from './group.js';

/** A timeout so long that a test hangs if it wrongly waits for it. */
const foreverMs = 10 ** 9;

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
  'a transfer or stop does not wait for the lead callback that requested it, but waits for others',
  async (t) => {
    await using group = await Group.create(steady);
    const replicas = await group.startAll({ windUpMs: foreverMs });
    await settledMandate(replicas);
    const handedOver: string[] = [];
    const begun = new EventEmitter();
    const leading = replicas.map(async (replica) => {
      await replica.lead(async ({ signal }) => {
        if (handedOver.length === 0) {
          handedOver.push(replica.id);
          const next = await replica.transferLeadership();
          t.true(signal.aborted);
          handedOver.push(next.id);
        } else {
          // The transfer waits for a leader. If both successors stopped first, there would never be one.
          await eventually(async () => handedOver.length === 2);
          await replica.stop();
          begun.emit('stopped');
        }
      });
    });
    await once(begun, 'stopped');
    t.not(handedOver[0], handedOver[1]);
    await Promise.all(replicas.map((replica) => replica.stop()));
    await Promise.all(leading);
  },
);

test.serial('a lead callback that ignores its signal is awaited for at most windUpMs', async (t) => {
  await using group = await Group.create(steady);
  const replicas = await group.startAll({ windUpMs: 1 });
  await settledMandate(replicas);
  const begun = new EventEmitter();
  for (const replica of replicas)
    void replica.lead(async () => {
      begun.emit('begins', replica);
      await new Promise(() => {});
    });
  const begins = on(begun, 'begins');
  const { value: [first] = [] } = (await begins.next()) as { value?: [Replica] };
  await first?.stop();
  const { value: [next] = [] } = (await begins.next()) as { value?: [Replica] };
  t.not(next?.id, first?.id);
});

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
