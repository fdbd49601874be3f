/** Tests that `compare` finds a regression that is planted in any figure that decides. */
import test from 'ava';
import { compare } from '../../../src/lab/comparison/compare.js';
import type { Result } from '../../../src/lab/result/format/result.js';
import { createRandom } from '../../../src/raft/random.js';
import {
  benchCase,
  regressions,
  resultWith,
  stressCase,
  threadsCase,
  writesCase,
} from './synthetic-results.js';

const planting = [
  [benchCase, { elected: 2, committed: 2, outage: 2, unelected: 30, unanswered: 30 }],
  [threadsCase, { falseElections: 30 }],
  [
    writesCase,
    { writesPerSecond: 1.5, readsPerSecond: 1.5, writeP50: 1.5, writeP99: 1.5, readP50: 1.5, readP99: 1.5 },
  ],
  [writesCase, { longestGap: 1.5, refused: 1.5, newTerms: 50 }],
  [stressCase, { needless: 30, leaderless: 1.5, unserved: 1.5, longestWait: 1.5, recovered: 3 }],
] as const;

for (const [caseOf, factors] of planting) {
  for (const [figure, factor] of Object.entries(factors)) {
    test(`a regression that is planted in ${figure} is caught`, (t) => {
      const random = createRandom(2);
      for (let trial = 0; trial < 5; trial += 1) {
        const [usual, worse] = [{}, { [figure]: factor }].map((planted) =>
          resultWith(caseOf(random, planted)),
        ) as [Result, Result];
        t.deepEqual(regressions(usual, worse), [figure]);
        t.deepEqual(regressions(worse, usual), []);
      }
    });
  }
}

test('every figure that decides has a planted regression here', (t) => {
  const random = createRandom(3);
  const deciding = [threadsCase, writesCase, stressCase].flatMap((caseOf) => {
    const result = resultWith(caseOf(random, {}));
    return compare(result, result).flatMap(({ figures }) => figures.filter(({ decides }) => decides));
  });
  t.deepEqual(
    new Set(deciding.map(({ figure }): string => figure).toSorted()),
    new Set(planting.flatMap(([, factors]) => Object.keys(factors)).toSorted()),
  );
});
