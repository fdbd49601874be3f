/** The timeout that a report names under pauses of the leader, and the command that confirms it. */
import test, { type ExecutionContext } from 'ava';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import { stress } from '../../src/lab/experiments/stress.js';
import { whyOutsideModel } from '../../src/lab/result/cases/model-scope.js';
import { resolveCell } from '../../src/lab/run/options/cell.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { checkLimits } from '../../src/lab/verdict/check-limits.js';
import { parseLimits } from '../../src/lab/verdict/limits.js';
import { reportOf } from '../../src/report/report.js';
import { pauseFile, rowsOf } from '../lab/pause-file/pause-files.js';
import { resultOf } from './fixture.js';
import { broke, caseOf, sweep } from './stress-cases.js';
import { pageTextOf, textOf } from './sweep-cases.js';
import { pageMarkupOf } from './page-text.js';

const engine = 'simulation';

function fileOf(t: ExecutionContext, longestMs: number): string {
  return pauseFile(t, rowsOf([20, longestMs, 30], 2000));
}

async function replay(contentions: string[], clusters: ClusterOptions[] = [{}], options: object = {}) {
  return await stress(
    clusters.map((cluster) => ({
      engine,
      contentions,
      clients: 0,
      ...options,
      cluster: { nodes: 3, seed: 1, ...cluster },
    })),
  );
}

function timeouts(...timeoutsMs: number[]): ClusterOptions[] {
  return timeoutsMs.map((electionTimeoutMs) => ({ electionTimeoutMs }));
}

async function bench(contention: string, ...timeoutsMs: number[]) {
  const cases = timeouts(...timeoutsMs).map(
    (cluster) => ({ engine, contention, cluster, elections: 2 }) as const,
  );
  return await runExperiment('bench', cases);
}

function firstLines(result: Parameters<typeof textOf>[0]): string {
  return textOf(result, 80).split('\n').slice(0, 3).join(' ');
}

function commandsOf(result: Parameters<typeof textOf>[0]): string[] {
  return textOf(result).match(/^npx electorate .*/gmu) ?? [];
}

for (const [title, longestMs, cluster, named, flags] of [
  ['the default design', 840, {}, '1,500', ''],
  ['a result on the border of the margin', 400, {}, '750', ''],
  ['pauses that are shorter than those of a busy machine', 30, {}, '150', null],
  ['an earlier quorum check', 840, { design: 'hashicorp' }, '2,600', ''],
  ['a heartbeat interval of the design', 600, { design: 'sofajraft' }, '1,100', ''],
  ['a heartbeat interval of the user', 840, { heartbeatMs: 20 }, '1,200', ' --heartbeat 20'],
  ['the defaults of a short timeout', 840, { electionTimeoutMs: 50 }, '1,500', ''],
] as const)
  test(`a file names its timeout in three lines, and its command tests that: ${title}`, async (t) => {
    const result = await replay([`stop:${fileOf(t, longestMs)}@current-leader`], [cluster]);
    t.true(firstLines(result).includes(`Use a timeout of ${named} ms`));
    t.true(textOf(result).includes(`for pauses of up to ${longestMs} ms.`));
    const timeout = flags === null ? '' : ` --election-timeout ${named.replace(',', '')}`;
    t.true(commandsOf(result)[0]?.includes(`${timeout} --nodes 3${flags ?? ''} --clients 0 --seed 1`));
  });

test('regression: neither the seed nor the clients decide the verdict on a file', async (t) => {
  const contentions = [`hog:${fileOf(t, 330)}@current-leader`];
  for (const seed of [1, 2, 3, 4])
    for (const clients of [0, 1]) {
      const clusters = timeouts(500, 1000).map((cluster) => ({ ...cluster, seed }));
      const result = await replay(contentions, clusters, { clients });
      t.like(result.verdict?.timeouts, [{ stableMs: 1000, toUse: { timeoutMs: 640 } }]);
      t.like(result.verdict?.cases[2], { outcome: 'noMargin', gapShare: 0.86 });
      t.true(Number(result.cells[2]?.stability?.longestGapShare) < 0.86);
    }
});

