/** Tests that a report names the design of each case, and follows its rules. */
import test from 'ava';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import { designNames } from '../../src/base/options/designs.js';
import { explain } from '../../src/lab/analysis/explain.js';
import { whyNoLeader } from '../../src/lab/analysis/no-leader.js';
import { haveSameOptions } from '../../src/lab/comparison/same-options.js';
import { parseResult } from '../../src/lab/result/files/read.js';
import type { CellResult, Result } from '../../src/lab/result/format/result.js';
import type { CellOptions } from '../../src/lab/run/options/cell-options.js';
import { runExperiment } from '../../src/lab/run/experiment.js';
import { hasFinding } from '../../src/lab/verdict/findings.js';
import { withoutModelRules } from '../../src/raft/options.js';
import { setupDifferences } from '../../src/report/compare/setup-differences.js';
import { cellOf, electionOf, resultOf, runOf, simulatedBench } from './fixture.js';
import { gap, throttled } from './stress-cases.js';
import { electionsWith, textOf } from './sweep-cases.js';

function simulated(clusters: readonly ClusterOptions[], options: CellOptions = {}): Promise<Result> {
  return runExperiment(
    'bench',
    clusters.map((cluster) => ({
      engine: 'simulation',
      elections: 10,
      ...options,
      cluster: { seed: 1, ...cluster },
    })),
  );
}

const benchOf = (...clusters: ClusterOptions[]): Result =>
  resultOf(
    'bench',
    clusters.map((cluster) => cellOf({ cluster }, [electionOf(140)])),
  );
const firstOf = ({ cells }: Result): CellResult => cells[0] as CellResult;

test('a sweep of all designs fits one screen, with a line for each, and names the models', async (t) => {
  const result = await simulated(
    designNames.map((design) => ({ design })),
    { elections: 30 },
  );
  const text = textOf(result, 80);
  t.true(text.split('\n').length <= 20, text);
  t.regex(text, new RegExp(`─\n${designNames.map((design) => `${design} .*`).join('\n')}`, 'u'));
  t.regex(textOf(result), /lease-only, sofajraft, etcd and hashicorp are models.* from 150 to 300 ms/u);
});

test('regression: a headline names no tail that its slowest case exceeds', (t) => {
  const tailed = [...electionsWith({}, 48), ...electionsWith({ lostRounds: 100 }, 12)];
  const cells = [electionsWith({}, 60), tailed, electionsWith({ detect: 400 }, 60)].map((elections, at) =>
    cellOf({ name: 'abc'.charAt(at), engine: 'simulation' }, elections),
  );
  t.regex(textOf(resultOf('bench', cells)), /^Election latency: (?!.*tail).*\n[^]*longer tail/u);
});

const setupOf = (options: CellOptions): string | undefined =>
  textOf(resultOf('bench', [cellOf(options, [electionOf(140)])]))
    .split('\n')
    .at(-1);

test('regression: a long setup drops defaults before choices', (t) => {
  t.is(
    setupOf({ cluster: { profile: 'vanilla', routing: 'supervisor', heartbeatMs: 20 } }),
    'Setup: 5 nodes, election timeout 150 to 300 ms, heartbeat every 20 ms, design vanilla (plain Raft), messages routed by the supervisor, seed 7.',
  );
  t.is(
    setupOf({ engine: 'simulation', storeDelay: 3, cluster: { successorSlotMs: 7, heartbeatMs: 20 } }),
    'Setup: 5 nodes, election timeout 150 ms, ranked successors 7 ms apart, heartbeat every 20 ms, design standard, writes taking 3 ms, virtual time, seed 7.',
  );
});

test('regression: the terminal gives the range of every random timeout', (t) => {
  const over = (...designs: ClusterOptions[]): string =>
    textOf(benchOf(...designs.flatMap((each) => [each, { ...each, electionTimeoutMs: 1000 }])));
  t.regex(over({}, { profile: 'vanilla' }), /Plain Raft draws its timeout from T to T \+ 150 ms/u);
  t.regex(
    over({ design: 'vanilla' }, { design: 'etcd' }),
    /T \+ 150 ms with vanilla, and from T to 2T with etcd/u,
  );
  t.regex(
    textOf(benchOf({ rules: { rankedSuccessors: false }, electionTimeoutMs: 'adaptive' })),
    /T \+ 150 ms/u,
  );
});

const isExpected = (cluster: ClusterOptions): boolean => firstOf(benchOf(cluster)).summary.ideal !== null;

