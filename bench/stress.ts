/**
 * Measures false elections and election latency under contention, with timeouts of 150 ms, 15 ms and
 * adaptive. A full run takes about two hours.
 */
import type { CellOptions } from '../src/lab/run/cell.js';
import { isWon, type Election } from '../src/lab/result/election.js';
import { runExperiment } from '../src/lab/run/experiment.js';
import type { CellResult } from '../src/lab/result/result.js';
import { median } from '../src/lab/result/statistics.js';
import type { ClusterOptions } from '../src/options/cluster-options.js';
import { checkTarget, printHeader, isSmoke, size, printReport } from './support/harness.js';

/**
 * The number of terms that false elections may start, summed over all runs. Those caused by machine stalls
 * are excluded.
 */
const allowedTerms = {
  none: 0,
  'burners:4x': 0,
  'quota:50+burners:2': 0,
  'quota:20+burners:2': 0,
  'stop:400/2000': 0,
  'hog:100/500@leader': 0,
  'hog:400/1000@follower': 0,
  'main:3000/5000': 0,
  'pool:32': 0,
  'flood:1x': 0,
} as const;

interface Setting {
  readonly cluster: ClusterOptions;
  /** Overrides the allowed number of terms for some kinds of contention. */
  readonly most?: Readonly<Record<string, number>>;
  /** An adaptive setting is measured in one 60-second run, followed by a 10-second recovery period. */
  readonly isAdaptive?: true;
}

const runs = size(5, 1);
const settings: Readonly<Record<string, Setting>> = {
  'T = 150': { cluster: { electionTimeoutMs: 150 } },
  'T = 15': {
    cluster: { electionTimeoutMs: 15, electionJitterMs: 15, heartbeatMs: 3 },
    // The same leader stalls repeatedly, so it may be replaced once per run.
    most: { 'burners:4x': 1, 'hog:100/500@leader': runs },
  },
  'adaptive from 15': {
    cluster: { electionTimeoutMs: 'adaptive', adaptiveTimeout: { minMs: 15 }, electionJitterMs: 15 },
    most: Object.fromEntries(Object.keys(allowedTerms).map((contention) => [contention, 1])),
    isAdaptive: true,
  },
};

/** The p99 election latency allowed under each contention, as a function of the p99 without contention. */
const slower: Readonly<Record<string, (quietMs: number) => number>> = {
  none: (quietMs) => quietMs,
  'burners:4x': (quietMs) => 1.3 * quietMs,
  // Allow two quota periods of 100 ms each.
  'quota:50+burners:2': (quietMs) => quietMs + 200,
};

printHeader('False elections and election latency by contention and T: five nodes');
const durationMs = size(20_000, 500);
for (const [name, { cluster, most, isAdaptive = false }] of Object.entries(settings)) {
  const cellsOf = (contentions: readonly string[], options: CellOptions): CellOptions[] =>
    (isSmoke ? ['none', 'burners:4x'] : contentions).map((contention) => {
      return { name: contention, contention, durationMs, ...options, cluster: { ...cluster, seed: 1 } };
    });
  console.log(`\n${name}`);
  const checkSetting: typeof checkTarget = (what, ...measured) =>
    checkTarget(`${name}, ${what}`, ...measured);
  const left = await measure(
    cellsOf(
      Object.keys(allowedTerms),
      isAdaptive ? { durationMs: 3 * durationMs, recovery: !isSmoke } : { runs },
    ),
  );
  for (const { cell, elections, runs: ran } of left) {
    const falseElections = elections.filter(({ fault, blame }) => fault === null && blame?.byHost !== true);
    const terms = falseElections.reduce((sum, { termSteps }) => sum + termSteps, 0);
    const idle = ran.filter(({ exerted }) => !exerted).length;
    const shown = idle === 0 ? '' : `, contention ineffective in ${idle} of ${ran.length} runs`;
    checkSetting(`${cell.name}${shown}`, terms, '≤', most?.[cell.name] ?? 0, 'terms from false elections');
    checkSetting(
      `${cell.name}, two leaders in one term`,
      ran.reduce((sum, { violations }) => sum + violations, 0),
      '≤',
      0,
      '',
    );
  }
  if (isAdaptive) {
    // Election latency must return to normal soon after the contention ends.
    const late = left.map((each) => ({ name: each.cell.name, times: timesOf(recovered(each)) }));
    const [quiet, ...others] = late.filter(({ times }) => times.length > 0);
    for (const { name: contention, times } of others) {
      const limitMs = 1.2 * median(quiet?.times ?? [0]);
      checkSetting(`p50 election latency 5 to 10 s after ${contention}`, median(times), '≤', limitMs, 'ms');
    }
    continue;
  }
  // A meaningful p99 needs about 300 crashes.
  const crashed = await measure(cellsOf(Object.keys(slower), { fault: 'crash', runs: size(16, 1) }));
  const [quietMs = 0] = crashed.map(({ summary }) => summary.electedMs?.p99 ?? 0);
  for (const { cell, summary } of crashed) {
    const { p99 = Number.NaN, count = 0 } = summary.electedMs ?? {};
    checkSetting(
      `p99 election latency over ${count} crashes, ${cell.name}`,
      p99,
      '≤',
      slower[cell.name]?.(quietMs) ?? Number.NaN,
      'ms',
    );
  }
}

async function measure(cells: readonly CellOptions[]): Promise<readonly CellResult[]> {
  const result = await runExperiment('stress', cells, {
    onTurn: ({ cell, share }) => console.error(`${(100 * share).toFixed(0)} %: ${cell.name}`),
  });
  printReport(result);
  return result.cells;
}

/** Returns the elections that started 5 to 10 s after the contention ended. */
function recovered({ elections, runs: ran }: CellResult): Election[] {
  const relievedMs = ran[0]?.relievedMs ?? 0;
  return elections.filter(({ atMs }) => atMs >= relievedMs + 5000 && atMs <= relievedMs + 10_000);
}

function timesOf(elections: readonly Election[]): number[] {
  return elections.filter(isWon).map(({ electedMs }) => electedMs);
}
