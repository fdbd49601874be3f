import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { explain, record } from '../../../src/lab.js';
import { noCosts } from '../../../src/lab/analysis/analyse.js';
import type { KeptEvent } from '../../../src/lab/watch/recorder.js';
import { timelineOf } from '../../../src/lab/analysis/timeline.js';
import type { Election } from '../../../src/lab/result/format/election.js';
import { asNodeId, asTerm } from '../../../src/raft/brands.js';

test('regression: a voter that refuses after a stall is called stalled, and its lease is not blamed', async (t) => {
  await using cluster = await Cluster.start({ engine: 'simulation', seed: 1, nodes: 3 });
  const leader = await cluster.settle();
  const recording = record(cluster);
  await cluster.sleep(200);
  const voter = cluster.nodeIds.findLast((id) => id !== leader.id) as string;
  await cluster.hang(leader.id);
  await cluster.sleep(5);
  await cluster.hang(voter);
  await cluster.sleep(250);
  await cluster.resume(voter);
  await cluster.waitForLeader({ afterTerm: leader.term });
  await cluster.settle();
  const [election] = await recording.elections();
  const explanation = JSON.stringify(explain(election as Election, { costs: noCosts }));
  for (const text of [explanation, (await recording.log()).replaceAll(/\s+/gu, ' ')]) {
    t.regex(text, /the voter was stalled/u);
    t.notRegex(text, /has not expired|ms left/u);
  }
});

test("regression: an election's stalls leave out the rest of its trial", (t) => {
  const leader = asNodeId('n1');
  const node = asNodeId('n2');
  const events = [
    { type: 'stalled', atMs: 800, durationMs: 700 },
    { type: 'stalled', atMs: 1020, durationMs: 100 },
    { type: 'stalled', atMs: 1100, durationMs: 50 },
    { type: 'elected', atMs: 1200, term: 2 },
    { type: 'ready', atMs: 1210, term: 2 },
    { type: 'stalled', atMs: 1900, durationMs: 600 },
  ].map((event) => ({ ...event, node }) as KeptEvent);
  const { stalls } = timelineOf(
    { fault: 'crash', leader, term: asTerm(1), atMs: 1000, survivors: [node] },
    events,
  );
  t.deepEqual(stalls, [{ node, count: 2, totalMs: 70 }]);
});
