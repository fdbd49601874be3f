/** Tests that need many histories: what the `members` profile reaches, and the shrinking of a failure. */
import test from 'ava';
import { fixedDelay } from '../../../src/base/options/delay.js';
import type { ScheduledFault } from '../../../src/checks/histories/faults.js';
import {
  planHistory,
  type HistoryPlan,
  type HistorySettings,
} from '../../../src/checks/histories/history-plan.js';
import { runHistory } from '../../../src/checks/histories/history.js';
import { situations, type Situation } from '../../../src/checks/histories/members/situations.js';
import { describeFaults, shrinkHistory, traceHistory } from '../../../src/checks/histories/shrink.js';

const members: HistorySettings = { profile: 'members', nodes: [1, 2, 3, 4, 5] };
const quiet: HistorySettings = { profile: 'standard', nodes: [3] };

const replayOf = (seed: number): string => `electorate simulate --profile members --replay ${seed}`;

// These seeds fail if any rule of docs/internals/protocol.md, "Member identity", is removed, except
// rule 4, whose scenario is too rare to occur randomly. A change to the core or the generator changes the
// histories.
test('80 histories break no rule, and reach every situation, both networks and groups of 1 to 5', (t) => {
  const counts = new Map<Situation, number>();
  const kinds = new Set<string>();
  for (let seed = 1; seed <= 80; seed += 1) {
    const plan = planHistory(seed, members);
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

test('a failure is shrunk to the one fault that causes it, and reported', (t) => {
  const endless: ScheduledFault = { atMs: 900, fault: { type: 'stall', node: 1, forMs: 1e7 } };
  const plan = planHistory(3, quiet);
  const harmless = plan.faults.filter(({ fault }) => fault.type === 'heal' || fault.type === 'partition');
  const faults = [...harmless, endless].toSorted((a, b) => a.atMs - b.atMs);
  const shrunk = shrinkHistory({ ...plan, faults });
  t.deepEqual(shrunk.faults, [endless]);
  const { result, lines } = traceHistory(shrunk, 50, true);
  t.is(result.violation?.rule, 'liveness');
  t.is(lines.length, 50 + 3);
  t.deepEqual(describeFaults(shrunk.faults), ['     900.000  stall node=1 forMs=10000000']);
});

test('a failure that needs no fault is shrunk to no faults, and a passing history is left unchanged', (t) => {
  const plan = planHistory(3, quiet);
  const slow: HistoryPlan = { ...plan, world: { ...plan.world, linkDelay: fixedDelay(1000) } };
  t.deepEqual(shrinkHistory(slow).faults, []);
  t.is(shrinkHistory(plan), plan);
});