test('a stable timeout below the named one leaves no room for a busy machine', async (t) => {
  const contentions = [`stop:${fileOf(t, 840)}@current-leader`];
  t.regex(textOf(await replay(contentions, timeouts(1450))), /was stable, but leaves no room/u);
  t.notRegex(textOf(await replay(contentions, timeouts(1500))), /no room/u);
});

test('each design of a sweep gets its own timeout and command', async (t) => {
  const designs = (['standard', 'vanilla', 'hashicorp'] as const).map((design) => ({ design }));
  const result = await replay([`stop:${fileOf(t, 840)}@current-leader`], designs);
  t.regex(textOf(result), /Use a timeout of 1,500 ms with design=standard/u);
  t.regex(textOf(result), /Use a timeout of 2,600 ms with design=hashicorp/u);
  t.regex(commandsOf(result).join('\n'), /--design hashicorp --election-timeout 2600 /u);
});

test('a heartbeat interval that equals the default of the longest timeout is still the choice of the user', async (t) => {
  const clusters = timeouts(100, 150).map((cluster) => ({ ...cluster, heartbeatMs: 30 }));
  const result = await replay([`stop:${fileOf(t, 840)}@current-leader`], clusters);
  t.regex(commandsOf(result).join('\n'), /--election-timeout 1200 .*--heartbeat 30 /u);
});

test('under an adaptive timeout, a file names the lower bound', async (t) => {
  const result = await replay([`stop:${fileOf(t, 840)}@current-leader`], [{ electionTimeoutMs: 'adaptive' }]);
  t.regex(firstLines(result), /^Failed: at an adaptive timeout.* Use a lower bound of 1,500 ms/u);
});

for (const load of [
  'stop:FILE@all',
  'stop:FILE@leader',
  'stop:FILE@current-leader+hog:10/500@all',
  'stop:FILE@current-leader+hog:10/500@current-leader',
])
  test(`the timeout is a lower bound under ${load}`, async (t) => {
    const result = await replay([load.replace('FILE', fileOf(t, 840))], [{}], { durationMs: 6000 });
    t.regex(textOf(result), /Use a timeout of at least 1,500 ms/u);
  });

test('the timeout allows for link delays', async (t) => {
  const contention = `stop:${fileOf(t, 840)}@current-leader`;
  const result = await runExperiment('bench', [{ engine, contention, linkDelay: 10, elections: 1 }]);
  t.regex(textOf(result), /Use a timeout of 1,600 ms.* round trips of up to 20 ms/u);
});

test('a file that pauses no leader names no timeout', async (t) => {
  t.notRegex(textOf(await replay([`stop:${fileOf(t, 840)}@follower`])), /Use a timeout/u);
});

test('if no timeout is stable under pauses of a fixed length, both engines name one', async (t) => {
  const contention = 'hog:400/2000@current-leader';
  const simulated = await replay([contention], timeouts(150, 300), { durationMs: 4000 });
  const real = resultOf('stress', sweep({ none: [{}, {}], [contention]: [broke, broke] }));
  for (const result of [simulated, real]) t.regex(textOf(result), /Use a timeout of 750 ms/u);
  t.regex(commandsOf(simulated).join('\n'), / --election-timeout 750 /u);
  t.notRegex(
    textOf(resultOf('stress', sweep({ 'hog:70/2000@current-leader': [broke, {}] }))),
    /Use a timeout/u,
  );
});

test('regression: the named timeout allows for the loads that held at a longer one', async (t) => {
  const short = `stop:${fileOf(t, 100)}@current-leader`;
  for (const [other, expected] of [
    ['stop:900/2000@current-leader', 'Use a timeout of 1,600 ms'],
    ['stop:~20/2000@current-leader', 'a timeout of at least 250 ms'],
    [`disk:${fileOf(t, 900)}@current-leader`, 'Use a timeout of 600 ms'],
  ] as const)
    t.true(
      textOf(await replay([short, other], timeouts(2000), { durationMs: 6000 })).includes(expected),
      other,
    );
});

