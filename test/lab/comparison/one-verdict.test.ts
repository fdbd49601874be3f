/** The command, the function and the page give one verdict. `test/cli/compare.real.test.ts` starts the command itself. */
import test from 'ava';
import * as fc from 'fast-check';
import { comparisonOutput } from '../../../src/report/compare/output.js';
import { seeded } from '../../support/seeded.js';
import { replace } from '../../support/replace.js';
import { pairs, verdictOfScript, type Verdict } from './random-pairs.js';

test('regression: the command, compare() and the page agree on random pairs of results', async (t) => {
  t.teardown(replace(process, { emitWarning: () => {} }));
  const seen = new Set<Verdict>();
  await fc.assert(
    fc.property(pairs, (pair) => {
      const { a, b, percent } = pair;
      const files = { first: ['a.json'], second: ['b.json'] };
      const { json, report, headline } = comparisonOutput(a, b, percent && percent / 100, files);
      const verdict = verdictOfScript(pair);
      seen.add(verdict);
      t.like(json, { passed: verdict === 'passed', regressed: verdict === 'regressed' });
      const sentences = report.blocks.filter((block) => block.type === 'sentence');
      t.true(sentences.some(({ text }) => text === headline.text));
      t.is(headline.tone === 'bad', verdict !== 'passed');
      t.is(
        sentences.some(({ tone }) => tone === 'bad'),
        verdict !== 'passed',
      );
    }),
    seeded(2000, 100),
  );
  t.is(seen.size, 3);
});
