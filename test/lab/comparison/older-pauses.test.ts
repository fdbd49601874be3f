/** A baseline of 1.2.0 is not judged where its figures under pauses have been corrected, and is judged elsewhere. */
import test from 'ava';
import { compareCases, hasPassed } from '../../../src/lab/comparison/compare.js';
import { stress } from '../../../src/lab/experiments/stress.js';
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

async function stressed(contention: string): Promise<CellResult> {
  const cluster = { nodes: 3, seed: 1 };
  const { cells } = await stress({
    engine: 'simulation',
    contentions: [contention],
    durationMs: 3000,
    cluster,
  });
  return cells[1] as CellResult;
}

function withWritesOf(measured: CellResult, ms: number): CellResult {
  const latency = { p50Ms: ms, p99Ms: ms, maxMs: ms };
  return {
    ...measured,
    runs: measured.runs.map((run) => ({ ...run, clients: run.clients && { ...run.clients, latency } })),
  };
}

for (const [contention, olderMs, isExcused] of [
  ['hog:140/150@current-leader', 160, true],
  ['stop:140/150@current-leader', 160, true],
  ['hog:140/150@current-leader', 140, false],
  ['hog:100/110@current-leader', 160, false],
  ['disk:140/150@current-leader', 160, false],
] as const)
  test(`writes of ${olderMs} ms that 1.3.0 simulated under ${contention} excuse ${isExcused ? 'one period' : 'nothing'}`, async (t) => {
    const now = await stressed(contention);
    const older = { ...withWritesOf(now, olderMs), retryMethod: undefined };
    const slower = withWritesOf(now, 2 * olderMs + 50);
    t.is(passes(older, slower), isExcused);
    t.false(passes(withWritesOf(now, olderMs), slower));
    t.false(passes(older, withWritesOf(now, 900)));
  });

test('regression: the locked retries of 1.3.0 excuse no false election', async (t) => {
  const now = withWritesOf(await stressed('hog:140/150@current-leader'), 160);
  const unstable = withWritesOf(await stressed('hog:190/200@current-leader'), 160);
  t.false(
    passes({ ...now, retryMethod: undefined }, { ...unstable, cell: now.cell, retryMethod: 'backoff' }),
  );
});

function passes(a: CellResult, b: CellResult): boolean {
  return hasPassed(compareCases([resultWith(a)], [resultWith({ ...b, pauseMethod: 'corrected' })], 0));
}
