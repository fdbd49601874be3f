/** Replicas with empty folders form a second group while the first is down, and then the first returns. */
import { join } from 'node:path';
import type { ElectorateError } from '../../../src/base/errors.js';
import { fetchGroupStatus } from '../../../src/replica/health/group-status.js';
import { firstTermAt } from '../../../src/replica/joining/first-term.js';
import { eventually } from '../../cluster/support.js';
import { testRequiring } from '../../support/requirements.js';
import { follows, Group, timeout, writeToAll } from '../group.js';

const twoGroups = /Two groups have this name\. To tell which holds the data/u;
// Under a clock from before the release, all groups have the same first term.
const withClock = testRequiring({
  trait: 'a clock past the release date',
  isPresent: firstTermAt(Date.now()) > firstTermAt(0),
});

// The order of the terms decides which side refuses the other.
for (const order of ['newer', 'older'] as const)
  withClock(
    `regression: a group and a lone ${order} one of its name both say so, and keep running`,
    async (t) => {
      await using group = await Group.create();
      const { a: atA = '', ...others } = group.members;
      const startAlone = () => group.start('a', { members: { a: atA }, dataDir: join(group.path, 'second') });
      const formings = [() => group.startAll(), async () => [await startAlone()]];
      for (const form of order === 'newer' ? formings : formings.toReversed()) {
        const term = await writeToAll(await form());
        await group.stopAll();
        await eventually(async () => firstTermAt(Date.now()) > term + 2);
      }
      const [a, b, c] = await Promise.all([startAlone(), group.start('b'), group.start('c')]);
      for (const replica of [a, b, c]) {
        await replica.propose({ set: 'x', to: 2 }, timeout());
        await eventually(async () => {
          const { otherGroup = '', waitsFor } = await replica.status();
          return twoGroups.test(otherGroup) && waitsFor === null;
        });
      }
      const { otherGroup = '' } = await b.status();
      t.regex(otherGroup, /a at \S+ is in \{a\}, formed 20\S+; b at \S+ is in \{a, b, c\}, formed 20/u);
      // The link has the finding once a has refused the next connection.
      for (const replica of [b, c])
        await eventually(async () => {
          const status = await replica.status();
          return status.links.find(({ id }) => id === 'a')?.problem === status.otherGroup;
        });
      const error = await t.throwsAsync(a.changeMembers(group.members, timeout()), {
        code: 'storeForeign',
        message: twoGroups,
      });
      t.notRegex(error.message, /stop [bc]\b/iu);

      const { leader, members } = await fetchGroupStatus(others['b'] ?? '', null);
      t.not(leader?.id, 'a');
      t.regex(members[0]?.problems[0] ?? '', /another group than b/u);
      t.deepEqual(
        members.map(({ problems }) => problems.filter((text) => twoGroups.test(text)).length),
        [1, 1, 1],
      );

      await a.stop();
      const replaced = await group.start('a', { dataDir: join(group.path, 'third') });
      await eventually(async () => !('otherGroup' in (await b.status())));
      await b.changeMembers(others, timeout());
      // On a busy machine, the new replica's threads can take longer to start than the leader waits for them.
      await eventually(() =>
        b.changeMembers(group.members, timeout()).then(
          () => true,
          (failure: ElectorateError) => (failure.code === 'catchUpFailed' ? false : Promise.reject(failure)),
        ),
      );
      await follows(replaced, b);
    },
  );
