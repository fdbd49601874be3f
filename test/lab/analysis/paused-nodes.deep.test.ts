/** An explanation names the wait for a paused node, and blames neither a split vote nor a link for it. */
import test from 'ava';
import { Cluster } from '../../../src/index.js';
import { explain, record, runExperiment } from '../../../src/lab.js';
import { noCosts } from '../../../src/lab/analysis/analyse.js';
import { parseResult } from '../../../src/lab/result/files/read.js';
import type { Election } from '../../../src/lab/result/format/election.js';

async function explanationsUnder(contention: string, nodes: number, linkDelay = 0.1) {
  const cluster = { nodes, seed: 1, rules: { backdateHeartbeats: false } };
  const options = {
    engine: 'simulation',
    contention,
    elections: 80,
    durationMs: 1000,
    linkDelay,
    cluster,
  } as const;
  const { cells } = parseResult(JSON.stringify(await runExperiment('bench', [options])), 'result');
  return cells.flatMap((cell) =>
    cell.elections.map((election) => ({ election, ...explain(election, cell) })),
  );
}

for (const nodes of [3, 5])
  test.serial(
    `regression: the time of a pause is not put down to a split vote or a link of ${nodes} nodes`,
    async (t) => {
      const all = await explanationsUnder('hog:100/~600@all', nodes);
      t.true(
        all.some(({ sentence }) => /the campaign waited [\d.]+ ms while n\d was paused/u.test(sentence)),
      );
      t.true(all.some(({ steps }) => steps.some(({ text }) => /\d ms while n\d was paused/u.test(text))));
      for (const { sentence, findings, steps } of all) {
        for (const { text } of [...findings, ...steps])
          t.notRegex(text, /(?<![\d.])[1-9][\d.]* ms in transit/u);
        const costOf = (pattern: RegExp): number =>
          findings.find(({ text }) => pattern.test(text))?.lostMs ?? 0;
        if (/split/u.test(sentence))
          t.true(costOf(/split/u) >= costOf(/(?:candidates|campaign) waited/u), sentence);
      }
    },
  );

test.serial('a paused voter that the quorum does not need is not blamed for slow links', async (t) => {
  for (const { election, findings } of await explanationsUnder('hog:100/300@follower', 5, 10)) {
    const paused = election.timeline?.stalls?.[0]?.node;
    if (election.timeline?.rounds.every(({ node, outcome }) => node !== paused && outcome === 'won'))
      for (const { text } of findings) t.notRegex(text, /(?:candidates|campaign) waited/u);
  }
});

test.serial('the actors of a cluster report the pause that a vote request waited for', async (t) => {
  await using cluster = await Cluster.start({
    engine: 'simulation',
    seed: 1,
    nodes: 3,
    electionTimeoutMs: 500,
  });
  const leader = await cluster.settle();
  const recording = record(cluster);
  const suspected = cluster.waitFor('suspected');
  await cluster.hang(leader.id);
  const { node: candidate } = await suspected;
  const voter = cluster.nodeIds.find((id) => id !== leader.id && id !== candidate) as string;
  await cluster.hang(voter);
  await cluster.sleep(400);
  await cluster.resume(voter);
  await cluster.waitForLeader({ afterTerm: leader.term });
  await cluster.settle();
  const [election] = await recording.elections();
  const { findings } = explain(election as Election, { costs: noCosts });
  t.true(
    findings.some(({ text, lostMs }) => text.endsWith(`while ${voter} was paused`) && Number(lostMs) > 350),
  );
});

test.serial(
  'regression: a pause that ends while a message is still on its link has delayed nothing',
  async (t) => {
    const all = await explanationsUnder('hog:5/~50@all', 3, 20);
    const prompt = all.filter(
      ({ election: { phases } }) => Number(phases?.preVote) + Number(phases?.vote) < 81,
    );
    t.true(prompt.length > 10);
    for (const { findings } of prompt) for (const { text } of findings) t.notRegex(text, /campaign waited/u);
  },
);

test.serial(
  'regression: a timeout after a short silence names the stall in which the last heartbeat waited',
  async (t) => {
    const options = {
      engine: 'simulation',
      contention: 'hog:100/~600@all',
      elections: 60,
      durationMs: 1000,
    } as const;
    const { cells } = await runExperiment('bench', [{ ...options, cluster: { nodes: 3, seed: 1 } }]);
    const early = cells
      .flatMap((cell) => cell.elections.flatMap((election) => explain(election, cell).steps))
      .filter(({ text }) => Number(/times out .* after ([\d.]+) ms/u.exec(text)?.[1]) < 150);
    t.true(early.length > 0);
    for (const { text } of early) t.regex(text, /the last had waited [\d.]+ ms in a stall/u);
  },
);
