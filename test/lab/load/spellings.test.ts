/** Tests that two spellings of a load are the same everywhere, or different everywhere. */
import test from 'ava';
import * as fc from 'fast-check';
import { stressCells } from '../../../src/lab/experiments/stress.js';
import { canonicalText } from '../../../src/lab/load/load.js';
import { canonicalContention } from '../../../src/lab/load/loads.js';
import { parseLoads } from '../../../src/lab/load/parse.js';
import { intensityScales } from '../../../src/lab/load/intensity.js';
import { haveSameOptions } from '../../../src/lab/comparison/same-options.js';
import { cellOf } from '../../report/fixture.js';
import { seeded } from '../../support/seeded.js';

/** The spellings in one row are one load, and each row is another one. */
const rows = [
  ['disk:20', 'disk:20@all', 'Disk:0.02s', 'disk:20.0ms@all'],
  ['disk:20@leader', 'disk:20ms@leader'],
  ['disk:20/1000', 'disk:20/1s'],
  ['disk:20/1000@all', 'disk:0.02s/1000@all'],
  ['memory:200', 'memory:200@all', 'memory:200.0'],
  ['memory:200@n1:n2', 'memory:200@n2:n1'],
  ['quota:50', 'quota:500m', 'quota:50%', 'quota:50/100', 'quota:500m/0.1s'],
  ['quota:50/200', 'quota:500m/200ms'],
  ['quota:50@pod', 'quota:500m/100@pod'],
  ['processes:2', 'processes:2@nice0', 'processes:02@nice-0'],
  ['processes:1x', 'processes:1.0x'],
  ['hog:1100/2000@n1:n2', 'HOG:1.1s/2s@n1:n2'],
  ['hog:1100/2000@n2:n1'],
  ['hog:1100/~2000@n1:n2', 'hog:1100/~2s@n1:n2'],
  ['pool:4+main:1/2', 'main:1/2 + pool:4'],
];
const spelling = fc.constantFrom(...rows.flatMap((texts, row) => texts.map((text) => ({ text, row }))));

const seedsOf = (text: string) => parseLoads(text).map((load) => canonicalText(load));

function isRefusedAsDuplicate(a: string, b: string): boolean {
  try {
    stressCells({ contentions: [a, b] });
    return false;
  } catch (error) {
    return /appears twice/u.test(String(error));
  }
}

test('two spellings of a load are the same for stress, comparisons and seeds, or for none', (t) => {
  const pairs = fc.oneof(
    fc.tuple(spelling, spelling),
    fc.tuple(spelling, fc.nat()).map(([a, at]) => {
      const own = rows[a.row] ?? [];
      return [a, { text: own[at % own.length] ?? '', row: a.row }] as const;
    }),
  );
  fc.assert(
    fc.property(pairs, ([a, b]) => {
      const [first, second] = [cellOf({ contention: a.text }, []), cellOf({ contention: b.text }, [])];
      const answers = {
        canonical:
          canonicalContention({ contention: a.text }) === canonicalContention({ contention: b.text }),
        stress: isRefusedAsDuplicate(a.text, b.text),
        compare: haveSameOptions(first.cell, second.cell),
        seeds: seedsOf(a.text).toSorted().join() === seedsOf(b.text).toSorted().join(),
      };
      // One load gives a chart no axis.
      if (a.row === b.row) t.deepEqual(intensityScales([a.text, b.text], 2), []);
      for (const [where, isSame] of Object.entries(answers))
        t.is(isSame, a.row === b.row, `${where}: ${a.text} and ${b.text}`);
    }),
    seeded(200),
  );
});
