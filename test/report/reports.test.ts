/** Tests the blocks of each report by their fields, not their wording. */
import test from 'ava';
import { advise } from '../../src/lab/result/prediction/advice.js';
import { compareCases } from '../../src/lab/comparison/compare.js';
import { parseResult } from '../../src/lab/result/files/read.js';
import { summarize } from '../../src/lab/result/statistics/statistics.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import type { Report } from '../../src/report/blocks.js';
import { comparisonReport } from '../../src/report/compare/compare.js';
import { renderPage } from '../../src/report/render/page.js';
import { renderPictures } from '../../src/report/render/pictures.js';
import { reportOf } from '../../src/report/report.js';
import { renderText } from '../../src/report/render/text.js';
import { cellOf, electionOf, resultOf, runOf, simulatedBench, throughputOf, unwon } from './fixture.js';
import { blocksOf, rowsOf } from './report-blocks.js';

function benchOf(times: readonly number[], stalled = 0): Report {
  const elections = times.map((ms, at) => electionOf(ms, at < stalled ? { lateMs: { timer: 30 } } : {}));
  return reportOf(resultOf('bench', [cellOf({}, elections)]));
}

const times = (count: number): number[] => Array.from({ length: count }, (_, at) => 120 + (at % 40));

test('the latency headline shows p90 from 30 elections and p99 from 300', (t) => {
  const headlines = [29, 30, 299, 300].map((count) =>
    blocksOf(benchOf(times(count)), 'sentence')[0]?.text.replaceAll(/ \d+ ms| \(95 % CI \d+–\d+\)/gu, ''),
  );
  t.deepEqual(headlines, [
    'Election latency: p50, max',
    'Election latency: p50, p90, max',
    'Election latency: p50, p90, max',
    'Election latency: p50, p90, p99, max',
  ]);
});

test('the report begins with the median and maximum election latency', (t) => {
  const [answer] = blocksOf(benchOf([140, 130, 155]), 'sentence');
  t.is(answer?.tone, 'answer');
  t.deepEqual(answer?.text.match(/\d+ ms/gu), ['140 ms', '155 ms']);
});

test('a run disturbed by the machine warns after the summary, and quotes the undisturbed elections', (t) => {
  const [answer, , , warning, undisturbed] = blocksOf(
    benchOf([...times(57).map((ms) => ms + 60), 140, 141, 142], 57),
    'sentence',
  );
  t.deepEqual([warning?.tone, answer?.tone], ['warning', 'answer']);
  t.regex(warning?.text ?? '', /57 of 60 .*95 %.*The cause is unknown/u);
  t.regex(undisturbed?.text ?? '', /141 ms.*142 ms \(3 elections\)$/u);
  t.is(
    blocksOf(benchOf(times(60), 1), 'sentence')[0]?.tone,
    'answer',
    'one disturbed election spoils nothing',
  );
});

test('a single undisturbed election is shown as one figure, not as a median', (t) => {
  const [, , , , undisturbed] = blocksOf(benchOf([...times(9), 141], 9), 'sentence');
  t.deepEqual(undisturbed?.text.match(/\d+ ms/gu), ['141 ms']);
});

const late = { lateMs: { timer: 30 } };

function blamesMachine(result: Result): boolean {
  return blocksOf(reportOf(result), 'sentence').some(({ text }) => text.includes('too busy'));
}

test('machine disturbance is measured only on threads without injected load', (t) => {
  const tried = cellOf({ name: 'tried' }, times(10).map((ms) => electionOf(ms, late))); // prettier-ignore
  const predicted = cellOf({ name: 'predicted', engine: 'simulation' }, times(400).map((ms) => electionOf(ms))); // prettier-ignore
  t.true(blamesMachine(resultOf('bench', [predicted, tried])));
  const busy = cellOf({ contention: 'burners:4x', fault: 'crash' }, [electionOf(200, late)], [runOf()]);
  t.false(blamesMachine(resultOf('stress', [cellOf({ contention: 'none' }, [], [runOf()]), busy])));
});

test('leaders without a successor precede the answer, and an aborted run follows it', (t) => {
  const cell = cellOf({}, [electionOf(140), electionOf(0, { ...unwon, outcome: 'nobody' })]);
  const report = reportOf(resultOf('bench', [cell], { complete: false }));
  t.deepEqual(
    blocksOf(report, 'sentence')
      .map(({ tone }) => tone)
      .filter((tone) => tone !== 'quiet' && tone !== 'plain'),
    ['bad', 'answer', 'warning'],
  );
});

