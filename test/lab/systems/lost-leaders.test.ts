import test from 'ava';
import { groupOf, type Adapter } from '../../../src/lab/systems/group.js';
import { LostLeaders } from '../../../src/lab/systems/lost-leaders.js';

const ids = ['n1', 'n2', 'n3'];

/**
 * Each step has each member's reply: yes, no, an error (`-`), or a no after the poll has timed out (`t`). `fault` and
 * `restart` concern n1.
 */
async function lossesIn(steps: string): Promise<number> {
  let replies = '';
  let pid = 1;
  const leads = async (id: string): Promise<boolean> => {
    if (replies[ids.indexOf(id)] === '-') throw new Error('No reply');
    return replies[ids.indexOf(id)] === 'y';
  };
  const settings = { ids, electionTimeoutMs: 150, heartbeatMs: 30 };
  const group = groupOf({} as Adapter, { leads }, settings, (id) => (id === 'n1' ? pid : 0));
  for (replies of steps.split(' ')) {
    if (replies === 'fault') group.lostLeaders.beginFault('n1');
    else if (replies === 'restart') pid += 1;
    else
      for (const [at, id] of ids.entries())
        await group
          .leads(id, replies[at] === 't' ? AbortSignal.abort() : new AbortController().signal)
          .catch(() => {});
  }
  return group.lostLeaders.take();
}

for (const [title, steps, count] of [
  ['a missed poll is no loss', 'ynn -nn --- tnn ynn', 0],
  ['a disorderly start is no loss', 'y-- ny- nyy nny', 0],
  ['an injected fault is no loss', 'ynn fault -yn yyn nyn', 0],
  ["a killed leader's stale claim is no loss", 'ynn fault -yn restart yyn nyn', 0],
  ["a follower's restart is no loss", 'nyn restart nyn', 0],
  ['a leader that is replaced counts once', 'ynn -yn yyn nyn nyn', 1],
  ['a leader that steps down and returns counts', 'ynn nnn ynn', 1],
  ['a leader that restarts and wins again counts', 'ynn restart ynn', 1],
  ['a fault excuses only one leadership', 'ynn fault nyn ynn nny', 2],
] as const)
  test(title, async (t) => void t.is(await lossesIn(steps), count));

test('a no that a later yes has overtaken is no loss, and a loss is taken once', (t) => {
  const losses = new LostLeaders(1);
  losses.record('n1', { leads: true, pid: 1, askedMs: 2, repliedMs: 3 });
  losses.record('n1', { leads: false, pid: 1, askedMs: 1, repliedMs: 4 });
  t.is(losses.take(), 0);
  losses.record('n1', { leads: false, pid: 1, askedMs: 5, repliedMs: 6 });
  t.deepEqual([losses.take(), losses.take()], [1, 0]);
});
