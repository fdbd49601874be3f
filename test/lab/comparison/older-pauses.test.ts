/** A baseline of 1.2.0 is not judged where its figures under pauses have been corrected, and is judged elsewhere. */
import test from 'ava';
import { compareCases, hasPassed } from '../../../src/lab/comparison/compare.js';
import type { CellResult } from '../../../src/lab/result/result.js';
import type { CellOptions } from '../../../src/lab/run/cell-options.js';
import { cellOf, electionOf, runOf } from '../../report/fixture.js';
import { resultWith } from '../verdict/kinds.js';

function caseOf(options: CellOptions, latencyMs: number, falseElections: number): CellResult {
  const elections = [1, 2, 3, 4, 5, 6].map((n) =>
    electionOf(latencyMs + n, { atMs: 1000 * n, outageMs: 900 + n }),
  );
  const isReal = options.engine === 'threads';
  const measured = cellOf(
    { engine: 'simulation', elections: 6, ...options },
    elections,
    isReal ? [runOf()] : [],
  );
  return isReal ? measured : { ...measured, stability: { durationMs: 3_600_000, falseElections } };
}

const adaptive = { electionTimeoutMs: 'adaptive' } as const;

for (const [options, excused] of [
  [{ contention: 'stop:100/~2000@all' }, 'both'],
  [{ contention: 'hog:100/~2000@n1:n2', engine: 'threads' }, 'both'],
  [{ contention: 'stop:90/100@current-leader' }, 'both'],
  [{ contention: 'hog:100/2000@current-leader', cluster: adaptive }, 'both'],
  [{ contention: 'burners:1', engine: 'threads', cluster: adaptive }, 'both'],
  [{ contention: 'stop:80/2000', cluster: { design: 'etcd' } }, 'both'],
  [{ storeDelay: 40, cluster: { design: 'etcd' } }, 'both'],
  [{ contention: 'disk:100/2000@current-leader', clients: 1 }, 'false elections'],
  [{ contention: 'hog:100/2000@current-leader' }, 'nothing'],
  [{ contention: 'hog:~100/~2000@n1' }, 'nothing'],
  [{ cluster: { design: 'etcd' } }, 'nothing'],
] as const)
  test(`a baseline of 1.2.0 with ${JSON.stringify(options)} excuses ${excused}`, (t) => {
    const older = caseOf(options, 100, 100);
    const slower = caseOf(options, 400, 100);
    t.is(passes(older, slower), excused === 'both');
    t.false(passes({ ...older, pauseMethod: 'corrected' }, slower));
    if (older.stability !== undefined) t.is(passes(older, caseOf(options, 100, 400)), excused !== 'nothing');
  });

for (const [rule, count, isPass] of [
  [undefined, 10_750, true],
  [undefined, 12_000, false],
  [false, 10_750, false],
  [true, 10_750, false],
] as const)
  test(`against a baseline with backdateHeartbeats ${rule}, ${count} instead of 10000 false elections ${isPass ? 'pass' : 'regress'}`, (t) => {
    const options = { contention: 'hog:~100/~2000@current-leader' };
    const baseline = structuredClone(caseOf(options, 100, 10_000));
    Reflect.set(baseline.cell.cluster.rules, 'backdateHeartbeats', rule);
    t.is(passes(baseline, caseOf(options, 100, count)), isPass);
  });

for (const [options, isExcused] of [
  [{ fault: 'crash' }, true],
  [{ fault: 'isolate' }, true],
  [{ fault: 'cut-out', contention: 'burners:4' }, true],
  [{ fault: 'hang' }, false],
  [{ fault: 'crash', contention: 'none' }, false],
  [{ fault: 'crash', engine: 'simulation' }, false],
  [{ fault: 'crash', cluster: { routing: 'supervisor' } }, false],
] as const)
  test(`a baseline of 1.3.0 with ${JSON.stringify(options)} excuses ${isExcused ? 'its discarded heartbeats' : 'nothing'}`, (t) => {
    const loaded = { engine: 'threads', contention: 'hog:240/400@n2', ...options } as const;
    const older = { ...caseOf(loaded, 300, 0), pauseMethod: 'corrected' } as const;
    const newer = (latencyMs: number) =>
      ({ ...caseOf(loaded, latencyMs, 0), faultMethod: 'corrected' }) as const;
    t.is(passes(older, newer(420)), isExcused);
    t.false(passes(older, newer(500)));
    t.false(passes({ ...older, faultMethod: 'corrected' }, newer(420)));
  });

test('a benchmark of 1.3.0 under a load on a follower is not judged', (t) => {
  const options = { engine: 'threads', fault: 'hang', contention: 'hog:240/400@follower' } as const;
  const older = { ...caseOf(options, 100, 0), pauseMethod: 'corrected' } as const;
  const slower = { ...caseOf(options, 400, 0), faultMethod: 'corrected' } as const;
  t.true(passes(older, slower));
  t.false(passes({ ...older, faultMethod: 'corrected' }, slower));
});

for (const [options, isExcused] of [
  [{}, true],
  [{ contention: 'stop:140/150@current-leader' }, true],
  [{ contention: 'hog:100/110@current-leader' }, false],
  [{ contention: 'hog:140/300@current-leader' }, false],
  [{ contention: 'disk:140/150@current-leader' }, false],
  [{ clients: 0 }, false],
] as const)
  test(`a simulated baseline of 1.3.0 with ${JSON.stringify(options)} excuses ${isExcused ? 'its locked retries' : 'no false election'}`, (t) => {
    const loaded = { contention: 'hog:140/150@current-leader', clients: 1, ...options };
    const older = { ...caseOf(loaded, 100, 100), pauseMethod: 'corrected' } as const;
    const newer = (latencyMs: number, falseElections: number) =>
      ({ ...caseOf(loaded, latencyMs, falseElections), retryMethod: 'backoff' }) as const;
    t.is(passes(older, newer(100, 400)), isExcused);
    t.false(passes(older, newer(400, 100)));
    t.false(passes({ ...older, retryMethod: 'backoff' }, newer(100, 400)));
  });

function passes(a: CellResult, b: CellResult): boolean {
  return hasPassed(compareCases([resultWith(a)], [resultWith({ ...b, pauseMethod: 'corrected' })], 0));
}