test('3 elections get no curve, and 60 get a maximum instead of a p99', (t) => {
  t.deepEqual(blocksOf(benchOf(times(3)), 'lines'), []);
  t.is(blocksOf(benchOf(times(20)), 'lines').length, 1);
  const headOf = (count: number): readonly string[] =>
    blocksOf(benchOf(times(count)), 'table')[0]?.head ?? [];
  t.deepEqual(headOf(60).slice(1, 4), ['p50', 'p90', 'max']);
  t.true(headOf(300).includes('p99'));
});

test('the report states whether exit notices were sent', (t) => {
  const [told = '', untold = ''] = [true, false].map((exitNotice) => {
    const cell = cellOf({ cluster: { rules: { exitNotice } } }, [electionOf(140)]);
    return blocksOf(reportOf(resultOf('bench', [cell])), 'sentence')[1]?.text;
  });
  t.regex(untold, /by timeout/u);
  t.notRegex(told, /by timeout/u);
});

test('the report also says how followers detect a crash, for mixed faults and for write gaps', (t) => {
  const cells = (['crash', 'hang'] as const).map((fault) =>
    cellOf({ name: fault, fault }, [electionOf(140)]),
  );
  const writes = cellOf({ writes: true, fault: 'crash' }, [], [], [throughputOf(100, 150)]);
  for (const result of [resultOf('bench', cells), resultOf('bench', [writes])])
    t.true(
      blocksOf(reportOf(result), 'sentence').some(({ text }) =>
        /Followers detect .* by timeout\./u.test(text),
      ),
    );
});

test('in the phase chart each bar is one election, and the slowest is included', (t) => {
  const [chart] = blocksOf(benchOf([...times(200), 777]), 'bars');
  for (const { sizes, election } of chart?.bars ?? []) {
    t.deepEqual(sizes, Object.values(election?.phases ?? {}));
  }
  t.is(chart?.bars.at(-1)?.election?.electedMs, 777);
  t.is(new Set(chart?.bars.map(({ election }) => election)).size, chart?.bars.length ?? 0);
});

test('the bar labelled fastest is the shortest, although another leader was elected sooner', (t) => {
  const cell = cellOf({}, [electionOf(140, { readyMs: 170 }), electionOf(150)]);
  const [chart] = blocksOf(reportOf(resultOf('bench', [cell])), 'bars');
  t.like(chart?.bars[0], { label: 'fastest', election: { electedMs: 150 } });
});

test('a sweep overlays its curves, each with its own name and colour', (t) => {
  const cells = ['3 nodes', '5 nodes', '7 nodes'].map((name, at) =>
    cellOf(
      { name },
      times(40).map((ms) => electionOf(ms + 10 * at)),
    ),
  );
  const report = reportOf(resultOf('bench', cells));
  const [chart, ...others] = blocksOf(report, 'lines');
  t.deepEqual(others, []);
  t.deepEqual(chart?.lines.map(({ label, series }) => [label, series]), [['3 nodes', 0], ['5 nodes', 1], ['7 nodes', 2]]); // prettier-ignore
  t.deepEqual(Object.keys(rowsOf(report, /ratio/u)), ['3 nodes', '5 nodes', '7 nodes']);
  t.regex(blocksOf(report, 'sentence')[0]?.text ?? '', /7 nodes.*3 nodes/u);
});

function sideOf(name: string, more: number): CellResult {
  return cellOf(
    { name },
    times(80).map((ms) => electionOf(ms + more)),
  );
}

test('an ablation reports only significant differences', (t) => {
  const report = reportOf(
    resultOf('ablate', [sideOf('everything', 0), sideOf('without pre-vote', 0), sideOf('without ranks', 25)]),
  );
  const rows = rowsOf(report, /difference/u);
  t.false('without pre-vote' in rows);
  t.regex(rows['without ranks']?.[3] ?? '', /^\+25/u);
  const answer = blocksOf(report, 'sentence')[0]?.text ?? '';
  t.true(answer.includes('without ranks') && !answer.includes('without pre-vote'));
});

test('an ablation lists a scenario whose election takes much longer without a feature', (t) => {
  const cells = Object.entries({ all: 140, similar: 170, slow: 300 }).map(
    ([name, stableAfterMs]): CellResult => {
      const { cell, summary, ...rest } = sideOf(name, 0);
      const situations = [
        { name: 'loss', outcome: 'recover', elections: 1, termSteps: 1, stableAfterMs },
      ] as const;
      return { ...rest, cell, summary: { ...summary, situations } };
    },
  );
  t.deepEqual(rowsOf(reportOf(resultOf('ablate', cells)), /scenario/u), {
    slow: ['loss', 'new leader 160 ms later', '1'],
  });
});

