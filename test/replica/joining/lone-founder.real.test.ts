/** A group does not grow while a replica lists only itself in `members`. */
import test from 'ava';
import { Group, follows, steady, timeout } from '../group.js';

const refusal = {
  code: 'invalidOption',
  message: /`members` of a lists only a.*List the new members.*restart a first/u,
};

test.serial(
  'regression: a founder that lists only itself grows only after a restart with the new members',
  async (t) => {
    await using group = await Group.create(steady);
    const { a = '', b = '' } = group.members;
    const lone = await group.start('a', { members: { a } });
    await t.throwsAsync(lone.changeMembers({ a, b }), refusal, 'the call does not wait for b');
    const added = await group.start('b', { members: { a, b } });
    for (const members of [{ a, b }, { b }])
      await t.throwsAsync(lone.changeMembers(members, timeout()), refusal);
    await lone.changeMembers({ a }, timeout());
    t.like((await lone.status()).node?.configuration, { voters: ['a'], learners: [] });
    await lone.stop();
    const founder = await group.start('a', { members: { a, b }, electionTimeoutMs: 1_000 });
    await founder.changeMembers({ a, b }, timeout());
    await follows(added, founder);
  },
);

test.serial(
  'regression: no other replica adds a member while one lists only itself, but it may remove one',
  async (t) => {
    await using group = await Group.create(steady);
    const { a = '', b = '', c = '' } = group.members;
    const [first, second] = await Promise.all([group.start('a'), group.start('b'), group.start('c')]);
    await follows(first, second);
    await first.stop();
    await follows(await group.start('a', { members: { a } }), second);
    await second.changeMembers({ a, b }, timeout());
    await t.throwsAsync(second.changeMembers({ a, b, c }, timeout()), refusal);
  },
);
