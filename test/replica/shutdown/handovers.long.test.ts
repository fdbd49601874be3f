/** A voluntary transfer waits for the job, but not for ever, and not for a job that has asked for it. */
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import test from 'ava';
import type { Replica } from '../../../src/replica/replica.js';
import { Group, nextMandate, settledMandate, steady } from '../group.js';
import { forms, handOver, removalByFollower, removalByItself, ways } from './handovers.js';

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
          const result = await handOver(group, way, form, async ({ term }, follower, leader) => {
            // A transfer that does not wait has this much time to show.
            await setTimeout(1_000);
            terms.add(term);
            for (const replica of [follower, leader]) {
              const last =
                wayName === 'a halted state machine' ? replica.waitForLeader() : replica.propose('last');
              terms.add((await last).term);
            }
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
    test.serial(`${name} does not wait for the job of ${formName} that calls it`, async (t) => {
      await using group = await Group.create({ ...steady, windUpMs: foreverMs });
      const replicas = await group.startAll();
      const { replica } = await settledMandate(replicas);
      const { [replica.id]: _, ...others } = group.members;
      const next = nextMandate(replicas.filter((each) => each !== replica));
      const job = new EventTarget();
      void form(replica, async () => {
        await setTimeout(1);
        await ask(replica, others);
        await next;
        job.dispatchEvent(new Event('end'));
      });
      await once(job, 'end');
      t.not((await next).replica, replica);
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

test.serial(
  'stop() waits for a loop that its caller has started, but not for a callback whose loop calls it',
  async (t) => {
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

    const again = await group.start('a', { members: { a: group.members['a'] ?? '' } });
    await again.lead(() => forms['a loop'](again, () => again.stop()));
  },
);
