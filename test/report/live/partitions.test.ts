/** Tests what a recording says about partitions: discarded entries, and a time without a quorum. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { explain } from '../../../src/lab/analysis/explain.js';
import { sceneOf } from '../../../src/report/live/browser/scene.js';
import { ClusterTimeline } from '../../../src/report/live/browser/timeline.js';
import { followNodes } from '../../../src/report/live/node-changes.js';
import { record } from '../../../src/report/live/record.js';
import { clockOf } from '../../../src/report/live/watch-elections.js';
import { loseEntries, loseQuorum, pass } from './partitions.js';

const simulated = { engine: 'simulation', seed: 1 } as const;

function timelineOf(cluster: Cluster): ClusterTimeline {
  const timeline = new ClusterTimeline();
  const statusOf = (id: string) => cluster.node(id).status();
  const nodes = followNodes(cluster, statusOf, clockOf(cluster), Number, (event) => timeline.add(event));
  cluster.subscribe(nodes.see);
  return timeline;
}

function discardingAt(timeline: ClusterTimeline, atMs: number): string[] {
  const { nodes } = sceneOf(timeline, { atMs, speed: 0, selected: null, marked: new Set() }, 640, 400);
  return nodes
    .filter(({ markup, label }) => markup.includes('>3 discarded<') && label.includes('3 discarded'))
    .map(({ id }) => id);
}

for (const writes of [0, 2, 20])
  test(`regression: a minority visibly discards its entries after the majority's ${writes} writes`, async (t) => {
    await using cluster = await Cluster.start(simulated);
    await using recording = record(cluster);
    const timeline = timelineOf(cluster);
    const minority = await loseEntries(cluster, writes);
    const lines = (await recording.log()).match(/n\d discarded .*/gu);
    t.deepEqual(
      lines?.toSorted(),
      minority
        .toSorted()
        .map((id) => `${id} discarded its uncommitted entries 2 to 4 to match the leader's log`),
    );
    t.deepEqual(discardingAt(timeline, timeline.lastMs), minority.toSorted());
    t.deepEqual(discardingAt(timeline, timeline.lastMs + 20_000), []);
  });

test('an old leader visibly discards the entries that a snapshot replaces', async (t) => {
  await using cluster = await Cluster.start({ ...simulated, snapshotAfter: 5 });
  const timeline = timelineOf(cluster);
  const [id] = await loseEntries(cluster, 100);
  t.deepEqual(
    timeline.events.flatMap(({ text }) => text ?? []),
    [`${id} discarded its uncommitted entries 2 to 4 for the leader's snapshot`],
  );
  t.deepEqual(discardingAt(timeline, timeline.lastMs), [id]);
});

for (const design of ['standard', 'etcd', 'vanilla'] as const)
  for (const fault of ['partition', 'crash'] as const)
    test(`regression: 10 s without a quorum after a ${fault} are not blamed on refusals, design ${design}`, async (t) => {
      await using cluster = await Cluster.start({ ...simulated, design });
      await cluster.settle();
      await using recording = record(cluster);
      await loseQuorum(cluster, fault);
      const [election] = await recording.elections();
      if (election === undefined) return t.fail('no election');
      t.regex(election.explanation, /; no quorum was reachable for 100\d\d ms of that\.$/u);
      const costs = { message: [], candidateWrite: [], voterWrite: [], logWrite: [], notice: [] };
      const rounds = election.timeline?.rounds.filter(({ openedMs }) => openedMs < 9000) ?? [];
      const unwon = {
        outcome: 'nobody',
        winner: null,
        phases: null,
        electedMs: null,
        firstElectedMs: null,
      } as const;
      const timeline = election.timeline && { ...election.timeline, rounds, leaders: [] };
      t.is(
        explain({ ...election, ...unwon, timeline }, { costs }).sentence,
        'No leader was elected; no quorum was reachable.',
      );
    });

/** Each row takes the quorum away with its last fault. */
const quorumLosses: Record<
  string,
  (cluster: Cluster, ids: readonly [string, string, string]) => Promise<unknown>
> = {
  'the leader crashes last': async (cluster, ids) => {
    for (const id of ids.toReversed()) await cluster.crash(id);
  },
  'two followers crash before they miss the leader': async (cluster, [leader, ...others]) => {
    await cluster.hang(leader);
    await pass(cluster, 500);
    for (const id of others) await cluster.crash(id);
  },
  'the leader is left with one follower': async (cluster, [leader]) => {
    for (const id of cluster.nodeIds.filter((other) => other !== leader).slice(0, 3)) await cluster.crash(id);
  },
  'three nodes are isolated': async (cluster, ids) => {
    for (const id of ids) await cluster.isolate(id);
  },
};

for (const [situation, lose] of Object.entries(quorumLosses))
  test(`regression: the time without a quorum counts from its loss when ${situation}`, async (t) => {
    await using cluster = await Cluster.start({ ...simulated, electionTimeoutMs: 1000 });
    const { id } = await cluster.settle();
    await using recording = record(cluster);
    const [first, second] = cluster.nodeIds.filter((other) => other !== id) as string[] as [string, string];
    await lose(cluster, [id, first, second]);
    await pass(cluster, 8000);
    await (situation.includes('isolated') ? cluster.heal() : cluster.restart(first));
    await cluster.waitForLeader();
    const [election] = await recording.elections();
    t.regex(election?.explanation ?? '', /; no quorum was reachable for 80\d\d ms of that\.$/u);
  });

test('a follower that campaigns alone does not make a quorum unreachable', async (t) => {
  await using cluster = await Cluster.start(simulated);
  const { id } = await cluster.settle();
  await using recording = record(cluster);
  await cluster.isolate(cluster.nodeIds.find((other) => other !== id) ?? id);
  await pass(cluster, 3000);
  await cluster.crash(id);
  await cluster.heal();
  await cluster.settle();
  const [election] = await recording.elections();
  t.notRegex(election?.explanation ?? 'no quorum', /no quorum/u);
});
