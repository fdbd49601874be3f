/** Big clusters and busy threads. */
import test from 'ava';
import { sharedNowMs } from '../../src/base/time/clock.js';
import { Cluster } from '../../src/cluster/cluster.js';
import { quick, Watch } from './support.js';

test.serial(
  'blocking the main thread for three seconds causes no election, new term or suspicion',
  async (t) => {
    await using cluster = await Cluster.start({ ...quick, nodes: 5, electionTimeoutMs: 1500 });
    const watch = new Watch(cluster);
    const leader = await cluster.settle();
    // Earlier events may still be delivered after this point.
    const fromMs = sharedNowMs();
    const gate = new Int32Array(new SharedArrayBuffer(4));
    t.is(Atomics.wait(gate, 0, 0, 3000), 'timed-out');
    const status = await cluster.node(leader.id).status();
    t.like(status, { role: 'leader', term: leader.term });
    const telling = new Set(['suspected', 'elected', 'steppedDown', 'termAdopted', 'roundOpened']);
    t.deepEqual(
      watch.events.filter(({ atMs, type }) => atMs >= fromMs && telling.has(type)),
      [],
    );
  },
);

test.serial('64 long values at once: all are committed, and no leader is deposed', async (t) => {
  await using cluster = await Cluster.start({ nodes: 3, electionTimeoutMs: 1000 });
  const leader = await cluster.settle();
  const values = Array.from({ length: 64 }, (_, value) => String(value).padEnd(200_000));
  const places = await Promise.all(values.map((value) => cluster.propose(value)));
  t.true(places.every(({ term }) => term === leader.term));
  t.like(await cluster.waitForLeader(), leader);
});

test.serial('25 nodes elect, commit, and fail over', async (t) => {
  await using cluster = await Cluster.start({
    nodes: 25,
    store: 'memory',
    electionTimeoutMs: 2000,
    voteTimeoutMs: 500,
  });
  const watch = new Watch(cluster);
  const old = await cluster.settle();
  await cluster.propose('first');
  await cluster.crash(old.id);
  const next = await cluster.settle();
  t.true(next.term > old.term);
  const { index } = await cluster.propose('second');
  t.is((await cluster.node(next.id).status()).commitIndex, index);
  t.deepEqual(watch.all('invariantViolated'), []);
});
