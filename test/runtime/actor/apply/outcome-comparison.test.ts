/** The last comparison of results before a cluster stops, in virtual time. */
import test from 'ava';
import { OutcomeComparison } from '../../../../src/runtime/actor/apply/outcome-comparison.js';
import { FakeLoop } from '../fake-loop.js';

async function roundsAfter(stallMs: number): Promise<number> {
  const loop = new FakeLoop(0);
  const deps = { loop, applier: { appliedIndex: 1 }, followers: () => ['n2'], isStopping: () => false };
  let rounds = 0;
  const finished = new OutcomeComparison(deps as never).finish(20, () => (rounds += 1));
  loop.stall(stallMs);
  while (loop.waiting > 0) {
    loop.advance(2);
    await Promise.resolve();
  }
  await finished;
  return rounds;
}

test('regression: a pause of the process does not use up the last comparison', async (t) => {
  t.deepEqual([await roundsAfter(0), await roundsAfter(1_200)], [10, 10]);
});
