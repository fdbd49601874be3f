import test from 'ava';
import { foundPlan } from '../../checks/histories/found.js';
import { planOf, record } from './record.js';
import type { Fields } from './values.js';

// In both histories a leader that has removed itself has two proposals pending that no client made.
// They once shared the request ID 0, and the reply to the first was recorded as a reply to the second.
for (const name of ['two-proposals-1', 'two-proposals-2']) {
  test(`${name}: each reply is recorded with its own command when two proposals are pending`, (t) => {
    const replicated = new Map<string, unknown>();
    let checked = 0;
    for (const line of record(foundPlan(name)).lines) {
      for (const { prev, entries = [] } of line.sent) {
        for (const [offset, { command }] of (entries as Fields[]).entries())
          replicated.set(`${line.store} ${(prev as { index: number }).index + offset + 1}`, command);
      }
      const key = `${line.store} ${line['index'] as number}`;
      if (line.action !== 'AnswerCommand' || !replicated.has(key)) continue;
      t.is(replicated.get(key), line['command'], `step ${line.step}`);
      checked += 1;
    }
    t.true(checked >= 2);
  });
}

test('an unfit follower that gives up its leader without opening a round is not recorded as a stutter', (t) => {
  const states = new Map<string, unknown>();
  let heldBack = 0;
  const plan = structuredClone(planOf(3_198_014_055, 'mixed'));
  Reflect.set(plan.world.core.rules, 'backdateHeartbeats', false);
  for (const { action, node, state, step } of record(plan).lines) {
    if (state === undefined) continue;
    if (action === 'Stutter') t.deepEqual(state, states.get(node), `step ${step}`);
    if (action === 'Suspect') heldBack += 1;
    states.set(node, state);
  }
  t.true(heldBack > 0, 'the history of this seed has changed: choose one in which a node holds back');
});
