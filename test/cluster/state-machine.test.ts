/** What a state machine gets from a real machine: a thread of its own, and snapshots in files. */
import test from 'ava';
import { Cluster } from '../../src/cluster/cluster.js';
import { bringFarBehind, count, counter } from './counting.js';
import type Counter from './entries/counter.js';
import { quick, temporaryFolder, Watch } from './support.js';

test.serial('a command that blocks for longer than the election timeout causes no election', async (t) => {
  await using cluster = await Cluster.start<Counter>({ ...quick, ...counter });
  const leader = await cluster.settle();
  const watch = new Watch(cluster);
  const { term } = await cluster.propose({ blockMs: 3 * Number(quick.electionTimeoutMs) });
  t.is(term, leader.term);
  t.deepEqual(watch.all('suspected'), []);
});

test.serial('snapshots work on disk, and a restarted cluster resumes from them', async (t) => {
  await using folder = await temporaryFolder();
  const options = { ...quick, ...counter, store: 'disk', dataDir: folder.path } as const;
  const first = await Cluster.start<Counter>(options);
  await bringFarBehind(t, first);
  await first.stop();
  await t.throwsAsync(Cluster.start({ ...options, stateMachine: undefined }), { code: 'stateMachineFailed' });
  await using second = await Cluster.start<Counter>(options);
  t.is(await second.read(null), 100);
  t.is(await count(second, 1), 101);
});
