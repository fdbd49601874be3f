import test from 'ava';
import { Claims } from '../../../src/lab/systems/claims.js';
import { groupOf } from '../../../src/lab/systems/group.js';

/** Each step is a number of seconds and the reply of each member to four polls a second: yes, no or none. */
function claimsAfter(steps: string, electionTimeoutMs = 150): Claims {
  const claims = new Claims(electionTimeoutMs);
  let nowMs = 0;
  for (const [, seconds, replies = ''] of steps.matchAll(/(\d+)(\S+)/gu))
    for (const endMs = nowMs + 1000 * Number(seconds); nowMs < endMs; nowMs += 250)
      for (const [at, reply] of [...replies].entries()) {
        if (reply === 'y') claims.claim(`n${at + 1}`, nowMs, nowMs + 1);
        if (reply === 'n') claims.deny(`n${at + 1}`);
      }
  return claims;
}

for (const [title, steps, members, timeoutMs] of [
  ['regression: a deposed leader that never notices', '1ynn 1-yn 11yyn', ['n1', 'n2']],
  ['two leaders that give up in the end', '11yny 5nny', ['n1', 'n3']],
  ['two leaders of which one is often paused', '1yyn 3-yn '.repeat(7), ['n1', 'n2']],
  ['two leaders for 20 long timeouts', '41yyn', ['n1', 'n2'], 2000],
  ['one leader', '60ynn', null],
  ['a deposed leader that notices after 9 s', '1ynn 9yyn 60nyn', null],
  ['a deposed leader that notices within 20 long timeouts', '39yyn', null, 2000],
  ['a stale claim after a long pause', '1ynn 60-yn 1yyn 1nyn', null],
  ['a leader that never replies again', '1ynn 60-yn', null],
  ['many short overlaps', '5yyn 1nyn 5yyn 1ynn '.repeat(10), null],
  ['a chain of short overlaps', '6yyn 6nyy 6yny '.repeat(3), null],
] as const)
  test(`${title}: ${members === null ? 'no defect' : 'several leaders'}`, (t) => {
    const { severalLeaders, found } = claimsAfter(steps, timeoutMs);
    t.deepEqual(severalLeaders?.members ?? null, members);
    t.is(found.aborted, members !== null);
  });

test('regression: a claim ends with its process, and a yes for a suspended member is none', async (t) => {
  const pids = new Map<string, number | null>([['n1', null]]);
  const system = { name: 'any', describe: () => '', start: () => Promise.reject(new Error('unused')) };
  const group = groupOf(
    system,
    { leads: async () => true },
    { ids: [...pids.keys()], electionTimeoutMs: 150, heartbeatMs: 30 },
    (id) => pids.get(id) ?? null,
  );
  const claimantsAfter = async (id: string): Promise<string> => {
    await group.leads(id, new AbortController().signal);
    return group.claims.claimants.join();
  };
  t.is(await claimantsAfter('n1'), '');
  pids.set('n1', 1).set('n2', 2);
  t.deepEqual([await claimantsAfter('n1'), await claimantsAfter('n2')], ['n1', 'n1,n2']);
  pids.set('n1', 3);
  // The claim of the new process is the younger one.
  t.is(await claimantsAfter('n1'), 'n2,n1');
});
