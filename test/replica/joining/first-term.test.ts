/** The fencing tokens of a new group start from the wall clock. */
import test from 'ava';
import { firstTermAt } from '../../../src/replica/joining/first-term.js';

test('the first term is the seconds since 2020, and fits in 32 bits for any clock value', (t) => {
  t.is<number, number>(firstTermAt(Date.UTC(2080, 0, 1)), (60 * 365 + 15) * 86_400);
  t.is<number, number>(firstTermAt(Date.UTC(2500, 0, 1)), 2 ** 31 - 2 ** 24);
  t.is(firstTermAt(0), firstTermAt(Date.UTC(2020, 0, 1)));
  t.true(firstTermAt(0) >= (Date.UTC(2026, 11, 25) - Date.UTC(2020, 0, 1)) / 1000);
});
