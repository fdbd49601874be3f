import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { ElectorateError } from '../../../../src/base/errors.js';
import { parseResult, readResult } from '../../../../src/lab/result/files/read.js';
import { setupDifferences } from '../../../../src/report/compare/setup-differences.js';
import { temporaryFolder } from '../../../cluster/support.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { cellOf, resultOf, runOf } from '../../../report/fixture.js';
import { lazily } from '../../../support/lazily.js';

const sample = lazily(async () => {
  const result = await runExperiment('bench', [{ engine: 'simulation', elections: 2, cluster: { seed: 1 } }]);
  const [cell] = result.cells;
  /** Returns the result with its case, or its first election, changed. */
  const changed = (change: object, ofElection: object = {}): string => {
    const elections = [{ ...cell?.elections[0], ...ofElection }];
    return JSON.stringify({ ...result, cells: [{ ...cell, elections, ...change }] });
  };
  return { result, cell, changed };
});

function messageOf(source: string): string {
  const error = (): unknown => parseResult(source, 'a.json');
  try {
    error();
  } catch (thrown) {
    if (thrown instanceof ElectorateError && thrown.code === 'resultUnreadable') return thrown.message;
    throw thrown;
  }
  return 'nothing was wrong';
}

test('a result is read back as it was written', async (t) => {
  const { result } = await sample();
  t.deepEqual(parseResult(JSON.stringify(result), 'a.json'), result);
});

test('fields are validated in any order, and an unknown field is dropped wherever it appears', async (t) => {
  const { cell, changed } = await sample();
  const phases = cell?.elections[0]?.phases;
  const parts = Object.entries<unknown>({ ...phases });
  for (const order of [parts, parts.toReversed()]) {
    for (let at = 0; at <= order.length; at += 1) {
      const text = changed({}, { phases: Object.fromEntries(order.toSpliced(at, 0, ['unknown', 1])) });
      t.deepEqual(parseResult(text, 'a.json').cells[0]?.elections[0]?.phases, phases);
    }
    for (const [name] of order) {
      for (const wrong of ['1', undefined]) {
        const text = changed({}, { phases: { ...Object.fromEntries(order), [name]: wrong } });
        t.true(messageOf(text).endsWith(`.phases.${name}\` in a.json to be a number`));
      }
    }
  }
});

test('a file that is not a result is rejected with the reason', async (t) => {
  const { result, changed } = await sample();
  const text = JSON.stringify(result);
  for (const [source, message] of [
    ['', /^a\.json is empty$/],
    [text.slice(0, -20), /^a\.json is not valid JSON or is truncated$/],
    ['[]', /^a\.json is not an electorate result$/],
    ['{"name":"electorate"}', /is not an electorate result$/],
    [
      text.replace('electorate/1', 'electorate.election-bench/2'),
      /another version of electorate .*run the measurement again$/,
    ],
    [
      text.replace('electorate/1', 'electorate-histories/1'),
      /contains simulated histories, not benchmark results$/,
    ],
    [text.replace('electorate/1', 'eslint/9'), /its schema is eslint\/9$/],
    [changed({ cell: {} }), /^Expected `cells\[0\]\.cell\.name` in a\.json to be a string$/],
    [
      changed({ cell: { ...result.cells[0]?.cell, contention: 4 } }),
      /`cells\[0\]\.cell\.contention` in a\.json to be a string/,
    ],
    [changed({ runs: {} }), /`cells\[0\]\.runs` in a\.json to be an array$/],
    [changed({}, { phases: {} }), /`cells\[0\]\.elections\[0\]\.phases\.detect` in a\.json to be a number$/],
    [
      changed({}, { timeline: {} }),
      /`cells\[0\]\.elections\[0\]\.timeline\.heard` in a\.json to be an array$/,
    ],
  ] as const) {
    t.regex(messageOf(source), message);
  }
});

