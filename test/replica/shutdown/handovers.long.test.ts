/** A voluntary transfer waits for the job, but not for ever. */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import test from 'ava';
import type { Replica } from '../../../src/replica/replica.js';
import { Group, nextMandate, settledMandate, steady } from '../group.js';
import { forms, handOver, removalByFollower, removalByItself, ways, type Scene } from './handovers.js';

/** A timeout so long that a test hangs if it wrongly waits for it. */
const foreverMs = 10 ** 9;
const never = (): Promise<never> => new Promise(() => {});

/** Some transfers wait for ten election timeouts, which would take too long with `steady`. */
const brisk = { electionTimeoutMs: 700 };

/** How often a case runs if stalls of the machine end the lease before the transfer does. */
const maxRuns = 5;

for (const [formName, form] of Object.entries(forms)) {
  for (const [wayName, way] of Object.entries(ways))
    test.serial(
      `regression: after ${wayName}, a leader commits writes until the job of ${formName} has ended`,
      async (t) => {
        for (let run = 1; run <= maxRuns; run += 1) {
          await using group = await Group.create({ ...brisk, windUpMs: foreverMs });
          const terms = new Set<number>();
          const result = await handOver(group, way, form, async ({ term, propose }, follower, leader) => {
            // A transfer that does not wait has this much time to show.
            await setTimeout(1_000);
            terms.add(term);
            const calls =
              wayName === 'a halted state machine'
                ? [follower.waitForLeader(), leader.waitForLeader()]
                : [follower.propose('last'), leader.propose('last'), propose('last')];
            // A write fails only in a disturbed run.
            for (const last of await Promise.allSettled(calls))
              terms.add(last.status === 'fulfilled' ? last.value.term : 0);
          });
          if (result.wasDisturbed && run < maxRuns) continue;
          t.like(result, { wasDisturbed: false, overlaps: false });
          t.not(result.next, 'a');
          t.is(terms.size, 1);
          return;
        }
      },
    );

  test.serial(`a removed leader waits no longer than windUpMs for the job of ${formName}`, async (t) => {
    await using group = await Group.create({ ...steady, windUpMs: 100 });
    t.like(await handOver(group, removalByFollower, form, never), {
      next: 'b',
      overlaps: true,
    });
  });

  for (const [name, ask] of Object.entries<
    (replica: Replica, others: Record<string, string>) => Promise<unknown>
  >({
    stop: (replica) => replica.stop(),
    transferLeadership: (replica) => replica.transferLeadership(),
    changeMembers: (replica, others) => replica.changeMembers(others),
  }))
    test.serial(`regression: ${name} waits for the job of ${formName} whose timer calls it`, async (t) => {
      await using group = await Group.create({ ...steady, windUpMs: foreverMs });
      const replicas = await group.startAll();
      const { replica } = await settledMandate(replicas);
      const { [replica.id]: _, ...others } = group.members;
      const next = nextMandate(replicas.filter((each) => each !== replica));
      let hasEnded = false;
      let asked: unknown;
      void form(replica, async ({ signal }) => {
        asked = setTimeout(1).then(() => ask(replica, others));
        await once(signal, 'abort');
        // A transfer that does not wait has this much time to show.
        await setTimeout(1_000);
        hasEnded = true;
      });
      await next;
      t.true(hasEnded);
      await asked;
    });

  test.serial(`a job of ${formName} that awaits its own stop() continues after windUpMs`, async (t) => {
    await using group = await Group.create({ ...steady, windUpMs: 100 });
    const replica = await group.start('a', { members: { a: group.members['a'] ?? '' } });
    await t.notThrowsAsync(form(replica, () => replica.stop()));
  });

  test.serial(`the job of ${formName} outlasts the halt of its state machine while it writes`, async (t) => {
    await using group = await Group.create({ ...steady, windUpMs: foreverMs });
    const way = {
      trouble: ways['a halted state machine']?.trouble ?? '',
      async begin({ mandate }: Scene) {
        t.regex((await mandate.propose('trouble')).resultLost ?? '', /waits for/u);
        const error = await t.throwsAsync(mandate.propose('next'), { code: 'leadershipLost' });
        t.is(error.cause, mandate.signal.reason);
      },
    };
    t.like(await handOver(group, way, form, () => setTimeout(1_000)), {
      wasDisturbed: false,
      overlaps: false,
    });
  });
}

test.serial(
  'a removed leader keeps its followers for longer than they keep another removed member',
  async (t) => {
    await using group = await Group.create({ ...steady, windUpMs: foreverMs });
    const result = await handOver(group, removalByItself, forms.lead, () => setTimeout(15_000));
    t.like(result, { overlaps: false });
  },
);

test.serial('nothing waits for a caller of next(), or for a loop that has exited', async (t) => {
  await using group = await Group.create({ ...steady, windUpMs: foreverMs });
  const replica = await group.start('a', { members: { a: group.members['a'] ?? '' } });
  await replica.leadership().next();
  for await (const _ of replica.leadership()) break;
  await t.notThrowsAsync(replica.stop());
});

test.serial('stop() waits for a loop that its caller has started', async (t) => {
  await using group = await Group.create({ ...steady, windUpMs: foreverMs });
  const replica = await group.start('a', { members: { a: group.members['a'] ?? '' } });
  let hasEnded = false;
  const loop = forms['a loop'](replica, async ({ signal }) => {
    await once(signal, 'abort');
    await setTimeout(500);
    hasEnded = true;
  });
  await replica.leadership().next();
  await Promise.all([replica.stop().then(() => t.true(hasEnded)), loop]);
});
