/** Tests the forms of `--fail-above` that decide between the exit codes 0, 1 and 2. */
import test from 'ava';
import { checkLimits } from '../../src/lab/verdict/check-limits.js';
import { parseLimits } from '../../src/lab/verdict/limits.js';
import { cellOf, electionOf, resultOf } from '../report/fixture.js';

const maximaOf = (...texts: string[]): number[] =>
  parseLimits(texts, 'stress', [{ fault: 'crash' }]).limits.map(({ max }) => max);

test('limits may have decimals, spaces and long units, and a count beside a rate', (t) => {
  for (const [text, maxima] of [
    ['false-elections=0.25 / min', [0.25]],
    ['false-elections=120/hour', [2]],
    ['false-elections=3 , false-elections=1/min,client-wait=5', [3, 1, 5]],
    ['p99.95=7', [7]],
    ['p99=9,5', [9, 5]],
    ['p99=9,5000', [9, 5000]],
  ] as const)
    t.deepEqual(maximaOf(text), [...maxima], text);
  t.deepEqual(maximaOf('5,p99=9', '6'), [9, 6]);
});

test('a limit with stray text, a thousands separator or a contradiction is refused', (t) => {
  for (const text of [
    'false-elections=1/day',
    'xp99=5',
    'p99x=5',
    'p99=1,500',
    'p99=1,500ms',
    '5,6',
    '500,p99=1,500',
    'p99=5,p99=6',
  ])
    t.throws(() => maximaOf(text), { code: 'invalidOption' }, text);
});

test('a benchmark of another system can limit the client wait, but not false elections', (t) => {
  t.is(parseLimits(['client-wait=1s'], 'bench', [{ system: 'etcd' }]).limits.length, 1);
  t.throws(() => parseLimits(['false-elections=0'], 'bench', [{ system: 'etcd' }]), {
    code: 'invalidOption',
  });
});

test('the client wait of a benchmark is the longest outage of its faults', (t) => {
  const result = resultOf('bench', [
    cellOf(
      { clients: 1 },
      [120, 300].map((outageMs) => electionOf(100, { outageMs })),
    ),
  ]);
  t.deepEqual(
    [299, 300].map(
      (max) =>
        checkLimits(result, parseLimits([`client-wait=${max}`], 'bench', [{ clients: 1 }]).limits).passed,
    ),
    [false, true],
  );
});

test('without limits, even an unfinished result passes silently', (t) => {
  t.deepEqual(checkLimits(resultOf('bench', [], { complete: false }), []), { passed: true, sentences: [] });
});
