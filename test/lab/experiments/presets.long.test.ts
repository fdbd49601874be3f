/** Tests the experiments that have several benchmark cases: figure 16, ablation, advice and stress. */
import test from 'ava';
import { ablate } from '../../../src/lab/experiments/ablate.js';
import { adviseTimeouts } from '../../../src/lab/experiments/advise.js';
import { isWon, type Election } from '../../../src/lab/result/format/election.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { measureFigure16 } from '../../../src/lab/experiments/figure-16.js';
import { validateAdvice } from '../../../src/lab/analysis/validate-advice.js';
import { raftFigure16 } from '../../../src/lab/result/prediction/published.js';
import type { CellResult, JudgedSituation, Result } from '../../../src/lab/result/format/result.js';
import { differenceOf } from '../../../src/lab/result/statistics/difference.js';
import { summarize } from '../../../src/lab/result/statistics/statistics.js';
import { stress } from '../../../src/lab/experiments/stress.js';
import { standardRules, type Rules } from '../../../src/raft/options.js';
import { fixedDelay } from '../../../src/base/options/delay.js';

function cellOf({ cells }: Result, name: string): CellResult {
  const cell = cells.find((each) => each.cell.name === name);
  if (cell === undefined) throw new Error(`no cell ${name}`);
  return cell;
}

function timesOf({ elections }: CellResult): number[] {
  return elections.filter(isWon).map(({ electedMs }) => electedMs);
}

const ranked = await ablate({ elections: 300, cluster: { seed: 1 } });
const drawn = await ablate({
  elections: 1000,
  cluster: { seed: 1, electionJitterMs: 10, rules: { rankedSuccessors: false } },
});

const delays = { linkDelay: fixedDelay(0.5), storeDelay: fixedDelay(1) };
const tried = cellOf(
  await runExperiment('advise', [
    {
      name: 'tried',
      engine: 'simulation',
      elections: 100,
      ...delays,
      cluster: { seed: 1, rules: { rankedSuccessors: false } },
    },
  ]),
  'tried',
);

/** Returns the lower and upper bound of the increase in the mean when a feature is off. */
function costOf(name: string, of: Result = ranked): readonly [number, number] {
  const [full, side] = [cellOf(of, 'with all features'), cellOf(of, name)].map(timesOf);
  return differenceOf(full ?? [], side ?? [], 'mean', 0.95).interval ?? [Number.NaN, Number.NaN];
}

function situation(cell: string, name: string): JudgedSituation {
  const found = cellOf(ranked, cell).summary.situations.find((each) => each.name === name);
  if (found === undefined) throw new Error(`no situation ${name}`);
  return found;
}

test('ablation: every standard rule is toggled by some case', (t) => {
  const switched = (Object.keys(standardRules) as (keyof Rules)[]).filter((rule) =>
    ranked.cells.some(({ cell }) => cell.cluster.rules[rule] !== ranked.cells[0]?.cell.cluster.rules[rule]),
  );
  t.deepEqual(
    switched,
    Object.entries(standardRules).flatMap(([rule, isOn]) => (isOn ? rule : [])),
  );
  t.false(
    drawn.cells.some(({ cell }) => cell.name === 'without ranked successors'),
    'it is without already',
  );
});

test('ablation: each feature shows in the situation in which it matters', (t) => {
  for (const { name, outcome, elections } of cellOf(ranked, 'with all features').summary.situations) {
    const due = ['one-way in', 'missed heartbeat', 'lost vote', 'paused follower'].includes(name) ? 1 : 0;
    t.deepEqual([outcome, elections], ['recover', due], name);
  }
  t.true(situation('without pre-vote', 'rejoin with a high term').termSteps > 5);
  t.true(situation('without lease', 'flapping link').elections > 10);
  t.is(situation('without quorum check', 'one-way in').elections, 0, 'the deaf leader stays');
  t.true(situation('without running clock', 'starved machine').elections > 10);
  t.true(situation('without restart wait', 'restarted followers').elections > 0);
  t.true((situation('with all features', 'lost vote').stableAfterMs ?? Infinity) < 160);
  t.true((situation('without resending vote requests', 'lost vote').stableAfterMs ?? 0) > 250);
  t.true((situation('with all features', 'paused follower').stableAfterMs ?? Infinity) < 130);
  t.true((situation('without backdating heartbeats', 'paused follower').stableAfterMs ?? 0) > 195);
});

test('ablation: each feature shows in the latency where it matters, and nowhere else', (t) => {
  t.true(costOf('without ranked successors')[0] > 1);
  t.true(costOf('with exit notice')[1] < -130);
  t.true(costOf('without retry wait', drawn)[0] > 1, 'where candidates collide');
  t.true(costOf('without early loss', drawn)[0] > 1);
  const [low, high] = costOf('without running clock');
  t.true(low <= 0 && high >= 0, 'no thread stands still in this simulation');
});

test('ablation: an exit notice would leave nothing to detect', async (t) => {
  await t.throwsAsync(ablate({ cluster: { rules: { exitNotice: true } } }), {
    message: /`rules\.exitNotice` to be off/u,
  });
});

