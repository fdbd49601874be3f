/** Counts the blocks and disk stalls of each target from the nodes' events, in virtual time. */
import test from 'ava';
import { Cluster } from '../../../../src/cluster/cluster.js';
import { Commands } from '../../../../src/lab/client/commands.js';
import { startContention } from '../../../../src/lab/contention/start-contention.js';
import { generatorsOf } from '../../../../src/lab/contention/generators.js';
import { lengthOf, overlapMs, reportedPauses, situations } from './pauses.js';

const periods = 20;
const everyMs = 1000;
const nodeCounts = { leader: 1, follower: 1, 'current-leader': 1, 'n1:n3': 2, all: 3 };
/** A node notices a stall from its first missed tick, so it may report a block as this much shorter. */
const toleranceMs = 16;

async function count(text: string, disturb: (cluster: Cluster) => Promise<void>, electionTimeoutMs = 150) {
  await using cluster = await Cluster.start({ engine: 'simulation', nodes: 3, seed: 1, electionTimeoutMs });
  const { id: leader } = await cluster.waitForLeader();
  const pauses = reportedPauses(cluster);
  const leaders = [{ node: String(leader), atMs: 0 }];
  const restartsMs: number[] = [];
  cluster.subscribe(({ type, node, atMs }) => {
    if (type === 'elected') leaders.push({ node, atMs });
    else if (type === 'restarted') restartsMs.push(atMs);
  });
  const load = await startContention(generatorsOf(text), cluster, {
    commands: new Commands(),
    leader,
    seed: 1,
  });
  const over = new AbortController();
  const disturbing = (async () => {
    while (!over.signal.aborted) await disturb(cluster).then(() => cluster.sleep(737));
  })();
  await cluster.sleep(periods * everyMs + 10);
  const counted = structuredClone(pauses);
  over.abort();
  await Promise.all([load.end(), disturbing]);
  return { pauses: counted, leaders, restartsMs };
}

for (const kind of ['hog', 'disk'])
  for (const [target, nodes] of Object.entries(nodeCounts))
    for (const random of ['', '~']) {
      const text = `${kind}:100/${random}${everyMs}@${target}`;
      test(`regression: ${text} keeps its count and its length, whatever happens to the leader`, async (t) => {
        let expected = random === '' ? periods * nodes : undefined;
        for (const [situation, disturb] of Object.entries(situations)) {
          const { pauses, leaders, restartsMs } = await count(text, disturb);
          const about = `${pauses.length} pauses with ${situation}`;
          // The seed decides the random count, whose mean the tests of the schedule check.
          expected ??= pauses.length;
          t.true(Math.abs(expected - periods * nodes) < 3 * Math.sqrt(periods * nodes), about);
          // A node that crashes at the end of a block never reports it, and a pause is left out if nobody has led
          // until the next one.
          const mayMiss = situation === 'restarts' ? 2 : 0;
          t.true(
            pauses.length <= expected && pauses.length >= expected - mayMiss,
            `${about}, not ${expected}`,
          );
          t.true(situation === 'a stable leader' ? leaders.length === 1 : leaders.length > 15, about);
          t.true(overlapMs(pauses) < 1, about);
          for (const pause of pauses) {
            const isRemainder = restartsMs.some((atMs) => Math.abs(atMs - pause.fromMs) < toleranceMs);
            t.true(lengthOf(pause) < 101 && (isRemainder || lengthOf(pause) > 100 - toleranceMs), about);
            if (target === 'current-leader')
              t.is(
                pause.node,
                String(leaders.findLast(({ atMs }) => atMs <= pause.untilMs - 100)?.node),
                about,
              );
          }
          if (target !== 'current-leader') t.is(new Set(pauses.map(({ node }) => node)).size, nodes, about);
        }
      });
    }

test('regression: a timeout that loses its leader to each block gets as many blocks as one that keeps it', async (t) => {
  for (const [timeoutMs, elections] of [
    [150, 10],
    [1000, 0],
  ]) {
    const { pauses, leaders } = await count(
      'hog:400/2000@current-leader',
      situations['a stable leader'],
      timeoutMs,
    );
    t.deepEqual([pauses.length, leaders.length - 1], [10, elections]);
  }
});

test('without a selector, the disks of all nodes stall together', async (t) => {
  const { pauses } = await count('disk:100/1000', situations['a stable leader']);
  t.deepEqual([pauses.length, new Set(pauses.map(({ fromMs }) => fromMs)).size], [3 * periods, periods]);
});
