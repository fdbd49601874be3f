/** `stress` in virtual time: its cases, its verdict, its refusals, and the command that confirms it. */
import test from 'ava';
import { programWith } from '../../cli/program-with.js';
import { measuring } from '../../../src/cli/experiments.js';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import { hasPassed } from '../../../src/lab/comparison/outcome.js';
import { stress, stressCells } from '../../../src/lab/experiments/stress.js';
import type { Cell } from '../../../src/lab/model/cell.js';
import { parseResult } from '../../../src/lab/result/files/read.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import { resolveCells } from '../../../src/lab/run/options/cells.js';
import { runExperiment } from '../../../src/lab/run/experiment.js';
import { checkResult } from '../../../src/lab/verdict/check-result.js';
import { comparisonReport } from '../../../src/report/compare/compare.js';
import { csvOf } from '../../../src/report/render/csv.js';
import { renderText } from '../../../src/report/render/text.js';
import { textOf } from '../../report/sweep-cases.js';

type Entry = Extract<Parameters<typeof stress>[0], readonly unknown[]>[number];

const pause = 'stop:90/100@current-leader';

function simulate(...entries: Entry[]): Promise<Result> {
  return stress(
    entries.map((entry) => ({
      engine: 'simulation',
      contentions: [pause],
      durationMs: 1000,
      ...entry,
      cluster: { nodes: 3, seed: 1, ...entry.cluster },
    })),
  );
}

const timeouts = (...all: number[]): Entry[] => all.map((ms) => ({ cluster: { electionTimeoutMs: ms } }));

test('regression: a simulated stress test names the timeout that threads name, on one screen', async (t) => {
  const result = await simulate(...timeouts(50, 100, 300));
  const text = textOf(result, 80);
  t.regex(textOf(result), /^Held: .* The shortest stable timeout is 300 ms/u);
  t.regex(
    textOf(result),
    /too short to show rare.* 100" would lose more leaders without the default clients/su,
  );
  t.regex(text, /^The current leader pauses every 100 ms, for 90 ms; 10 pauses hit a leader\.$/mu);
  t.regex(
    text,
    /\nnpx electorate stress --contention \S+ --election-timeout 50,100,300 --nodes 3 --seed 1$/u,
  );
  t.true(text.split('\n').length <= 24, text);
  t.deepEqual((await simulate(...timeouts(50, 100, 300))).cells, result.cells);
});

test('a simulated stress test has a brief control, the clients of stress, and no trials', async (t) => {
  const { cells } = await simulate({ durationMs: undefined, contentions: ['hog:2/5@current-leader'] });
  t.like(cells, [
    { cell: { contention: 'none', fault: null, elections: null }, stability: { durationMs: 3000 } },
    { cell: { clients: { count: 2, intervalMs: 20 } }, elections: [], stability: { durationMs: 5000 } },
  ]);
  t.like(cells[1]?.runs, [{ durationMs: 5000, exerted: true, clients: { sent: 501, acknowledged: 501 } }]);
});

test('a simulated case of runExperiment stays a benchmark, and its run without a fault is that of stress', async (t) => {
  const options = { engine: 'simulation', durationMs: 2000, clients: 2, clientIntervalMs: 20 } as const;
  const cluster = { nodes: 3, seed: 1, electionTimeoutMs: 80 };
  t.like(resolveCells([{ ...options, contention: pause }]), [
    { fault: 'crash', elections: 1000, runs: null },
  ]);
  const { cells } = await runExperiment('stress', [{ ...options, contention: pause, elections: 1, cluster }]);
  t.deepEqual((await simulate({ ...options, cluster })).cells[1]?.stability, cells[0]?.stability);
});

