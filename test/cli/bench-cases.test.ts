/** Tests how the flags of `bench --contention` become cases. */
import test from 'ava';
import { benchCases } from '../../src/cli/bench-cases.js';
import { resolveCell } from '../../src/lab/run/options/cell.js';

test('the control of a benchmark gets the placement that its load needs', (t) => {
  for (const [contention, placement] of [
    ['stop:400/1000@n3', 'processes'],
    ['burners:4x', 'threads'],
  ]) {
    const cells = benchCases([{ contention: 'none' }, { contention }]).map((each) => resolveCell(each));
    t.deepEqual<unknown, unknown>(
      cells.map(({ cluster }) => cluster.placement),
      [placement, placement],
    );
  }
});

test('a case under a load counts elections, and takes no duration', (t) => {
  const contention = 'burners:1';
  t.like(benchCases([{ contention }, { contention, elections: 7 }]), [{ elections: 60 }, { elections: 7 }]);
  t.throws(() => benchCases([{ contention, durationMs: 1000 }]), { code: 'invalidOption' });
});

test('a system under a load gets no placement', (t) => {
  const given = { contention: 'stop:400/1000@n3', system: 'etcd', elections: 7 };
  t.deepEqual(benchCases([given]), [given]);
});
