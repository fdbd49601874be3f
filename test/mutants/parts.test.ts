import test from 'ava';
import { parsePart, shareOf } from './parts.js';

test('the shares of --part hold each mutant once, and differ in size by at most one', (t) => {
  const items = [0, 1, 2, 3, 4, 5, 6];
  const shares = ['1/3', '2/3', '3/3'].map((text) => shareOf(items, parsePart(text)));
  t.deepEqual(shares, [
    [0, 3, 6],
    [1, 4],
    [2, 5],
  ]);
  t.deepEqual(shareOf(items, parsePart('1/1')), items);
});

test('a --part that names no share is refused with the rule and the value', (t) => {
  for (const text of ['', '2', '0/4', '5/4', '1/0', '-1/4', '1.5/4', '1/4/2', 'a/b'])
    t.throws(() => parsePart(text), {
      message: `Expected \`--part\` to be K/N with whole numbers and 1 <= K <= N, got "${text}"`,
    });
});