test('a simulated write counts from when it was due, follows the leader, and fails at its deadline', async (t) => {
  const kept = await clientsUnder('stop:3000/4000@current-leader', 5000, 4000);
  t.true(Math.abs(Number(kept?.latency?.maxMs) - 2950) < 60, `${kept?.latency?.maxMs}`);
  const replaced = await clientsUnder('stop:3000/4000@current-leader', 500, 4000);
  t.true(Number(replaced?.latency?.maxMs) < 520 && replaced?.sent === replaced?.acknowledged);
  const failed = await clientsUnder('stop:12000/13000', 5000, 13_000);
  t.true(Math.abs(Number(failed?.sent) - Number(failed?.acknowledged) - 20) <= 1);
});

test('a saved simulated stress test has the same report, its CSV, its limits and a comparison', async (t) => {
  const stable = await simulate(...timeouts(300));
  const unstable = await simulate(...timeouts(50));
  const saved = parseResult(JSON.stringify(unstable), 'result');
  t.is(textOf(saved), textOf(unstable));
  const [head = [], , row = []] = [...csvOf(saved)]
    .join('')
    .split('\n')
    .map((line) => line.split(','));
  t.like(Object.fromEntries(head.map((name, at) => [name, row[at]])), {
    falseElections: '10',
    measuredMs: '1000',
    saved: '',
    withoutLeaderMs: '',
    longestStallMs: '',
  });
  t.false(checkResult(saved, 'false-elections=0').passed);
  t.true(checkResult(stable, 'false-elections=0,write-p50=100ms').passed);
  t.false(checkResult(stable, 'write-max=50ms').passed);
  const same = compareCases([stable], [stable], 0);
  t.true(hasPassed(same));
  t.notRegex(renderText(comparisonReport(same, 0)), /--runs|per minute/u);
  t.false(hasPassed(compareCases([stable], [saved], 0)));
});

test('a simulated sweep of loads names its threshold', async (t) => {
  const contentions = [60, 100, 200].map((ms) => `hog:${ms}/500@current-leader`);
  t.regex(
    textOf(await simulate({ contentions })),
    /^Threshold: held up to hog:100\/500\S+ and failed under hog:200/mu,
  );
});

test('a run in which chance spared the leader confirms no timeout', async (t) => {
  const entries = timeouts(150, 300).map((entry) => ({
    ...entry,
    contentions: ['hog:1000/~6000@all'],
    clients: 0,
  }));
  const results = await Promise.all(
    [1, 2, 3, 4, 5, 6].map((seed) =>
      simulate(
        ...entries.map((entry) => ({ ...entry, durationMs: 3000, cluster: { ...entry.cluster, seed } })),
      ),
    ),
  );
  const spared = results.find(({ cells }) => {
    const counts = cells.at(-1)?.stability?.loads?.[0]?.pauseCounts;
    return Number(counts?.all) > 0 && counts?.onLeader === 0;
  });
  t.regex(textOf(spared as Result), /No tested timeout is stable.*No pause hit a leader/su);
});

for (const [entry, message] of [
  [
    { contentions: undefined },
    /to name the pauses .*`electorate stress --engine simulation --contention stop:/u,
  ],
  [{ contentions: ['none'] }, /to name the pauses/u],
  [
    { fault: 'hang' },
    /`electorate bench --engine simulation --fault hang --contention stop:90\/100@current-leader --nodes 3`/u,
  ],
  [
    { system: 'etcd', contentions: ['hog:~80/~1000@all'] },
    /--system etcd --contention stop:80\/~1000@all --nodes 3`/u,
  ],
  [{ system: 'etcd' }, /`electorate stress --system etcd --contention stop:90/u],
  [
    { contentions: [pause, 'burners:4x'] },
    /no CPU.*`electorate stress --contention stop:\S+,burners:4x --nodes 3`/u,
  ],
  [{ recovery: true }, /`electorate stress --recovery --contention/u],
  [{ runs: 3 }, /one long run/u],
] as const)
  test(`a simulated stress test refuses ${JSON.stringify(entry)} with what to use instead`, async (t) => {
    await t.throwsAsync(simulate(entry), { code: 'invalidOption', message });
  });

