/**
 * Random public calls on a simulated cluster, in any order and concurrently. The test checks that:
 *
 * - Every call settles within its limits, with a result or an error that the API reference allows.
 * - There is no unhandled rejection, and no warning other than those of the state machine's defects.
 * - An acknowledged write is applied once, a refused one never, and reads are linearizable.
 * - No call keeps waiting while a leader commits writes.
 * - After all faults are removed, `nodeIds` matches the configuration, a node can be added, and every node serves reads.
 *
 * `ALL_SEEDS=true PROPERTY_SEED=7 PROPERTY_TIMES=10 npx ava FILE` tries ten times as many scenarios, with another seed.
 * `SCENARIO='…' npx ava FILE` replays the scenario that a failure prints.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import * as fc from 'fast-check';
import { seeded } from '../../support/seeded.js';
import { fakeRealLimits } from '../fake-limits.js';
import { calls } from './calls.js';
import { runScenario } from './run.js';
import { scenarios, type Scenario } from './scenario.js';

const allScenarios = 200;

/** What even a few scenarios must have reached. */
const expectedOfFew = ['check: recovery', 'check: working leader', 'propose: resolved'];

/** What all scenarios must have reached. */
const expectedOfAll = [
  ...expectedOfFew,
  ...Object.keys(calls).map((call) => `${call}: resolved`),
  ...['aborted', 'timedOut', 'clusterStopped', 'outcomeUnknown', 'commandFailed'].map(
    (code) => `propose: ${code}`,
  ),
  'read: queryFailed',
  'read: stateMachineFailed',
  'nodePropose: notLeader',
  'addNode: changeInProgress',
  'restart: stateMachineFailed',
  'transferLeadership: transferFailed',
];

/** Shrinking ends after this many runs, so that a failure is reported before the test times out. */
const maxShrinkRuns = 300;

test.serial(
  'random calls settle as documented, apply once and read linearizably, and the healed cluster recovers',
  async (t) => {
    fakeRealLimits(t);
    const folder = mkdtempSync(join(tmpdir(), 'electorate-random-calls-'));
    t.teardown(() => rmSync(folder, { recursive: true }));
    const replay = async (scenario: Scenario): Promise<void> => {
      const { trace, problems } = await runScenario(scenario, folder);
      t.log(trace.join('\n'));
      t.log(
        `SCENARIO='${JSON.stringify(scenario)}' npx ava dist/test/cluster/random-calls/random-calls.deep.test.js`,
      );
      t.deepEqual(problems, []);
    };
    const { SCENARIO: given } = process.env;
    if (given !== undefined) return await replay(JSON.parse(given) as Scenario);

    const counts = new Map<string, number>();
    const parameters = seeded(allScenarios, 6);
    let runsSinceFailure = 0;
    const property = fc.property(scenarios, async (scenario) => {
      if (runsSinceFailure > maxShrinkRuns) return true;
      const { problems, covered } = await runScenario(scenario, folder);
      if (runsSinceFailure > 0 || problems.length > 0) runsSinceFailure += 1;
      for (const key of covered) counts.set(key, (counts.get(key) ?? 0) + 1);
      return problems.length === 0;
    });
    const details = Promise.withResolvers<fc.RunDetails<[Scenario]>>();
    const plugins = [() => ({ onAllRunsComplete: details.resolve })];
    await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins });
    const { counterexample, numRuns } = await details.promise;
    if (counterexample !== null) {
      t.log(`Scenario ${numRuns} failed. This is its shrunk form, and the command that replays it:`);
      await replay(counterexample[0]);
      t.fail('The failure did not repeat');
    }

    t.deepEqual(
      (numRuns < allScenarios ? expectedOfFew : expectedOfAll).filter((key) => !counts.has(key)),
      [],
    );
    const total = [...counts].reduce((sum, [key, count]) => sum + (key.startsWith('check') ? 0 : count), 0);
    t.log(`${numRuns} scenarios, ${total} calls, ${counts.size} kinds of outcome`);
  },
);