test('regression: an ablation counts its failure scenarios, and its page describes them', async (t) => {
  const cells = (['recover', 'deadlock'] as const).map((outcome): CellResult => {
    const side = sideOf(outcome, 0);
    const situations = [{ name: 'lost vote', outcome, elections: 1, termSteps: 1, stableAfterMs: 140 }];
    return { ...side, summary: { ...side.summary, situations } };
  });
  const report = reportOf(resultOf('ablate', cells));
  t.regex(renderText(report), /^What changes in 1 failure scenario/mu);
  t.regex(renderText(report), /a stable leader in 1 of 1 scenario\./u);
  t.regex(await renderPage(report), /the first vote reply is lost/u);
});

const wishes = {
  nodes: 5,
  profile: 'standard',
  falseElectionsPerHour: 1,
  toleratedStallMs: 0,
  lostHeartbeats: 3,
} as const;

const advised = (costs: Parameters<typeof advise>[0], changes: Partial<Result> = {}): Report => {
  const trial = { given: [], predicted: { meanMs: 47, p99Ms: 50, splitVotes: 0 }, holds: true, meanError: 0.01, p99Error: 0, reasons: [] }; // prettier-ignore
  return reportOf(resultOf('advise', [], { advice: { ...advise(costs, wishes), ...trial }, ...changes }));
};