test('advice: with all costs given, no thread starts and the closed forms match the simulation', async (t) => {
  for (const wishes of [{ nodes: 3 }, { nodes: 5, profile: 'vanilla' }, { nodes: 7 }] as const) {
    const known = { roundTripMs: 4, flushMs: 2, loopLagMs: 100, elections: 1000, seed: 3 };
    const { advice, cells } = await adviseTimeouts({ ...wishes, ...known });
    if (advice === null) return t.fail('no advice');
    t.true(advice.holds, advice.reasons.join(' '));
    t.true(Math.abs(advice.meanError) < 0.03 && Math.abs(advice.p99Error) < 0.08);
    t.true(advice.electionTimeoutMs - advice.heartbeatMs >= 100);
    t.true(cells.every(({ cell }) => cell.engine === 'simulation'));
  }
});

test('advice: invalid options and options without effect are rejected by name', async (t) => {
  const known = { roundTripMs: 40, flushMs: 5, loopLagMs: 100 };
  for (const [option, options] of [
    ['roundTripMs', { roundTripMs: 0 }],
    ['store', { ...known, store: 'memory' }],
    ['watchMs', { ...known, watchMs: 500 }],
    ['falseElectionsPerHour', { ...known, falseElectionsPerHour: 2 }],
    ['nodes', { nodes: 2 }],
  ] as const) {
    t.like(await t.throwsAsync(adviseTimeouts(options), { code: 'invalidOption' }), { details: { option } });
  }
});

const { mean, p99 } = summarize(timesOf(tried));
const expected = { meanMs: mean, p99Ms: p99, splitVotes: 0.02 };
const assumed = { message: [0.5], write: [1] };

test('advice is accurate to 5 % for the mean and 15 % for p99', (t) => {
  const holds = (change: Partial<typeof expected>): boolean =>
    validateAdvice({ ...expected, ...change }, tried, assumed).holds;
  t.deepEqual(validateAdvice(expected, tried, assumed).reasons, []);
  t.deepEqual([holds({ meanMs: mean / 1.049 }), holds({ meanMs: mean / 1.051 })], [true, false]);
  t.deepEqual([holds({ p99Ms: p99 / 1.149 }), holds({ p99Ms: p99 / 1.151 })], [true, false]);
  t.false(holds({ p99Ms: p99 * 1.2 }), 'too fast, too');
  const few = { ...tried, elections: tried.elections.slice(0, 5) };
  const meanMs = summarize(timesOf(few)).mean;
  t.true(validateAdvice({ ...expected, meanMs, p99Ms: 2 * p99 }, few, assumed).holds, 'five have no p99');
});

function stall(election: Election, at: number): Election {
  return at === 0 ? { ...election, lateMs: { host: 50 } } : election;
}

test('advice that fails says why', (t) => {
  const wrong = { ...expected, meanMs: 2 * mean };
  const stalled = { ...tried, elections: tried.elections.map(stall) };
  const failures: readonly (readonly [RegExp, ...Parameters<typeof validateAdvice>])[] = [
    [
      /^A message took 0\.50 ms, but the advice assumed 0\.20 ms/u,
      wrong,
      tried,
      { ...assumed, message: [0.2] },
    ],
    [/^A write took 1\.00 ms, but the advice assumed 9\.00 ms/u, wrong, tried, { ...assumed, write: [9] }],
    [/split votes occurred, but 50\.0 were expected/u, { ...wrong, splitVotes: 0.5 }, tried, assumed],
    [/stalled during 1 of 100 elections/u, wrong, stalled, assumed],
    [/^No cause for the deviation was observed/u, wrong, tried, assumed],
  ];
  for (const [reason, ...judged] of failures) {
    const { holds, reasons } = validateAdvice(...judged);
    t.false(holds);
    t.is(reasons.length, 1);
    t.regex(reasons[0] ?? '', reason);
  }
});

test('figure 16: all timeout ranges of the paper run with two profiles, and the expected ones match', async (t) => {
  const all = await measureFigure16({ elections: 2, seed: 1 });
  const ranges = '150-150 150-151 150-155 150-175 150-200 150-300 12-24 25-50 50-100 100-200'.split(' ');
  t.deepEqual(
    all.cells.map(({ cell }) => cell.name),
    ranges.flatMap((range) => [`${range} vanilla`, `${range} standard`]),
  );
  const matching = ['150-200', '150-300', '100-200'];
  const result = await measureFigure16({ ranges: matching, profiles: ['vanilla'], seed: 1 });
  for (const range of matching) {
    const times = cellOf(result, `${range} vanilla`)
      .elections.filter(isWon)
      .map(({ firstElectedMs }) => firstElectedMs);
    t.is(times.length, 1000);
    // The check is limited by the variance of two thousand elections.
    const { a, interval } = differenceOf(raftFigure16().get(range) ?? [], times, 'mean', 0.95);
    t.true(
      (interval?.[0] ?? 1) < 0.05 * a && (interval?.[1] ?? -1) > -0.05 * a,
      `${range}: ${interval?.join(' to ')}`,
    );
  }
  await t.throwsAsync(measureFigure16({ ranges: ['150-301'] }), {
    message: /`ranges` to be among 150-150, .*'150-301'/u,
  });
});

test('stress: a contention that is named twice is refused, however it is written', async (t) => {
  for (const [message, contentions] of [
    [/`burners:4` appears twice/u, ['burners:4', 'processes:1', 'burners:4']],
    [/to be `none` or like/u, ['burners:4', 'nothing']],
  ] as const) {
    await t.throwsAsync(stress({ contentions }), { code: 'invalidOption', message });
  }
});
