import test from 'ava';
import { readContention } from '../../../src/contention/contentions.js';
import { loadPhaseWaits } from '../../../src/lab/faults/load-phase.js';
import { resolveCell } from '../../../src/lab/run/cell.js';

function waitsOf(contention: string | undefined): number[] {
  const waits = loadPhaseWaits(resolveCell({ contention, elections: 1 }), 1);
  return Array.from({ length: 100 }, () => waits.next().value);
}

test('regression: the faults of one turn are spread over the whole period of a load', (t) => {
  const seconds = new Set(waitsOf('main:1/2+stop:400/5000').map((ms) => Math.floor(ms / 1000)));
  t.deepEqual([...seconds].toSorted(), [0, 1, 2, 3, 4]);
  for (const steady of [undefined, 'none', 'burners:1', 'quota:50/100'])
    t.is(Math.max(...waitsOf(steady)), 0);
});

test('regression: a load on all nodes is not called ineffective because a fault held one of them down', (t) => {
  for (const text of ['hog:90/100@all', 'memory:100'])
    for (const [downMs, expected] of [
      [0, false],
      [9500, true],
    ] as const) {
      const [load] = readContention(text).generators;
      const evidence =
        load !== undefined && 'evaluate' in load
          ? load.evaluate({
              durationMs: 10_000,
              threads: null,
              burdened: [
                { node: 'n1', blockedMs: 9000, allocatedMb: 1000 },
                { node: 'n2', blockedMs: 450, allocatedMb: 50, downMs },
              ],
              mailbox: { fullest: 0, dropped: 0 },
              writesMs: { count: 0, p50: 0, max: 0 },
            })
          : undefined;
      t.is(evidence?.exerted, expected, text);
    }
});
