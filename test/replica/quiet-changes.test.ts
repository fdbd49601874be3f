/** A membership change as docs/members.md describes it raises no alarm on any replica. */
import { join } from 'node:path';
import test from 'ava';
import type { Replica } from '../../src/replica/replica.js';
import { Group } from './group.js';

/** A new member has ten election timeouts to connect and reply, and the default is too short on a busy machine. */
const timing = { electionTimeoutMs: 1000, heartbeatMs: 30 };

test('no replica rejects a message while members are added, removed and replaced', async (t) => {
  await using group = await Group.create();
  const { a = '', b = '', c = '' } = group.members;
  const options = { signal: AbortSignal.timeout(60_000) };
  const rejected: string[] = [];
  const start = async (id: string, members: Record<string, string>, folder = id): Promise<Replica> => {
    const replica = await group.start(id, { ...timing, members, dataDir: join(group.path, folder) });
    replica.subscribe((event) => {
      if (event.type === 'messageRejected') rejected.push(`${id}: ${JSON.stringify(event)}`);
    });
    return replica;
  };
  const change = async (what: string, caller: Replica, members: Record<string, string>): Promise<void> => {
    await caller.changeMembers(members, options);
    await caller.propose({ set: 'key', to: what }, options);
    t.deepEqual(rejected.splice(0), [], what);
  };

  const first = await start('a', { a });
  await first.waitForLeader(options);
  const [second, third] = await Promise.all([start('b', { a, b, c }), start('c', { a, b, c })]);
  await change('a sole voter adds two members', first, { a, b, c });
  await third.stop();
  const fourth = await start('d', { a, b, d: c });
  await change('a follower replaces a member by another', second, { a, b, d: c });
  await change('the newcomer removes the first leader', fourth, { b, d: c });
  await first.stop();
  await start('c', { b, c: a, d: c }, 'empty');
  await change('a name returns with an empty folder', fourth, { b, c: a, d: c });
});
