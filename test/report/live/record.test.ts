import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { record } from '../../../src/lab.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';
import { readRecording } from '../../../src/report/live/recording.js';
import { simulated, temporaryFolder } from '../../cluster/support.js';
import { seedCount } from '../../support/seeded.js';

test.serial(
  'a recording has the election, a short log and the page after its cluster has stopped',
  async (t) => {
    await using folder = await temporaryFolder();
    await using cluster = await Cluster.start(simulated);
    const recording = record(cluster);
    const { id, term } = await cluster.waitForLeader();
    await cluster.setLink('*', '*', { delay: 1 });
    await cluster.partition([[id]]);
    const next = await cluster.waitForLeader({ afterTerm: term });
    await cluster.stop();

    const election = (await recording.elections()).at(-1);
    t.like(election, {
      fault: 'partition',
      leader: id,
      winner: next.id,
      faultEvent: { type: 'partitioned' },
    });
    t.true((election?.phases.detect ?? 0) > 200);
    const log = await recording.log();
    t.regex(log, /links among n1, n2 and n3: delayed by 1/u);
    t.true(
      log.split('\n').every((line) => line.length <= 80),
      log,
    );

    const file = join(folder.path, 'run.html');
    await recording.save(file);
    const timeline = new ClusterTimeline();
    for (const event of await readRecording(file)) timeline.add(event);
    const { lostMs = 0, readyMs = 0 } = timeline.events.findLast((event) => event.election)?.election ?? {};
    t.deepEqual([timeline.viewAt(lostMs).leader, timeline.viewAt(readyMs).leader], [id, next.id]);

    await t.throwsAsync(recording.save(folder.path), { code: 'resultUnwritable' });
    await t.throwsAsync(recording.save(1 as never), { code: 'invalidOption' });
    await t.throwsAsync(Reflect.apply(recording.log, recording, ['run.txt']), { code: 'invalidOption' });
    t.throws(() => record(cluster), { code: 'clusterStopped' });
  },
);

test.serial('a status that overtakes the events of its node does not undo them on the page', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'run.html');
  for (let seed = 1; seed <= seedCount(20, 3); seed += 1) {
    await using cluster = await Cluster.start({ ...simulated, seed });
    // The first poll races the first election.
    const recording = record(cluster);
    const { id: leader, term } = await cluster.waitForLeader();
    await cluster.sleep(150);
    await recording.save(file);
    const timeline = new ClusterTimeline();
    for (const event of await readRecording(file)) timeline.add(event);
    const { nodes } = timeline.viewAt(timeline.lastMs - 10);
    for (const id of cluster.nodeIds) {
      const role = id === leader ? 'leader' : 'follower';
      t.like(nodes[id], { role, term, leader, committed: 1 }, `${id} with seed ${seed}`);
    }
  }
});

test.serial('a recording has only the elections between its start and its stop', async (t) => {
  await using cluster = await Cluster.start(simulated);
  await cluster.waitForLeader();
  const recording = record(cluster);
  const leaders = [await cluster.transferLeadership(), await cluster.transferLeadership()];
  await recording.stop();
  await cluster.transferLeadership();
  t.deepEqual(
    (await recording.elections()).map(({ fault, winner }) => [fault, winner]),
    leaders.map(({ id }) => ['transfer', id]),
  );
});

test('record() of a simulated cluster repeats exactly, and its page is in virtual time', async (t) => {
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'run.html');
  const run = async (): Promise<object> => {
    await using cluster = await Cluster.start({
      engine: 'simulation',
      seed: 1,
      rules: { exitNotice: false },
    });
    const { id, term } = await cluster.settle();
    const recording = record(cluster);
    await cluster.sleep(1000);
    await cluster.crash(id);
    await cluster.waitForLeader({ afterTerm: term });
    await cluster.removeNode(id);
    await cluster.sleep(500);
    await recording.save(file);
    const elections = await recording.elections();
    t.like(elections, [{ leader: id, fault: 'crash' }]);
    return { elections, log: await recording.log(), page: await readFile(file, 'utf8') };
  };
  t.deepEqual(await run(), await run());
  const events = await readRecording(file);
  t.true(events.some(({ heardMs = [] }) => heardMs.length > 0));
  t.true(events.every(({ atMs, heardMs = [] }) => Math.max(atMs, ...heardMs) < 2500));
});

for (const policy of [{ cut: true }, { loss: 0.99 }, { delay: 3000 }])
  test(`if the old leader votes for the winner, the latency counts from the ${Object.keys(policy)} that took its quorum`, async (t) => {
    await using cluster = await Cluster.start({
      engine: 'simulation',
      nodes: 3,
      seed: 1,
      quorumPatience: 10,
    });
    const { id, term } = await cluster.settle();
    const [a = '', b = ''] = cluster.nodeIds.filter((other) => other !== id);
    const recording = record(cluster);
    // A pre-vote request would make the leader step down before it votes.
    await cluster.setLink('*', id, { loss: 1, messages: 'preVoteRequest' });
    await cluster.setLink(b, a, { loss: 1, messages: ['preVoteRequest', 'voteReply'] });
    await cluster.setLink(id, a, { loss: 1, messages: 'appendEntries' });
    await cluster.sleep(1000);
    await cluster.setLink(id, b, policy);
    await cluster.waitForLeader({ afterTerm: term });
    t.like((await recording.elections())[0], { winner: a, faultEvent: { from: id, to: b } });
  });
