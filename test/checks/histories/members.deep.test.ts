/**
 * The `members` profile: groups whose member names are reused by other stores, under the simulation's safety
 * checks.
 */
import test from 'ava';
import { planHistory, type HistorySettings } from '../../../src/checks/histories/history-plan.js';
import { runHistory } from '../../../src/checks/histories/history.js';
import { situations, type Situation } from '../../../src/checks/histories/members/situations.js';
import { traceHistory } from '../../../src/checks/histories/shrink.js';
import { foundPlan } from './found.js';

const settings: HistorySettings = { profile: 'members', nodes: [1, 2, 3, 4, 5] };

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
