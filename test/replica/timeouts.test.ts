import { inspect } from 'node:util';
import test from 'ava';
import { eventually } from '../cluster/support.js';
import { Group } from './group.js';

test.serial('a timed-out call of a replica says that its peers are gone', async (t) => {
  await using group = await Group.create();
  const [replica, ...peers] = await group.startAll();
  if (replica === undefined) throw new Error('The group has no replica');
  await replica.waitForLeader();
  await Promise.all(peers.map((peer) => peer.stop()));
  await eventually(async () => {
    const { leader, links } = await replica.status();
    return leader === null && links.every(({ connected }) => !connected);
  });
  const printed = async (call: (signal: AbortSignal) => Promise<unknown>): Promise<string> => {
    const signal = AbortSignal.timeout(5);
    const error = await call(signal).catch((thrown: unknown) => thrown);
    t.is(error, signal.reason);
    return inspect(error);
  };
  t.regex(await printed((signal) => replica.waitForLeader({ signal })), /a knows no leader.*\n {2}a: /su);
  t.regex(await printed((signal) => replica.leadership({ signal }).next()), /a had not become the leader/u);
  t.regex(await printed((signal) => replica.read(null as never, { signal })), /The read had no result yet/u);
});
