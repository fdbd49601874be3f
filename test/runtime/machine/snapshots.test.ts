/** What callers see of a state machine's snapshots, in virtual time. */
import { once } from 'node:events';
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import type Scripted from '../../state-machines/scripted.js';
import { fakeRealLimits } from '../../cluster/fake-limits.js';
import { followersOf, simulated, Watch } from '../../cluster/support.js';

const stateMachine = new URL('../../state-machines/scripted.js', import.meta.url);

test.serial('a node reports a failed snapshot, keeps serving, and compacts its log later', async (t) => {
  fakeRealLimits(t);
  await using cluster = await Cluster.start<Scripted>({
    ...simulated,
    nodes: 1,
    stateMachine,
    snapshotAfter: 5,
  });
  const warned = once(process, 'warning');
  const failed = cluster.waitFor('snapshotFailed');
  await cluster.propose({ snapshots: 'throw' });
  for (let at = 0; at < 12; at += 1) await cluster.propose({ add: String(at) });
  t.like(await failed, { reason: 'not today' });
  t.regex(String(await warned), /n1 cannot take a snapshot.*not today/u);
  const taken = cluster.waitFor('snapshotTaken');
  await cluster.crash('n1');
  await cluster.restart('n1');
  t.is((await cluster.read(null)).length, 12);
  for (let at = 0; at < 6; at += 1) await cluster.propose({ snapshots: 'work' });
  await taken;
});

test.serial('a key stays deleted on a running follower that receives a snapshot', async (t) => {
  fakeRealLimits(t);
  await using cluster = await Cluster.start<Scripted>({ ...simulated, stateMachine, snapshotAfter: 10 });
  const watch = new Watch(cluster);
  await cluster.propose({ add: 'revoked' });
  const [away] = await followersOf(cluster, (await cluster.waitForLeader()).id);
  await cluster.node(away).read(null);
  await cluster.isolate(away);
  await cluster.propose({ remove: 'revoked' });
  while (watch.all('snapshotTaken').length <= 10) await cluster.propose({ add: 'kept' });
  const installed = cluster.waitFor('snapshotInstalled', { node: away });
  await cluster.heal();
  await installed;
  t.deepEqual((await cluster.node(away).read(null)).answer, ['kept']);
});
