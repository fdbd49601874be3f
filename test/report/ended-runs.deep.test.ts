/** Each kind of run, ended in each way after any number of elections, goes through every output and opens again. */
import test from 'ava';
import { ElectorateError } from '../../src/base/errors.js';
import { compareCases, type Comparison } from '../../src/lab/comparison/compare.js';
import { hasPassed } from '../../src/lab/comparison/outcome.js';
import { parseResult } from '../../src/lab/result/files/read.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import type { Run } from '../../src/lab/result/format/run.js';
import { checkResult } from '../../src/lab/verdict/check-result.js';
import { comparisonReport } from '../../src/report/compare/compare.js';
import { explanationReport } from '../../src/report/explain.js';
import { csvOf } from '../../src/report/render/csv.js';
import { renderPage } from '../../src/report/render/page.js';
import { renderText } from '../../src/report/render/text.js';
import { reportOf } from '../../src/report/report.js';
import { kinds, leaderless, resultWith } from '../lab/verdict/kinds.js';
import { electionOf, needlessOf, runOf } from './fixture.js';
import { textOf } from './sweep-cases.js';

const reason = 'a planted reason';

/** The elections that a case has when it ends. */
const progress = {
  'no election': [],
  'one election': [electionOf(140)],
  'one fault without a leader': [electionOf(140, leaderless)],
  'one false election': [needlessOf('runQueue')],
  'several elections': Array.from({ length: 25 }, (_, at) => electionOf(130 + at, { atMs: 500 * at })),
};

function withMissingRun(of: CellResult, type: NonNullable<Run['missing']>['type'], run: number): CellResult {
  const elections = of.elections.map((each) => ({ ...each, run }));
  const missing = runOf({
    run,
    missing: { type, reason },
    durationMs: 0,
    exerted: false,
    heartbeatGaps: null,
  });
  return { ...of, elections, runs: [...of.runs.slice(0, run - 1), missing] };
}

function withoutRuns({ cell, elections, costs, summary }: CellResult): CellResult {
  return { cell, elections, costs, summary, runs: [], throughput: [] };
}

const failure = { code: 'trialTimedOut', message: reason } as const;

/** How a case ends, and whether only a case with runs can end so. */
const endings: Record<string, readonly [end: (of: CellResult) => CellResult, needsRuns: boolean]> = {
  'an error in its first turn': [(of) => ({ ...withoutRuns(of), failure }), false],
  'an error in a later turn': [(of) => ({ ...of, failure }), false],
  'an abort in its first turn': [withoutRuns, false],
  'an abort in a later turn': [(of) => of, false],
  'the death of its first process': [(of) => withMissingRun(of, 'failed', 1), true],
  'the death of a later process': [(of) => withMissingRun(of, 'failed', 2), true],
  'a skipped load': [(of) => withMissingRun({ ...of, elections: [] }, 'skipped', 1), true],
};

/** Returns null if `compare` refuses the results, because they have no measurement in common. */
function compared(a: Result, b: Result): Comparison | null {
  try {
    return compareCases([a], [b], 0);
  } catch (error) {
    if (error instanceof ElectorateError && error.message.includes('comparable measurements')) return null;
    throw error;
  }
}

async function outputsOf(written: Result, sound: Result): Promise<string> {
  const result = parseResult(JSON.stringify(written), 'result');
  const explanations = result.cells.flatMap((of) =>
    of.elections.slice(0, 2).map((election) => explanationReport(of, election)),
  );
  const comparisons = [compared(sound, result), compared(result, sound)].flatMap((comparison) =>
    comparison === null ? [] : comparisonReport(comparison, 0),
  );
  await renderPage(reportOf(result));
  const texts = [...explanations, ...comparisons].map((report) => renderText(report));
  return [textOf(result), ...csvOf(result), ...texts].join('\n');
}

for (const [kind, sound] of Object.entries(kinds))
  for (const [ending, [end, needsRuns]] of Object.entries(endings)) {
    if (needsRuns && sound.runs.length === 0) continue;
    test(`regression: a result of ${kind} opens after ${ending}, and says so`, async (t) => {
      const isAborted = ending.includes('abort');
      const sibling = {
        ...sound,
        cell: { ...sound.cell, cluster: { ...sound.cell.cluster, heartbeatMs: 9 } },
      };
      for (const [what, all] of Object.entries(progress))
        for (const others of [[], [sibling]]) {
          const elections = all.filter(({ fault }) => fault === null || sound.elections.length > 0);
          const cells = [end({ ...sound, elections }), ...others];
          const written = { ...resultWith(...cells), complete: !isAborted };
          const whole = resultWith(sound, ...others);
          const context = `${what}, ${cells.length} cases`;
          const outputs = await outputsOf(written, whole).catch((error: Error) =>
            t.fail(`${context}: ${error.stack}`),
          );
          t.notRegex(outputs, /NaN|undefined|\b0 times/u, context);
          t.regex(textOf(written), isAborted ? /Ended early|Nothing was measured/u : /planted/u, context);
          if (ending.includes('death') && elections.length > 0)
            t.regex(textOf(written), /broke off/u, context);
          t.false(checkResult(written).passed, context);
          const comparison = compared(whole, written);
          t.false(comparison !== null && hasPassed(comparison), context);
        }
    });
  }