test('advice begins with its values, and repeats them below ready to paste', (t) => {
  const report = advised({ delayMs: 1, writeMs: 2.4, stalls: null });
  const answer = blocksOf(report, 'sentence').find(({ tone }) => tone === 'answer');
  t.regex(
    answer?.text ?? '',
    /election timeout 44 ms, heartbeat 8\.8 ms, for an expected election latency of 47\.0 ms/u,
    'what was tried',
  );
  t.regex(
    blocksOf(report, 'paste')[0]?.text ?? '',
    /Cluster\.start\(\{.*electionTimeoutMs: 44,.*heartbeatMs: 8\.8,/su,
  );
});

test('advice says why stress can name a shorter timeout', (t) => {
  for (const [contention, reason] of [
    ['none', /too rare for a short run/u],
    ['hog:100/500@current-leader+disk:200/1000@current-leader', /too rare for a short run/u],
    ['stop:400/2000', /all nodes together.*`stress --contention stop:400\/2000@current-leader`/u],
  ] as const) {
    const cells = [cellOf({ name: 'stalls', contention }, [], [runOf()])];
    const report = advised({ delayMs: 1, writeMs: 2.4, stalls: null }, { cells });
    t.regex(JSON.stringify(report.blocks), reason);
  }
});

test('the chart of an advice shows elections with the advised timeouts, and no others', (t) => {
  const cells = [80, 44].map(
    (electionTimeoutMs) =>
    cellOf({ name: `${electionTimeoutMs} ms`, cluster: { electionTimeoutMs } }, times(80).map((ms) => electionOf(ms))), // prettier-ignore
  );
  const [chart, ...others] = blocksOf(
    advised({ delayMs: 1, writeMs: 2.4, stalls: null }, { cells }),
    'lines',
  );
  t.deepEqual([chart?.lines.map(({ label }) => label), others], [['44 ms'], []]);
});

test('advice states where and on how many elections it was tested, and claims no confirmation from a few', (t) => {
  const [many, few] = [100, 5].map((count) => {
    const elections = times(count).map((ms) => electionOf(ms));
    const cells = [cellOf({ name: 'tried', engine: 'simulation' }, elections)];
    const stalls = { lengthsMs: [18.7], leastMs: 3, watchedMs: 5000 };
    const report = advised({ delayMs: 1, writeMs: 1, stalls }, { cells });
    t.regex(renderText(report, { columns: 200 }), /up to 18\.7 ms in 1 s, measured/u, 'of each of 5 nodes');
    return blocksOf(report, 'sentence').find(({ text }) => text.startsWith('Tested'));
  });
  t.deepEqual([many?.tone, few?.tone], ['good', 'warning']);
  t.regex(many?.text ?? '', /virtual time with 100 elections: the prediction held/u);
  t.regex(few?.text ?? '', /with 5 elections: too few/u);
});

test('advice warns of a busy machine after its headline', (t) => {
  const machine = { ...resultOf('advise', []).machine, busy: 0.6 };
  t.regex(
    renderText(advised({ delayMs: 1, writeMs: 1, stalls: null }, { machine })),
    /^Recommended.*60 %.*Cluster\.start/su,
  );
});

test('a result with higher election latency than the previous one is reported as slower', async (t) => {
  const [slow, quick] = await Promise.all(
    [150, 50].map((electionTimeoutMs) => simulatedBench(60, { electionTimeoutMs, seed: 1 })),
  );
  if (slow === undefined || quick === undefined) return t.fail();
  const tones = ([[quick, slow], [slow, quick], [quick, quick]] as const).map(([a, b]) => blocksOf(comparisonReport(compareCases([a], [b], 0), 0), 'sentence')[0]?.tone); // prettier-ignore
  t.deepEqual(tones, ['bad', 'good', 'answer']);
});

test('a result without an elected leader or a measured run has a report without those charts', async (t) => {
  const nobody = electionOf(0, { ...unwon, outcome: 'nobody' });
  const failed = runOf({ missing: { type: 'failed', reason: 'its process ended with code 1' } });
  for (const result of [
    resultOf('bench', [cellOf({}, [nobody])]),
    resultOf('bench', [cellOf({ name: 'a' }, [nobody]), cellOf({ name: 'b' }, [nobody])]),
    resultOf('stress', [cellOf({ contention: 'none' }, [], [failed])]),
  ]) {
    const report = reportOf(result);
    t.deepEqual(blocksOf(report, 'ranges'), []);
    t.notThrows(() => renderText(report));
    await t.notThrowsAsync(renderPage(report));
    await t.notThrowsAsync(renderPictures(report));
  }
});

test('terminal output uses sentences, never identifiers or formula symbols for options', (t) => {
  const marked = electionOf(140, { marks: ['suspectedBefore'], refusals: { leaseLive: 3 } });
  const text = renderText(reportOf(resultOf('bench', [cellOf({}, [marked, electionOf(150)])])));
  t.notRegex(text.replaceAll('Node.js', ''), /\b[a-z]+[A-Z]\w*/u);
  t.notRegex(text, /\b[TRhr] \d/u);
});

test('overload is reported with the offered, completed and refused requests, and the fate of the leader', (t) => {
  const run = throughputOf(500);
  const sentences = (writes: Partial<typeof run.writes>, newTerms: number): string[] => {
    const runs = [{ ...run, writes: { ...run.writes, ...writes }, newTerms }];
    const result = resultOf('bench', [cellOf({ writes: true, rate: 1000 }, [], [], runs)]);
    const read = parseResult(JSON.stringify(result), 'a.json');
    return blocksOf(reportOf(read), 'sentence')
      .map(({ text }) => text)
      .filter((text) => /^Of |leader|new terms/u.test(text));
  };
  t.deepEqual(sentences({ offeredPerSecond: 990 }, 0), []);
  t.deepEqual(sentences({ offeredPerSecond: 1000, refusedMs: summarize([2, 2, 4]) }, 0), [
    'Of 4 writes, offered at 1,000 per second, 1 completed and 3 were refused (p50 2.0 ms, p99 4.0 ms).',
    'The leader stayed.',
  ]);
  t.deepEqual(sentences({ offeredPerSecond: 500 }, 2), [
    '2 new terms began in 0.003 s, in 1 of 1 run, although no fault was injected. The figures include these elections. Raise `--election-timeout` to avoid them.',
    'Of 1 writes, offered at 500 per second, 1 completed and none was refused. The load generator did not reach 1,000 per second, and latency includes its delay.',
  ]);
});

test('writes and reads have one row per case, fit 80 columns, and show the longest write gap', async (t) => {
  const cells = [1, 1024].map((clients) => {
    const name = `clients ${clients}, value bytes 100`;
    const runs = [80, 100, 120].map((rate) => throughputOf(rate * clients, 150));
    return cellOf({ writes: true, fault: 'crash', clients, name }, [], [], runs);
  });
  const result = resultOf('bench', cells);
  const report = reportOf(result);
  const rows = rowsOf(report, /writes/u);
  t.deepEqual(rows['clients 1, value bytes 100']?.[0], '100');
  t.deepEqual(rows['clients 1024, value bytes 100']?.[0], '102,000');
  const text = renderText(report, { columns: 80 });
  t.true(text.split('\n').every((line) => line.length <= 80));
  t.true(text.includes('150 ms'));
  t.deepEqual(
    blocksOf(report, 'ranges').map((chart) => chart.rows.length),
    [4],
  );
  t.true((await renderPage(report)).includes('<svg'));
});
