/** A group gets its first state machine one replica at a time, so its leader may have none yet. */
import test from 'ava';
import { Group, settledMandate, steady, timeout } from './group.js';

test.serial('a leader without a state machine refuses reads, and marks results as lost', async (t) => {
  await using group = await Group.create(steady);
  const replicas = await group.startAll({ stateMachine: null });
  const { replica: leader } = await settledMandate(replicas);
  const [replaced, plain] = replicas.filter((replica) => replica !== leader);
  if (replaced === undefined || plain === undefined) throw new Error('Expected two followers');
  await replaced.stop();
  const upgraded = await group.start(replaced.id);
  const message = /has no `stateMachine`/u;

  const { result, resultLost } = await upgraded.propose({ set: 'color', to: 'red' }, timeout());
  t.is(result, undefined);
  t.regex(resultLost ?? '', message);
  await t.throwsAsync(upgraded.read({ get: 'color' } as never, timeout()), {
    code: 'queryFailed',
    message: new RegExp(`^The leader ${leader.id} ${message.source}`, 'u'),
  });
  // A caller without a state machine expects no result.
  for (const replica of [leader, plain])
    t.deepEqual(Object.keys(await replica.propose({ set: 'size', to: 1 }, timeout())), [
      'index',
      'term',
      'result',
    ]);

  await leader.transferLeadership(upgraded.id, timeout());
  t.deepEqual(await upgraded.read({ get: 'color' } as never, timeout()), { color: 'red' } as never);
  t.false('resultLost' in (await upgraded.propose({ set: 'color', to: 'blue' }, timeout())));
});