/** Returns the cases with a load that the printed commands would run. */
async function confirmedBy(result: Result): Promise<Cell[]> {
  const cells: Cell[] = [];
  const specs = measuring.map((spec) => ({
    ...spec,
    run: (options: readonly object[]) => void cells.push(...resolveCells(stressCells(options), 'stress')),
  }));
  for (const [, line = ''] of textOf(result).matchAll(/^npx electorate (.*)$/gmu))
    await programWith(specs).parseAsync(line.split(' '), { from: 'user' });
  return cells.filter(({ contention }) => contention !== 'none');
}

function settingsOf({ contention, clients, cluster }: Cell) {
  return { contention, clients, ...cluster, design: cluster.design ?? cluster.profile, placement: null };
}

const hog = ['hog:20/~100@all'];
for (const [what, entries] of Object.entries<Entry[]>({
  'no clients': [{ clients: 0 }],
  'other clients': [{ clients: 1, clientIntervalMs: 250 }],
  'clients and none': [{ clients: 0 }, { clients: 1, clientIntervalMs: 250 }],
  'designs and timeouts': (['etcd', 'standard'] as const).flatMap((design) =>
    [100, 200].map((electionTimeoutMs) => ({ cluster: { design, electionTimeoutMs } })),
  ),
  'heartbeats that follow the timeout': [20, 400].map((ms) => ({
    cluster: { electionTimeoutMs: ms, heartbeatMs: ms / 10 },
  })),
  rules: [true, false].map((preVote) => ({ cluster: { rules: { preVote, exitNotice: true } } })),
  'an unsafe combination': [{ cluster: { rules: { lease: false }, unsafeCombination: true } }],
  priorities: [{ cluster: { priorities: { n1: 2, n2: 1 }, stallGraceMs: 10 } }],
  'an adaptive timeout': [{ cluster: { electionTimeoutMs: 'adaptive', adaptiveTimeout: { maxMs: 900 } } }],
}))
  test(`the command that confirms a simulation has the same cases with ${what}`, async (t) => {
    const result = await simulate(
      ...entries.map((entry) => ({ ...entry, contentions: hog, durationMs: 500 })),
    );
    const loaded = result.cells.map(({ cell }) => cell).filter(({ contention }) => contention !== 'none');
    t.deepEqual((await confirmedBy(result)).map(settingsOf), loaded.map(settingsOf));
  });

test('for pauses of random length, the command repeats the longest on the current leader', async (t) => {
  const result = await simulate({
    contentions: ['freeze:~80/~400+hog:~20/300@n1'],
    clients: 0,
    durationMs: 4000,
  });
  const [frozen, blocked] =
    result.cells[1]?.stability?.loads?.map(({ pauseCounts }) => Math.ceil(Number(pauseCounts?.longestMs))) ??
    [];
  const [cell] = await confirmedBy(result);
  t.regex(
    cell?.contention ?? '',
    new RegExp(`^stop:${frozen}/\\d+@current-leader\\+hog:${blocked}/\\d+@current-leader$`, 'u'),
  );
  t.regex(textOf(result), /repeat the longest pause \(a harsher test\)/u);
});

test('regression: the confirming command leaves a fixed pause of a follower there, and repeats a pause that a leader had', async (t) => {
  const contentions = ['hog:~20/~200@all+stop:1000/5000@follower'];
  const result = await simulate({
    contentions,
    clients: 0,
    durationMs: 10_000,
    cluster: { electionTimeoutMs: 1000 },
  });
  const [cell] = await confirmedBy(result);
  const [, pauseMs] =
    /^hog:(\d+)\/\d+@current-leader\+stop:1000\/5000@follower$/u.exec(cell?.contention ?? '') ?? [];
  t.true(Number(pauseMs) <= 1000 * Number(result.cells[1]?.stability?.longestGapShare));
  t.regex(textOf(result), /repeat the longest pause:/u);
});

