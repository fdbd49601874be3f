/** Tests that the sentences of a report hold beside the default options too. */
import test from 'ava';
import { electionSamples, runSamples } from '../../src/lab/comparison/figure-samples.js';
import type { Calls, Result, Throughput } from '../../src/lab/result/format/result.js';
import { summarize } from '../../src/lab/result/statistics/statistics.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import { reportOf } from '../../src/report/report.js';
import { settingOf } from '../../src/report/setup/settings.js';
import { unfolded } from '../../src/report/blocks.js';
import { cellOf, electionOf, resultOf, runOf, throughputOf } from './fixture.js';

/** Returns the sentences, tables and notes of a report. */
function textOf(result: Result): string {
  return unfolded(reportOf(result).blocks)
    .flatMap((block) => {
      if (block.type === 'table') return [block.note, block.glossary, block.head.join(), block.rows.join()];
      return 'text' in block ? block.text : 'note' in block ? block.note : '';
    })
    .join(' ');
}

/** Returns the part of the setup line between the heartbeat and the store. */
function protocolOf(options: CellOptions): string | undefined {
  const { cells, machine } = resultOf('bench', [cellOf(options, [electionOf(140)])]);
  const text = settingOf(cells, machine);
  return /heartbeat every [\d.]+ ms, (?:design standard, )?(.*?)(?:, )?logs (?:on|in) /u.exec(text)?.[1];
}

const setups: readonly (readonly [NonNullable<CellOptions['cluster']>, string])[] = [
  [{}, ''],
  [{ electionTimeoutMs: 40 }, ''],
  [{ electionTimeoutMs: 'adaptive', adaptiveTimeout: { maxMs: 500 } }, ''],
  [{ profile: 'vanilla' }, 'design vanilla (plain Raft)'],
  [{ profile: 'vanilla', rules: { preVote: true } }, 'design vanilla (plain Raft), rule preVote on'],
  [{ design: 'etcd', electionTimeoutMs: 1000 }, 'design etcd (a model of etcd/raft)'],
  [
    { design: 'sofajraft', rules: { plainQuorumCheck: false } },
    'design sofajraft (a model of SOFAJRaft), rule plainQuorumCheck off',
  ],
  [
    { design: 'hashicorp', quorumPatience: 1 },
    'design hashicorp (a model of hashicorp/raft), quorum patience 1',
  ],
  [{ rules: { preVote: false, exitNotice: true } }, 'rule preVote off, rule exitNotice on'],
  [{ electionJitterMs: 20 }, 'jitter of unranked nodes up to 20 ms'],
  [{ retryJitterMs: 5, voteTimeoutMs: 90 }, 'retry jitter 5 ms, vote timeout 90 ms'],
  [{ electionTimeoutMs: 40, quorumPatience: 1, stallGraceMs: 0 }, 'quorum patience 1, stall grace 0 ms'],
  [{ electionTimeoutMs: 'adaptive', adaptiveTimeout: { holdMs: 9 } }, 'longest gap held for 9 ms'],
  [{ maxAppendEntries: 8, snapshotAfter: 50 }, 'at most 8 entries per message, a snapshot after 50 entries'],
  [{ mailbox: { data: 64 } }, 'a mailbox for 64 data messages'],
];

for (const [cluster, words] of setups) {
  test(`regression: the setup names what ${JSON.stringify(cluster)} changes in the protocol`, (t) => {
    t.is(protocolOf({ cluster }), words);
  });
}

test('regression: a stress test with a list of faults counts each kind on its own', (t) => {
  const cells = (['hang', 'crash'] as const).map((fault) =>
    cellOf({ name: fault, contention: 'none', fault }, [electionOf(140, { fault })], [runOf()]),
  );
  t.regex(textOf(resultOf('stress', cells)), /1 × hang, 1 × crash/u);
});

/** Returns the report of a run in which 40 writes were offered at 20 per second. */
function steadyReport(
  fault: CellOptions['fault'],
  writes: Partial<Calls>,
  run: Partial<Throughput> = {},
): string {
  const calls = {
    perSecond: 20,
    offeredPerSecond: 20,
    longestGapMs: 5,
    ms: summarize(Array.from({ length: 40 }, () => 5)),
  };
  const throughput = { ...throughputOf(20), writes: { ...calls, ...writes }, reads: calls, ...run };
  return textOf(resultOf('bench', [cellOf({ writes: true, rate: 20, fault }, [], [], [throughput])]));
}

test('regression: neither the outage of a fault nor a slow load generator passes for an overloaded cluster', (t) => {
  t.regex(steadyReport(undefined, { perSecond: 16 }), /did not keep up/u);
  t.regex(steadyReport('hang', { perSecond: 16, longestGapMs: 150 }), /did not keep up/u);
  t.notRegex(steadyReport('hang', { perSecond: 16, longestGapMs: 1500 }), /did not keep up/u);
  const starved = steadyReport(undefined, { perSecond: 16, offeredPerSecond: 16 });
  t.notRegex(starved, /did not keep up/u);
  t.regex(starved, /load generator did not reach/u);
});

test('regression: the write outage of a fault is not the longest gap of the whole run', (t) => {
  t.regex(
    steadyReport('transfer', { longestGapMs: 400 }, { outageMs: 12 }),
    /no write is acknowledged for 12.0 ms/u,
  );
  t.regex(steadyReport('transfer', { longestGapMs: 400 }), /no write is acknowledged for 400 ms/u);
});

test('regression: a handover during the writes is named, and is no unexplained term', (t) => {
  const text = steadyReport('transfer', {}, { newTerms: 2, handovers: 1 });
  t.regex(text, /include the handovers.*,handovers .*,1 /u);
  t.notRegex(text, /new term/u);
});

/** Builds a case as earlier releases recorded it. */
const released = (fault: 'hang' | 'crash'): ReturnType<typeof cellOf> =>
  cellOf(
    { contention: 'none', fault },
    [electionOf(140, { fault }), electionOf(5, { fault: 'transfer' })],
    [runOf({ handovers: undefined })],
  );

test('a comparison leaves out the handovers and the understated time without a leader of earlier releases', (t) => {
  t.deepEqual(electionSamples(released('hang')).get('elected')?.values, [140]);
  t.deepEqual(runSamples(released('hang')).get('leaderless')?.values, []);
  t.is(runSamples(released('crash')).get('leaderless')?.values.length, 1);
});

test('regression: a pause during the writes is named, and an ordinary delay is not', (t) => {
  t.regex(steadyReport('transfer', {}, { longestStallMs: 1200 }), /paused.* 1 of 1 run, for up to 1200 ms/u);
  t.notRegex(steadyReport('transfer', {}, { longestStallMs: 30 }), /paused/u);
});