test('regression: a case has an expected latency only if the formula covers its rules', (t) => {
  t.deepEqual(
    designNames.filter((design) => isExpected({ design })),
    ['standard', 'vanilla', 'etcd'],
  );
  t.false(isExpected({ rules: { repeatingTimer: true } }));
  t.true(isExpected({ design: 'sofajraft', rules: { repeatingTimer: false } }));
});

const paused = (cluster: ClusterOptions): CellResult =>
  cellOf({ contention: 'stop:700/1000', cluster }, [], [runOf(throttled)]);

test('regression: a pause of all nodes tests the timeout of nodes without the running clock', (t) => {
  for (const finding of ['sharedPause', 'commandQuota'] as const) {
    t.deepEqual(
      designNames.filter((design) => hasFinding(paused({ design }), finding)),
      ['standard', 'etcd'],
    );
    t.false(hasFinding(paused({ rules: { runningClock: false } }), finding));
  }
  t.regex(
    textOf(
      resultOf(
        'stress',
        designNames.map((design) => paused({ design })),
      ),
    ),
    /does not test the election timeout of the design standard or etcd\./u,
  );
});

const stressed = (cluster: ClusterOptions): string =>
  textOf(resultOf('stress', [cellOf({ contention: 'burners:2', cluster }, [], [runOf(gap(0.45))])]));

test('regression: the margin and the remedy allow for a leader that steps down before the timeout', (t) => {
  t.regex(
    stressed({ design: 'hashicorp' }),
    /reached 45 % of the timeout, and a leader can step down at 50 %/u,
  );
  t.notRegex(stressed({ design: 'hashicorp', quorumPatience: 1 }), /margin/u);
  const { cell } = cellOf({ linkDelay: 40, cluster: { design: 'hashicorp' } }, []);
  t.regex(whyNoLeader(cell) ?? '', /steps down after 75 ms/u);
});

for (const design of ['hashicorp', 'lease-only'] as const)
  test(`an explanation of ${design} says that the voters still followed the old leader`, async (t) => {
    const measured = firstOf(await simulatedBench(20, { design, seed: 1 }));
    const usual = measured.elections.filter(({ termSteps }) => termSteps === 1);
    t.true(usual.some(({ timeline }) => timeline !== null));
    for (const election of usual) {
      // A running cluster has a timeline but no case, and most elections of a result have only the case.
      const live = election.timeline === null ? [] : [explain(election, { costs: measured.costs })];
      for (const explanation of [explain({ ...election, timeline: null }, measured), ...live]) {
        t.regex(explanation.sentence, /the voters still followed the old leader/u);
        t.notRegex(JSON.stringify(explanation), /stalled/u);
      }
    }
  });

test('regression: a pre-vote during a split vote is not blamed for the wait that follows', async (t) => {
  const measured = firstOf(await simulatedBench(100, { design: 'hashicorp', seed: 1 }));
  const split = measured.elections.filter(({ splitVotes, timeline }) => splitVotes > 0 && timeline !== null);
  t.true(split.length > 0);
  for (const election of split) t.regex(explain(election, measured).sentence, /split the vote/u);
});

const differences = (a: Result, b: Result): string[] => setupDifferences([a], [b]).map(({ name }) => name);

test('two designs are one difference, beside what the user changed', (t) => {
  for (const design of designNames.slice(1))
    t.deepEqual(differences(benchOf({}), benchOf({ design })), ['design']);
  t.deepEqual(
    differences(
      benchOf({}),
      benchOf({ design: 'etcd', electionTimeoutMs: 300, rules: { fineTimers: false } }),
    ),
    ['design', 'election timeout', 'fine timers'],
  );
});

test('regression: a stored case with a profile equals the case with that design', (t) => {
  const later = new Set(['design', 'quorumCheckMs', ...Object.keys(withoutModelRules)]);
  const json = JSON.stringify(benchOf({ profile: 'vanilla' }), (name, value) =>
    later.has(name) ? undefined : value,
  );
  const released = parseResult(json, 'released');
  const current = benchOf({ design: 'vanilla' });
  t.true(haveSameOptions(firstOf(released).cell, firstOf(current).cell));
  t.deepEqual(differences(released, current), []);
  t.deepEqual(differences(released, benchOf({ design: 'vanilla', rules: { repeatingTimer: true } })), [
    'repeating timer',
  ]);
});

test('a design of a later release is named, with the rules in which it differs from its profile', (t) => {
  for (const name of ['tikv', 'constructor']) {
    const later = parseResult(
      JSON.stringify(benchOf({ design: 'etcd' })).replace('"etcd"', `"${name}"`),
      'later',
    );
    t.regex(textOf(later), new RegExp(`design ${name}, rule preVote on`, 'u'));
    t.is(differences(benchOf({}), later)[0], 'design');
  }
});