test('regression: a timeout below the tested ones names the heartbeat interval that it assumes', async (t) => {
  const clusters = [{ electionTimeoutMs: 2000, heartbeatMs: 400 }];
  const result = await replay([`stop:${fileOf(t, 350)}@current-leader`], clusters);
  t.regex(
    textOf(result),
    /timeout of 670 ms.*\nThat timeout assumes the default heartbeat interval, 134 ms\./u,
  );
});

test('a load that pauses no node names no timeout', (t) => {
  t.notRegex(textOf(resultOf('stress', [caseOf('burners:4x', broke)])), /longest pause/u);
});

test('regression: the command for a file has no clients under pauses, and writes under disk stalls', async (t) => {
  const path = fileOf(t, 300);
  const contentions = [`hog:${path}@current-leader`, `disk:${path}@current-leader`];
  for (const options of [{ clients: 0 }, { clients: 2, clientIntervalMs: 1000 }]) {
    const [paused = '', stalled = ''] = commandsOf(await replay(contentions, timeouts(1000), options));
    t.regex(paused, /--contention hog:300\/\S+ .*--clients 0 /u);
    t.regex(stalled, /--contention disk:300\//u);
    t.notRegex(stalled, /--client/u);
  }
});

test('regression: no report or limit bounds a rate from a file, or advises a longer run', async (t) => {
  const path = fileOf(t, 300);
  for (const contention of [`stop:${path}@current-leader`, `disk:${path}@current-leader`]) {
    const repeated = await replay([contention], timeouts(1000, 2000), { durationMs: 20_000 });
    const results = [repeated, await bench(contention, 150), await bench(contention, 1000, 2000)];
    for (const result of results) {
      t.regex(textOf(result), /This covers only the recorded 5\.9 s, and longer pauses can follow\./u);
      t.notRegex(pageTextOf(result), /rate (?:is )?below|per hour \(95|--duration 1h/u);
      t.notRegex(await pageMarkupOf(reportOf(result)), /NaN|intervals of the rate/u);
    }
    const { limits } = parseLimits(['false-elections=10/min'], 'stress', [{}]);
    const { passed, sentences } = checkLimits(repeated, limits);
    t.true(passed);
    t.regex(sentences[0]?.text ?? '', /covers only the recorded time, and longer pauses can follow\.$/u);
  }
});

test('regression: a file gets the caveat of the etcd model that the same pauses get as a load', (t) => {
  const cluster = { design: 'etcd', electionTimeoutMs: 1000 } as const;
  const caveatOf = (pauses: string) =>
    whyOutsideModel({ cell: resolveCell({ engine, contention: `stop:${pauses}@current-leader`, cluster }) });
  t.is(caveatOf('1000/2000'), 'pauses about as long as the timeout');
  t.is(caveatOf(fileOf(t, 1000)), 'pauses about as long as the timeout');
  t.is(caveatOf(fileOf(t, 300)), null);
});

test('regression: the confirming command keeps an adaptive timeout', async (t) => {
  const result = await replay([`stop:${fileOf(t, 400)}@current-leader`], [{ electionTimeoutMs: 'adaptive' }]);
  t.regex(commandsOf(result).join(), /--election-timeout adaptive --nodes 3 --adaptive-min 750 --clients 0/u);
});

test('regression: with random timeouts, a failover can take longer than the timeout', async (t) => {
  const result = await replay([`stop:${fileOf(t, 400)}@current-leader`], [{ design: 'hashicorp' }]);
  t.regex(textOf(result), /A failover then takes about [\d,]+ ms or longer/u);
});

test('regression: the heat map tells a failure without false elections from an untested case', async (t) => {
  const options = { clients: undefined, durationMs: 5000 };
  const result = await replay(['stop:140/1000@current-leader'], timeouts(150, 300), options);
  const grid = reportOf(result).blocks.find((block) => block.type === 'grid');
  t.like(grid?.rows.at(-1)?.tiles, [{ text: 'failed', isFailed: true }, { value: 0 }]);
});
