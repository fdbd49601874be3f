/** An explanation names an unfit node's wait exactly if that wait delayed the election. */
import test from 'ava';
import { Cluster } from '../../../src/cluster/cluster.js';
import { explain, record } from '../../../src/lab.js';
import { noCosts } from '../../../src/lab/analysis/analyse.js';
import type { NodeId } from '../../../src/raft/brands.js';
import { simulated } from '../../cluster/support.js';
import { makeLeaderUnfit } from '../../cluster/unfit-node.js';

type Fault = (cluster: Cluster, id: NodeId) => Promise<unknown>;

/** A slow write first removes the evidence that the disk has recovered. */
const stallDisk: Fault = async (cluster, id) => {
  await cluster.slowDisk(id, 300);
  await cluster.propose('slow');
  await cluster.sleep(400);
  await cluster.stallDisk(id);
  void cluster.propose('stalled').catch(() => {});
};

/** The leader keeps the longest log, and the only other running voter needs its vote. */
const keepLongestLog =
  (healAfterMs: number): Fault =>
  async (cluster, id) => {
    await cluster.slowDisk(id, 1_200);
    await cluster.isolate(id);
    void cluster.propose('unreplicated').catch(() => {});
    await cluster.crash(cluster.nodeIds.find((other) => other !== id) ?? id);
    await cluster.waitFor((event) => event.type === 'steppedDown' && event.node === id);
    await cluster.sleep(healAfterMs);
    await cluster.heal();
  };

const loseEntries: Fault = async (cluster, id) => {
  await cluster.slowDisk(id, 30);
  await cluster.setLink(id, '*', { entriesLost: true });
  void cluster.propose('lost').catch(() => {});
};

const cases: readonly (readonly [string, Fault, string | null])[] = [
  ['hears nothing', (cluster, id) => cluster.isolate(id, { direction: 'in' }), 'quorum'],
  ['has a stalled disk', stallDisk, 'disk'],
  ['sends no entries beside a slow disk', loseEntries, 'commit'],
  ['holds up a rival with an older log', keepLongestLog(10), 'rivals'],
  ['holds back while it has no quorum', keepLongestLog(5_000), null],
  ['is isolated', (cluster, id) => cluster.isolate(id), null],
  ['cannot send', (cluster, id) => cluster.isolate(id, { direction: 'out' }), null],
  ['hangs', (cluster, id) => cluster.hang(id), null],
  ['crashes', (cluster, id) => cluster.crash(id), null],
];

for (const [name, inject, waitsFor] of cases)
  test.serial(
    `an unfit leader that ${name} delays the election by ${waitsFor === null ? 'nothing' : `its wait for its ${waitsFor}`}`,
    async (t) => {
      await using cluster = await Cluster.start(simulated);
      const recording = record(cluster);
      const id = await makeLeaderUnfit(cluster);
      const { term } = await cluster.transferLeadership(id);
      await inject(cluster, id);
      await cluster.waitForLeader({ afterTerm: term });
      await cluster.sleep(1_000);

      const elections = await recording.elections();
      const delays = elections.flatMap(({ unfitDelays = [] }) => unfitDelays);
      t.deepEqual(
        delays.map((delay) => [delay.node, delay.waitsFor]),
        waitsFor === null ? [] : [[id, waitsFor]],
        await recording.log(),
      );
      for (const election of elections) {
        const { sentence, findings, steps } = explain(election, { costs: noCosts });
        for (const text of [sentence, JSON.stringify(findings), JSON.stringify(steps)])
          t.is(text.includes('unfit'), waitsFor !== null && election.term > term, text);
      }
    },
  );

test.serial('a node that holds back and is then elected delays the election by that wait', async (t) => {
  await using cluster = await Cluster.start(simulated);
  const { id, term } = await cluster.waitForLeader();
  const recording = record(cluster);
  await keepLongestLog(10)(cluster, id);
  await cluster.waitForLeader({ afterTerm: term });
  const [election] = (await recording.elections()).slice(-1).map((each) => ({
    ...each,
    noQuorumMs: 0,
    unfitDelays: each.unfitDelays?.flatMap((delay) => [delay, delay]) ?? [],
  }));
  t.regex(
    election === undefined ? '' : explain(election, { costs: noCosts }).sentence,
    /for 1000 ms/u,
    'repeated waits add up',
  );
  t.like((await recording.elections()).at(-1), {
    winner: id,
    unfitDelays: [{ node: id, cause: 'slowWrite', waitsFor: 'rivals', forMs: 500 }],
  });
});
