/**
 * Typical reports, as a terminal of 80 columns shows them, so that a reviewer sees each change of wording whole. Write
 * them again with `UPDATE_SCENARIOS=1 npx ava test/report/golden.deep.test.ts`.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import { stress } from '../../src/lab/experiments/stress.js';
import type { Result } from '../../src/lab/result/format/result.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { electionOf, resultOf } from './fixture.js';
import { broke, caseOf, gap, led, writes, type Sketch } from './stress-cases.js';
import { textOf } from './sweep-cases.js';

const folder = new URL('../../../test/report/golden/', import.meta.url);
// The report repeats the path of its file.
process.chdir(fileURLToPath(new URL('../../../examples/', import.meta.url)));

async function simulate(
  contention: string,
  clusters: ClusterOptions[],
  options: object = {},
): Promise<Result> {
  const common = { engine: 'simulation', contentions: [contention], ...options } as const;
  return await stress(clusters.map((cluster) => ({ ...common, cluster: { nodes: 3, seed: 1, ...cluster } })));
}

function timeouts(...timeoutsMs: number[]): ClusterOptions[] {
  return timeoutsMs.map((electionTimeoutMs) => ({ electionTimeoutMs }));
}

/** Real threads give other figures in every run, so their results are made up. */
function onThreads(loads: Readonly<Record<string, Sketch>>): Result {
  const cases = Object.entries({ none: { ...writes(6), ...gap(0.2) }, ...loads });
  return resultOf(
    'stress',
    cases.map(([load, sketch]) => caseOf(load, sketch)),
  );
}

function crashes(latencyMs: number): Sketch {
  const elections = Array.from({ length: 13 }, (_, at) => electionOf(latencyMs + at, { atMs: 1000 * at }));
  return { ...writes(latencyMs + 20), elections, cell: { fault: 'crash' } };
}

const lostLeader = { ...broke, ...writes(900), ...gap(1.5), timedOutGaps: 1 };
const tooLight = {
  ...writes(7),
  ...led('burners:1', 20_000, 0, { exerted: false }),
  exerted: false,
  evidence: 'nodes waited 3 ms per second for a CPU',
};
const leaderPause = 'stop:90/100@current-leader';

const reports: Readonly<Record<string, () => Result | Promise<Result>>> = {
  held: () => onThreads({ 'burners:4x': { ...writes(60), ...gap(0.25) } }),
  'gap-above-timeout': () =>
    onThreads({ 'burners:2': writes(114), 'burners:4': { ...writes(80), ...gap(1.99) } }),
  threshold: () => onThreads({ 'burners:4x': writes(60), 'burners:32x': lostLeader }),
  'blocked-leader': () => onThreads({ 'burners:4x': writes(60), 'hog:400/2000@current-leader': lostLeader }),
  'light-load': () => onThreads({ 'burners:1': tooLight }),
  faults: () => onThreads({ none: crashes(140), 'burners:4x': crashes(190) }),
  'stable-timeout': () => simulate(leaderPause, timeouts(50, 100, 300)),
  'no-stable-timeout': () =>
    simulate('stop:1200/3000@current-leader', timeouts(300, 1000), { durationMs: 15_000 }),
  sizes: () =>
    simulate('hog:200/~3s@all', [{ nodes: 3 }, { nodes: 5 }, { nodes: 7 }], {
      durationMs: 60_000,
      clients: 0,
    }),
  'long-load': () =>
    simulate(`${leaderPause}+disk:200/~1000@current-leader`, timeouts(300, 600, 1000), {
      durationMs: 10_000,
    }),
  'gc-log': () => simulate('stop:gc.log@current-leader', [{}], { clients: 0 }),
  bench: () =>
    runExperiment('bench', [
      {
        engine: 'simulation',
        contention: 'hog:50/~1000@all',
        durationMs: 10_000,
        elections: 100,
        cluster: { seed: 1 },
      },
    ]),
};

for (const [name, resultFor] of Object.entries(reports))
  test.serial(`the report ${name} reads as its golden file`, async (t) => {
    const file = new URL(`${name}.txt`, folder);
    const text = `${textOf(await resultFor(), 80)}\n`;
    if (process.env['UPDATE_SCENARIOS'] === '1') writeFileSync(file, text);
    t.is(text, readFileSync(file, 'utf8'));
  });

test('every golden file has a report', (t) => {
  t.deepEqual(
    readdirSync(folder).toSorted(),
    Object.keys(reports)
      .map((name) => `${name}.txt`)
      .toSorted(),
  );
});
