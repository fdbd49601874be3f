/** A replica refuses every argument that it cannot use. */
import test from 'ava';
import { Replica } from '../../../src/index.js';
import { Group, steady } from '../../replica/group.js';
import { inert } from '../../state-machines/inert.js';
import { Data, expectRefusals } from './wrong-calls.js';

const limits = { timeoutMs: 60_000, signal: new AbortController().signal };

test.serial('every method of a replica refuses a mistyped call, and changes nothing', async (t) => {
  await using group = await Group.create(steady);
  const members = { a: group.members['a'] ?? '' };
  const replica = await group.start('a', { members, stateMachine: inert });
  const { term } = await replica.waitForLeader();
  const { index } = await replica.propose(1);

  const options = { id: 'a', group: 'other', dataDir: replica.options.dataDir };
  await expectRefusals(t, Replica, { start: [{ ...options, members }, limits] });
  await expectRefusals(t, replica, {
    lead: [() => t.fail('the job has begun')],
    leadership: [limits],
    transferLeadership: ['b', limits],
    waitForLeader: [{ afterTerm: 0, ...limits }],
    propose: [1, limits],
    read: [1, limits],
    changeMembers: [new Data(members), limits],
    status: [limits],
    subscribe: [() => {}],
    stop: [],
  });
  t.like(await replica.propose(2), { term, index: index + 1 });
});

test.serial('a bound `stop` of a replica works as a signal handler', async (t) => {
  await using group = await Group.create(steady);
  const replica = await group.start('a');
  await Reflect.apply(replica.stop, replica, ['SIGTERM', 15]);
  await t.throwsAsync(replica.propose(1), { code: 'clusterStopped' });
});

test.serial('without a state machine, the read of a replica is refused', async (t) => {
  await using group = await Group.create(steady);
  const replica = await group.start('a', { stateMachine: undefined });
  await t.throwsAsync(replica.read(null as never, { timeoutMs: 5000 }), {
    code: 'invalidOption',
    message: /`stateMachine`/u,
  });
});