test('an election stored with only its phases gets the default figures', async (t) => {
  const { result, cell } = await sample();
  const phases = { detect: 150, lostRounds: 0, preVote: 1, vote: 2, establish: 3, ready: 0.5 };
  const { cells } = parseResult(
    JSON.stringify({ ...result, cells: [{ ...cell, elections: [{ phases }] }] }),
    'a',
  );
  t.like(cells[0]?.elections[0], {
    fault: 'crash',
    electedMs: 153,
    readyMs: 156.5,
    rounds: 1,
    termSteps: 1,
    marks: [],
  });
});

test('control codes in names are escaped, and unknown keys are dropped or rejected', async (t) => {
  const { cell, changed } = await sample();
  const named = changed(
    { cell: { ...cell?.cell, name: '\u001b[2Jn1\nWorse' } },
    { lateMs: { constructor: 5, timer: 1 }, refusals: { toString: 1 } },
  );
  const [read] = parseResult(named, 'a.json').cells;
  t.is(read?.cell.name, '␛[2Jn1␊Worse');
  t.deepEqual([read?.elections[0]?.lateMs, read?.elections[0]?.refusals], [{ timer: 1 }, {}]);
  t.regex(
    messageOf(changed({}, { marks: ['constructor'] })),
    /`cells\[0\]\.elections\[0\]\.marks\[0\]` .*one of/u,
  );
  t.regex(messageOf('{"schema":"\\u001b[2J"}'), /its schema is ␛\[2J$/u);
});

test('conditions of a file are shown as plain text, whatever their names and values are', async (t) => {
  const { result, cell, changed } = await sample();
  const odd = { fault: null, engine: { '\u001b[2J': 'a\nWorse', ms: { toString: 1 } }, constructor: 1 };
  const read = parseResult(changed({ cell: { ...cell?.cell, ...odd } }, {}), 'a.json');
  const shown = setupDifferences([read], [result]).flatMap(Object.values).join();
  t.regex(shown, /␛\[2J a␊Worse/u);
  t.notRegex(shown, /\p{Cc}|native code/u);
});

test('a field nested too deeply, or a non-numeric machine figure, is named in the error', async (t) => {
  const { result } = await sample();
  const withMachine = (machine: object): string => JSON.stringify({ ...result, machine });
  const nested = withMachine({ cpu: 'deep' }).replace('"deep"', '['.repeat(10_000) + ']'.repeat(10_000));
  t.regex(messageOf(nested), /`machine\.cpu\[0\].* nested at most 16 levels/u);
  t.regex(messageOf(withMachine({ busy: 'very' })), /`machine\.busy` .* a number/u);
});

test('a file is read however another program has saved it', async (t) => {
  const { result } = await sample();
  await using folder = await temporaryFolder();
  const file = join(folder.path, 'a.json');
  const text = `\ufeff${JSON.stringify(result, null, 2).replaceAll('\n', '\r\n')}`;
  for (const bytes of [
    Buffer.from(text),
    Buffer.from(text, 'utf16le'),
    Buffer.from(text, 'utf16le').swap16(),
  ]) {
    await writeFile(file, bytes);
    t.deepEqual(await readResult(file), result);
  }
});

test('a missing file is named in the error', async (t) => {
  await using folder = await temporaryFolder();
  await t.throwsAsync(readResult(join(folder.path, 'none.json')), {
    code: 'resultUnreadable',
    message: /^Cannot read .*none\.json: ENOENT/,
  });
});

test('regression: the stack trace of a failed case or run keeps its lines', (t) => {
  const stack = 'Error: bad configuration\n    at start (adapter.js:3:9)';
  const measured = cellOf(
    { contention: 'none' },
    [],
    [runOf({ missing: { type: 'failed', reason: stack } })],
  );
  const saved = resultOf('stress', [{ ...measured, failure: { code: 'trialTimedOut', message: stack } }]);
  const [read] = parseResult(JSON.stringify(saved), 'a.json').cells;
  t.deepEqual([read?.failure?.message, read?.runs[0]?.missing?.reason], [stack, stack]);
});
