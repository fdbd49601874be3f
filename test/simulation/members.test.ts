/**
 * The `members` profile: groups whose member names are reused by other stores, under the simulation's safety
 * checks.
 */
import test from 'ava';
import { planHistory, runHistory, type HistorySettings } from '../../src/simulation/checks/history.js';
import { situations, type Situation } from '../../src/simulation/checks/members/situations.js';
import { traceHistory } from '../../src/simulation/checks/shrink.js';
import { foundPlan } from './found.js';

const settings: HistorySettings = { profile: 'members', nodes: [1, 2, 3, 4, 5] };

const replayOf = (seed: number): string => `electorate simulate --profile members --replay ${seed}`;

// These seeds fail if any rule of docs/replica-protocol.md, "Member identity", is removed, except rule 4, whose
// scenario is too rare to occur randomly. A change to the core or the generator changes the histories.
test('80 histories break no rule, and reach every situation, both networks and groups of 1 to 5', (t) => {
  const counts = new Map<Situation, number>();
  const kinds = new Set<string>();
  for (let seed = 1; seed <= 80; seed += 1) {
    const plan = planHistory(seed, settings);
    const met = new Set<Situation>();
    const { committed, violation } = runHistory(plan, { met: (situation) => met.add(situation) });
    t.is(violation, null, replayOf(seed));
    t.true(committed > 1, replayOf(seed));
    for (const situation of met) counts.set(situation, (counts.get(situation) ?? 0) + 1);
    kinds.add(`${plan.world.configuration.voters.length} ${plan.members?.network}`);
  }
  t.is(kinds.size, 10);
  t.deepEqual(
    situations.filter((situation) => (counts.get(situation) ?? 0) === 0),
    [],
    'Situations that no history has reached',
  );
});

test('a history in which a member that is behind must drop a connected store for a newer one', (t) => {
  const met = new Set<Situation>();
  const { violation } = runHistory(foundPlan('newer-store'), { met: (situation) => met.add(situation) });
  t.is(violation, null);
  t.true(met.has('drops a connected store for a newer one'));
});

test('a seed replays identically, and its trace names stores and situations', (t) => {
  const { result, lines } = traceHistory(planHistory(1, settings), Number.POSITIVE_INFINITY, true);
  t.is(result.hash, runHistory(planHistory(1, settings)).hash);
  t.true(lines.some((line) => / [a-e]\d+ → [a-e]\d+ appendEntries /u.test(line)));
  t.true(lines.some((line) => situations.some((situation) => line.endsWith(`: ${situation}`))));
});
