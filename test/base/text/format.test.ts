import test from 'ava';
import { counted, inMs, listed, named, ordinal } from '../../../src/base/text/format.js';
import { asNodeId } from '../../../src/raft/brands.js';

test('numbers are rounded to the precision that prose needs', (t) => {
  t.deepEqual([171.4, 9.24, 0.364, 0, -12.3].map(inMs), ['171 ms', '9.2 ms', '0.36 ms', '0 ms', '-12.3 ms']);
  t.deepEqual([1, 5, 12, 21, 22].map(ordinal), ['first', 'fifth', '12th', '21st', '22nd']);
});

test('lists end with "and", and long lists name only a few nodes', (t) => {
  t.deepEqual([[], ['a'], ['a', 'b'], ['a', 'b', 'c']].map(listed), ['', 'a', 'a and b', 'a, b and c']);
  const ids = Array.from({ length: 24 }, (_, at) => asNodeId(`n${at + 1}`));
  t.is(named(ids), 'n1, n2 and 22 others');
});

test('a counted noun is singular only for one, and has an English plural', (t) => {
  for (const [one, many] of [
    ['history', 'histories'],
    ['committed entry', 'committed entries'],
    ['crash', 'crashes'],
    ['day', 'days'],
    ['CPU', 'CPUs'],
  ] as const)
    t.deepEqual(
      [0, 1, 2000].map((count) => counted(count, one)),
      [`0 ${many}`, `1 ${one}`, `2,000 ${many}`],
    );
});
