/** What the record of a halt proves: where the first difference is, and which leader can confirm a replay. */
import test from 'ava';
import type { NodeId } from '../../../../src/raft/brands.js';
import { firstHalfOf, narrowed } from '../../../../src/runtime/actor/apply/bisection.js';
import { canConfirm, withNarrowed, withRefutation } from '../../../../src/runtime/actor/apply/refutations.js';
import { Outcomes, type Difference } from '../../../../src/runtime/machine/outcomes.js';
import type { Divergence } from '../../../../src/runtime/storage/store.js';

const whole: Difference = { peer: 'n1' as NodeId, firstIndex: 1, lastIndex: 6 };
const fromOldRelease: Divergence = { leader: 'n1', firstIndex: 5, lastIndex: 7 };

/** Returns six results, each of which is one bit of `bits`. */
function outcomesOf(bits: number): Outcomes {
  const outcomes = new Outcomes();
  for (let index = 1; index <= 6; index += 1) outcomes.note(index, String((bits >> (index - 1)) & 1));
  return outcomes;
}

test('a bisection ends at the first of any differing results', (t) => {
  for (let bits = 1; bits < 2 ** 6; bits += 1) {
    let difference = whole;
    for (let asked = firstHalfOf(whole); asked !== null; asked = firstHalfOf(difference)) {
      const values = outcomesOf(bits).checksumOf(...asked) ?? 0;
      const part = narrowed(difference, { asked: null, told: [...asked, 0], values }, outcomesOf(0));
      if (part === null) return t.fail('The reply was ignored');
      difference = part;
    }
    t.is(difference.firstIndex, Math.log2(bits & -bits) + 1);
  }
});

test('a checksum of a range that is no proper prefix narrows nothing', (t) => {
  t.is(narrowed(whole, { asked: null, told: [2, 3, 0], values: 0 }, outcomesOf(0)), null);
  t.is(narrowed(whole, { asked: null, told: [1, 6, 0], values: 0 }, outcomesOf(0)), null);
});

test('only the leader in a record of 2.0.0 confirms a replay', (t) => {
  t.true(canConfirm(fromOldRelease, 'n1', outcomesOf(0)));
  t.false(canConfirm(fromOldRelease, 'n2', outcomesOf(0)));
});

test('narrowing a refutation keeps the range of the earlier ones', (t) => {
  const wide = withRefutation(fromOldRelease, { leader: 'n2', firstIndex: 1, lastIndex: 9, checksum: 0 });
  t.like(wide, { firstIndex: 1, lastIndex: 9 });
  const part = { leader: 'n2', firstIndex: 8, lastIndex: 8, checksum: 0 };
  t.like(withNarrowed(wide, part), { firstIndex: 5, lastIndex: 9 });
});

test('a record stays small, and keeps its range', (t) => {
  let divergence = fromOldRelease;
  for (let checksum = 0; checksum < 100; checksum += 1) {
    const index = checksum + 1;
    divergence = withRefutation(divergence, { leader: 'n2', firstIndex: index, lastIndex: index, checksum });
  }
  t.is(divergence.refutations?.length, 32);
  t.like(divergence, { firstIndex: 1, lastIndex: 100 });
});