test('regression: a gap counts against the adaptive timeout that was running, so none exceeds it unnoticed', async (t) => {
  const { cells } = await runExperiment('bench', [
    {
      engine: 'simulation',
      contention: 'hog:300/1000@current-leader',
      elections: 1,
      durationMs: 20_000,
      cluster: { electionTimeoutMs: 'adaptive', nodes: 3, seed: 1 },
    },
  ]);
  t.is(cells[0]?.stability?.falseElections, 0);
  t.true(Number(cells[0]?.stability?.longestGapShare) < 1);
});

test('regression: brief controls count neither as progress nor as runs that an interruption cut short', async (t) => {
  const stop = new AbortController();
  const shares: number[] = [];
  const onProgress = ({ cell, share }: { cell: Cell; share: number }): void => {
    if (cell.contention === 'none') return;
    shares.push(share);
    stop.abort();
  };
  const options = { engine: 'simulation', contentions: [pause], durationMs: 600_000 } as const;
  const text = textOf(await stress(options, { onProgress, signal: stop.signal }));
  t.true(Number(shares[0]) < 0.1);
  t.regex(text, /^Ended early/mu);
  t.notRegex(text, /last run \(none|npx electorate/u);
});

test('the report says so if no command can confirm it', async (t) => {
  const long = { contentions: ['stop:~50000/60000@current-leader'], clients: 0, durationMs: 600_000 };
  const text = textOf(await simulate({ ...long, cluster: { electionTimeoutMs: 20_000 } }));
  t.regex(text, /Threads cannot confirm this: the longest pause lasts \d+ ms/u);
  t.regex(textOf(await simulate({ cluster: { maxAppendEntries: 7 } })), /cannot set `maxAppendEntries`\.$/u);
});

async function clientsUnder(load: string, electionTimeoutMs: number, durationMs: number) {
  const options = { contentions: [load], durationMs, clients: 1, clientIntervalMs: 100 };
  return (await simulate({ ...options, cluster: { electionTimeoutMs, heartbeatMs: 50 } })).cells[1]?.runs[0]
    ?.clients;
}

for (const [engine, maxMs] of [
  ['threads', 3_600_000],
  ['simulation', 604_800_000],
] as const)
  for (const durationMs of [100, 30 * 86_400_000])
    test(`regression: stress names the limits of ${engine} for a duration of ${durationMs} ms`, async (t) => {
      await t.throwsAsync(stress({ engine, durationMs, contentions: [pause] }), {
        code: 'invalidOption',
        message: new RegExp(`from 500 to ${maxMs} `, 'u'),
      });
    });

const underLongPauses = (electionTimeoutMs: number, seed = 1): Promise<Result> =>
  simulate({
    contentions: ['stop:700/1000@current-leader'],
    durationMs: 10_000,
    cluster: { electionTimeoutMs, seed },
  });

test('regression: a comparison fails if the write p99 has more than doubled, although no leader was lost', async (t) => {
  const short = await underLongPauses(200);
  const long = await underLongPauses(1000);
  const comparison = compareCases([short], [long], null);
  t.false(hasPassed(comparison));
  t.regex(renderText(comparisonReport(comparison, 0)), /More than doubled .*write latency/su);
  t.true(hasPassed(compareCases([long], [long], 0.1)));
});

for (const seed of [1, 2])
  test(`regression: a doubled figure of the seeds 1 and ${seed} ${seed === 1 ? 'does not ask' : 'asks'} for one seed`, async (t) => {
    const short = await underLongPauses(200);
    const long = await underLongPauses(1000, seed);
    const text = renderText(comparisonReport(compareCases([short], [long], null), 0));
    t.regex(text, /More than doubled .*measure\sfor\slonger/su);
    t.is(text.includes('--seed'), seed !== 1);
  });
