import test from 'ava';
import { compiledPath, parseArguments } from './arguments.js';

test("AVA's flags are told from tiers and paths in each spelling", (t) => {
  t.deepEqual(
    parseArguments(['-m', 'real', 'quick', '--match=a b', '-m=c', '-swc2', 'test/raft', '--', '-w']),
    {
      words: ['quick', 'test/raft'],
      flags: ['--match=real', '--match=a b', '--match=c', '--serial', '--concurrency=2'],
      forTests: ['--', '-w'],
      watches: true,
    },
  );
});

test('a flag that AVA would ignore or reject is refused', (t) => {
  for (const flag of ['--macth=a', '--match', '--serial=1', '-wt']) t.throws(() => parseArguments([flag]));
});

test('the path of a test source leads to its compiled file', (t) => {
  for (const [given, expected] of [
    ['test', 'dist/test'],
    ['./test/raft/', 'dist/test/raft'],
    ['test/a.test.ts:3,5-7', 'dist/test/a.test.js:3,5-7'],
    ['dist/test/a.test.js', 'dist/test/a.test.js'],
    ['!test/*.ts', '!dist/test/*.js'],
    ['**/a.test.ts', '**/a.test.js'],
    ['debug', 'debug'],
  ] as const)
    t.is(compiledPath(given, '.'), expected);
});
