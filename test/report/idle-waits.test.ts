/** An option that ranked successors leave idle is named in the report, and in a warning for scripts. */
import test from 'ava';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import { stress } from '../../src/lab/experiments/stress.js';
import type { Result } from '../../src/lab/result/format/result.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { replace } from '../support/replace.js';
import { textOf } from './sweep-cases.js';

const engine = 'simulation';
const contentions = ['stop:90/500@current-leader'];
const measurements: Record<string, (clusters: readonly ClusterOptions[]) => Promise<Result>> = {
  bench: (clusters) =>
    runExperiment(
      'bench',
      clusters.map((cluster) => ({ engine, elections: 3, cluster: { seed: 1, ...cluster } })),
    ),
  stress: (clusters) =>
    stress(
      clusters.map((cluster) => ({
        engine,
        contentions,
        durationMs: 1000,
        cluster: { seed: 1, ...cluster },
      })),
    ),
};

const jitters = [{ electionJitterMs: 20 }, { electionJitterMs: 150 }];
const vanilla = { design: 'vanilla' } as const;
const setups: readonly (readonly [clusters: readonly ClusterOptions[], idle: readonly string[]])[] = [
  [jitters, ['--election-jitter']],
  [[{ electionJitterMs: 20, retryJitterMs: 5 }], ['--election-jitter', '--retry-jitter']],
  [[...jitters, ...jitters.map((each) => ({ ...each, ...vanilla }))], ['--election-jitter']],
  [[{ electionJitterMs: 20 }, { electionJitterMs: 20, ...vanilla }], []],
  [jitters.map((each) => ({ ...each, ...vanilla })), []],
  [[{ electionJitterMs: 20, retryJitterMs: 5, rules: { rankedSuccessors: false } }], []],
  [
    [
      { electionTimeoutMs: 300 },
      { electionTimeoutMs: 'adaptive' },
      { design: 'etcd', electionTimeoutMs: 300 },
    ],
    [],
  ],
];

function namedIn(text: string): string[] {
  return [...text.matchAll(/(--[\w-]+)[`)]? has little or no effect with ranked/gu)].map(
    ([, option = '']) => option,
  );
}

for (const [command, measure] of Object.entries(measurements))
  for (const [clusters, idle] of setups)
    test.serial(
      `regression: ${command} of ${JSON.stringify(clusters)} names [${idle}] as idle`,
      async (t) => {
        const warnings: string[] = [];
        t.teardown(replace(process, { emitWarning: (text: unknown) => void warnings.push(String(text)) }));
        const result = await measure(clusters);
        t.deepEqual(namedIn(warnings.join()), [...idle]);
        t.deepEqual(namedIn(textOf(result).replaceAll(/\s+/gu, ' ')), [...idle]);
      },
    );
