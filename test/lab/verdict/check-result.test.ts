/** Tests the verdict that a script gets, and the wrong passes that it must not repeat. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { checkResult, readResult, runExperiment } from '../../../src/lab.js';
import { compareCases } from '../../../src/lab/comparison/compare.js';
import type { CellResult } from '../../../src/lab/result/format/result.js';
import { judgeResult } from '../../../src/lab/verdict/check-result.js';
import { comparisonReport } from '../../../src/report/compare/compare.js';
import { renderText } from '../../../src/report/render/text.js';
import { reportOf } from '../../../src/report/report.js';
import { kinds, leaderless, resultWith, withElections, withRuns } from './kinds.js';

const folder = fileURLToPath(new URL('../../../../test/released/results', import.meta.url));

const typesOf = (of: CellResult): string[] => checkResult(resultWith(of)).findings.map(({ type }) => type);
const called = (name: string, of: CellResult): CellResult => ({ ...of, cell: { ...of.cell, name } });

test('a skipped load fails with its reason, with and without limits', (t) => {
  const result = resultWith(
    kinds.stress,
    called('quota', withRuns(kinds.stress, { missing: { type: 'skipped', reason: 'it needs root' } })),
  );
  for (const limits of [undefined, 'false-elections=0']) {
    const { passed, message, findings } = checkResult(result, limits);
    t.false(passed);
    t.regex(message, /"quota" was skipped.*it needs root/u);
    t.like(findings[0], { type: 'skipped', cellIndex: 1, fails: ['command', 'limits', 'comparison'] });
  }
});

test('a wrong limit or result is refused by its name', (t) => {
  const result = resultWith(kinds.bench);
  for (const limits of ['', 'fast', 'p50=0', 'write-p99=1s', 250, null, { p50: 250 }])
    t.throws(() => checkResult(result, limits as string), { code: 'invalidOption', message: /`limits`/u });
  for (const given of [undefined, 'result.json', Promise.resolve(result), kinds.bench])
    t.throws(() => checkResult(given as never), { code: 'invalidOption', message: /`result`/u });
});

test('an exceeded limit says if it rests on too few samples', (t) => {
  for (const [of, limit, ending] of [
    [kinds.bench, 'p99=50ms', '50 ms. It rests on 6 elections, and a reliable p99 needs 300 elections.'],
    [kinds.stress, 'write-p99=1ms', 'It rests on 4 writes, and a reliable p99 needs 300 writes.'],
    [kinds.bench, 'p50=50ms', 'limit of 50 ms.'],
    [kinds.bench, 'max=50ms', 'limit of 50 ms.'],
  ] as const) {
    const { message } = checkResult(resultWith(of), limit);
    t.true(message.endsWith(ending), message);
  }
});

test('regression: a limit without evidence is not met', (t) => {
  for (const [result, limit, why] of [
    [resultWith(kinds.bench), 'p99=9s', /does not confirm .* 6 elections, and a reliable p99 needs 300/u],
    [resultWith(kinds.stress), 'write-p99=9s', /does not confirm .* needs 300 writes/u],
    [resultWith(kinds.stress), 'false-elections=1/h', /does not confirm .* needs 3 hours/u],
    [
      resultWith({ ...kinds.bench, elections: kinds.bench.elections.slice(0, 2) }),
      'mean=9s',
      /needs 3 elections/u,
    ],
    [resultWith(), '1s', /has no cases/u],
    [resultWith(withElections(kinds.systemFaultStress, leaderless)), 'interruptions=0', /elected no leader/u],
    [resultWith({ ...kinds.loadedBench, elections: [] }), 'client-wait=1s', /before its first fault/u],
    [resultWith(withRuns(kinds.stress, { durationMs: 0 })), 'false-elections=1/min', /was not measured/u],
  ] as const) {
    const { passed, message } = checkResult(result, limit);
    t.false(passed);
    t.regex(message, why);
  }
});

test('regression: a failover of a system without a write counts, unless none was sent or the run ended first', (t) => {
  const silent = withElections(kinds.systemBench, { outageMs: null });
  const system = { name: 'lock', about: '', askEveryMs: 5, writes: 'none' } as const;
  const atEnd = withElections(kinds.systemFaultStress, { outageMs: null }, 5);
  t.deepEqual(typesOf(silent), ['noWrite']);
  t.deepEqual(typesOf({ ...silent, cell: { ...silent.cell, system } }), []);
  t.deepEqual(typesOf(atEnd), []);
  t.deepEqual(typesOf(withRuns(atEnd, { durationMs: 66_200 })), ['noWrite']);
});

test('regression: the fastest system is not ranked if it fails, and its lost leaders are named', (t) => {
  for (const slow of [kinds.systemBench, kinds.systemLoadedBench]) {
    const fast = called('fast', withElections(slow, { electedMs: 10 }));
    for (const [defect, headline] of [
      [{}, /than\swith\s"?fast/u],
      [{ lostLeaders: 3 }, /with "fast"; at least 3 interruptions/u],
      [{ failure: { code: 'trialTimedOut', message: 'Stuck.' } }, /case "slow"; 1 unsound case/u],
    ] as const)
      t.regex(
        renderText(reportOf(resultWith(called('slow', slow), { ...fast, ...defect })), { columns: 1000 }),
        headline,
      );
    const comparison = compareCases([resultWith(slow)], [resultWith({ ...slow, lostLeaders: 3 })], 0);
    t.regex(renderText(comparisonReport(comparison, 0)), /second result is unstable/u);
  }
});

test('the sound results of every release pass', async (t) => {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /bench|stress/u.test(file),
  );
  for (const file of files) {
    const result = await readResult(join(folder, file));
    t.true(judgeResult(result, []).passed, file);
    t.true(checkResult(result).passed, file);
  }
});

test('regression: a stress result of 0.5.0 is judged by what it has, and says what it lacks', async (t) => {
  const result = await readResult(join(folder, '45807b49/stress.json'));
  for (const [limit, passes, why] of [
    ['false-elections=0', true, /limits prove less, because .*no record/u],
    ['client-wait=1s', true, /844 ms/u],
    ['client-wait=500ms', false, /844 ms exceeds/u],
    [
      'write-p99=9s',
      false,
      /^(?:✗ Write latency p99 was not measured .*\n){4}Warning: This machine is busy.*$/u,
    ],
  ] as const) {
    const { passed, message } = checkResult(result, limit);
    t.is(passed, passes, limit);
    t.regex(message, why);
  }
});

test('regression: the outages of a benchmark among stress cases meet no limit on the write latency', (t) => {
  const mixed = resultWith(kinds.stress, called('failover', kinds.bench));
  t.like(checkResult({ ...mixed, experiment: 'stress' }, 'write-max=9s'), {
    passed: false,
    message: '✗ Write latency max was not measured (failover).',
  });
});

test('regression: a failed case is named once, and the path of its log gets no period', (t) => {
  const failure = { code: 'systemFailed', message: 'n1 exited.\nThe logs:\n  logs/n1.log' } as const;
  const result = { ...resultWith({ ...kinds.systemBench, elections: [], failure }), complete: false };
  for (const limits of [undefined, '1s']) {
    const { message, findings } = checkResult(result, limits);
    t.regex(message, /^✗ [^✗]*n1\.log$/u);
    t.is(findings[0]?.message, `The benchmark failed: ${failure.message}`);
    t.is(findings.length, 4);
  }
});

test('regression: a passing message names each finding once', (t) => {
  for (const [of, limit, words] of [
    [withElections(kinds.bench, leaderless, 5), undefined, /^Warning: .* fault without a new leader\.$/u],
    [{ ...kinds.systemBench, lostLeaders: 3 }, 'p50=1s', /^Warning: .* lost a leader/u],
    [withRuns(kinds.stress, { exerted: false }, 1), 'false-elections=0', /effect/u],
    [withRuns(kinds.stress, { loads: undefined }), 'false-elections=0', /no record/u],
  ] as const)
    for (const limits of [undefined, limit]) {
      const { passed, message } = checkResult(resultWith(of), limits);
      // Without limits, a load that had no effect leaves a stress test open.
      const isOpen = limits === undefined && of.runs.some(({ exerted }) => !exerted);
      t.is(passed, !isOpen);
      if (isOpen) continue;
      t.regex(message, /^✓ .*\n.*$/u);
      t.regex(message.split('\n')[1] ?? '', words);
    }
});

for (const [kind, limits] of [
  ['bench', ['p50=1s', '1s', 'mean=1s', 'max=1s', 'campaign=1s']],
  ['systemBench', ['p50=1s', 'client-wait=1h']],
] as const)
  test(`a fault without a leader fails each limit on the latency of ${kind}`, (t) => {
    for (const limit of limits) {
      t.true(checkResult(resultWith(kinds[kind]), limit).passed, limit);
      const { passed, message } = checkResult(resultWith(withElections(kinds[kind], leaderless, 1)), limit);
      t.false(passed, limit);
      t.regex(message, /had a fault without a new leader/u);
    }
  });

test('a benchmark points to stress for what only stress does with a system', async (t) => {
  t.throws(() => checkResult(resultWith(kinds.systemBench), 'interruptions=0'), {
    code: 'invalidOption',
    message: /stress --system/u,
  });
  await t.throwsAsync(runExperiment('bench', [{ system: './adapter.mjs' } as never]), {
    code: 'invalidOption',
    message: /stress\(\{ system \}\)/u,
  });
});

test('regression: the heading of a stress case says why the case broke', (t) => {
  for (const of of [kinds.faultStress, kinds.systemFaultStress])
    for (const [broken, words] of [
      [withElections(of, leaderless), 'elected no leader after any fault'],
      [withElections(of, leaderless, 5), 'had a fault without a new leader'],
      [withRuns(of, { violations: 1 }), 'had a safety violation'],
    ] as const)
      t.regex(
        JSON.stringify(reportOf(resultWith(broken))),
        new RegExp(`"label":"disk:5: failed, ${words}"`, 'u'),
      );
});
