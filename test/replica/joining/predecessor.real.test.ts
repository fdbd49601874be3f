/** A start keeps the ports and the store that it has waited for, so that no other start gets between. */
import { join } from 'node:path';
import test from 'ava';
import { ElectorateError } from '../../../src/base/errors.js';
import { awaitPredecessor, type WaitOutcome } from '../../../src/replica/joining/predecessor.js';
import { resolveReplicaOptions, type ReplicaOptions } from '../../../src/replica/options.js';
import { Replica } from '../../../src/replica/replica.js';
import { Group } from '../group.js';

/** Returns the options of a sole voter that does not wait, and two more addresses. */
function sceneIn({ members, path }: Group) {
  const { a = '', b = '', c = '' } = members;
  const options = { id: 'a', group: 'g', members: { a }, dataDir: join(path, 'a'), predecessorTimeoutMs: 0 };
  return { options, b, c };
}

function wait(options: ReplicaOptions, isCancelled = false): Promise<WaitOutcome> {
  return awaitPredecessor(resolveReplicaOptions(options), { isCancelled: () => isCancelled, onSlow() {} });
}

function release(outcome: WaitOutcome): void {
  if (outcome instanceof DisposableStack) outcome.dispose();
}

for (const [shared, code] of [
  ['peer port', 'startFailed'],
  ['monitor port', 'startFailed'],
  ['store', 'storeLocked'],
] as const) {
  test.serial(
    `a ${shared} is in use from the end of one wait, and a failed wait keeps nothing`,
    async (t) => {
      await using group = await Group.create();
      const { options, b, c } = sceneIn(group);
      await using founder = await Replica.start(options);
      await founder.propose(1);
      await founder.stop();
      const first = shared === 'monitor port' ? { ...options, monitorAt: b } : options;
      const second = {
        ...options,
        monitorAt: b,
        ...(shared !== 'peer port' && { listen: c }),
        ...(shared !== 'store' && { dataDir: join(group.path, 'other') }),
      };

      const reserved = await wait(first);
      const refused = await wait(second);
      release(reserved);
      release(refused);
      t.is(refused instanceof ElectorateError && refused.code, code);
      await using replica = await Replica.start(second);
      await t.notThrowsAsync(replica.propose(2));
    },
  );
}

test.serial('a cancelled wait takes nothing, even if all is free', async (t) => {
  await using group = await Group.create();
  const outcome = await wait(sceneIn(group).options, true);
  release(outcome);
  t.is(outcome, 'cancelled');
});

test.serial('a replica does not wait for its own port', async (t) => {
  await using group = await Group.create();
  const { options, b } = sceneIn(group);
  for (const more of [
    { monitorAt: options.members.a },
    { monitorAt: b, listen: b },
    { monitorAt: b.replace('127.0.0.1', '0.0.0.0'), listen: b },
  ])
    await t.throwsAsync(Replica.start({ ...options, ...more }), {
      code: 'invalidOption',
      message:
        /^Expected `monitorAt` to have another port than the one for peers \(127\.0\.0\.1:\d+\), got '/u,
    });
});
