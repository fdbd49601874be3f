/** Simulations under a file of pauses and under rare ones: the replay, the verdict, the report and the refusals. */
import { rmSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import test from 'ava';
import { compareCases } from '../../../../src/lab/comparison/compare.js';
import { hasPassed } from '../../../../src/lab/comparison/outcome.js';
import { adviseTimeouts } from '../../../../src/lab/experiments/advise.js';
import { stress, stressCells } from '../../../../src/lab/experiments/stress.js';
import type { Election } from '../../../../src/lab/result/format/election.js';
import { parseResult } from '../../../../src/lab/result/files/read.js';
import type { Result } from '../../../../src/lab/result/format/result.js';
import { resolveCell } from '../../../../src/lab/run/options/cell.js';
import { resolveCells } from '../../../../src/lab/run/options/cells.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { SimulatedPauses } from '../../../../src/lab/run/simulation/simulated-pauses.js';
import { longRunMs } from '../../../../src/lab/run/simulation/simulated-stability.js';
import { createWorld } from '../../../../src/lab/run/simulation/simulated-world.js';
import { checkResult } from '../../../../src/lab/verdict/check-result.js';
import { pausesOf } from '../../../../src/lab/load/loads.js';
import { asNodeId } from '../../../../src/raft/brands.js';
import { setupDifferences } from '../../../../src/report/compare/setup-differences.js';
import { textOf } from '../../../report/sweep-cases.js';
import { pauseFile, rowsOf } from '../../pause-file/pause-files.js';

const engine = 'simulation';
const hourMs = 3_600_000;
/** Six seconds with one pause that outlasts the default timeout. */
const sixPauses = rowsOf([20, 21, 22, 400, 23, 24], 1000);

/** Returns the pauses that each node is asked for during this many lengths of the file. It pauses no node. */
function replay(contention: string, times: number): Map<string, { atMs: number; forMs: number }[]> {
  const cell = resolveCell({ engine, contention, cluster: { nodes: 3 } });
  const world = createWorld(cell, 1, {});
  world.run(1000);
  const pauses = new Map<string, { atMs: number; forMs: number }[]>();
  world.stall = (id, forMs) => void pauses.set(id, [...(pauses.get(id) ?? []), { atMs: world.nowMs, forMs }]);
  const untilMs = times * Number(longRunMs(cell));
  const excerpt = { seed: 1, leader: asNodeId('n1'), fromMs: 0, untilMs };
  const load = new SimulatedPauses(world, pausesOf(cell), excerpt);
  world.run(2 * untilMs, () => load.haveAllBegun);
  return pauses;
}

function simulate(contention: string, timeoutsMs: readonly number[], durationMs?: number): Promise<Result> {
  return stress(
    timeoutsMs.map((electionTimeoutMs) => ({
      engine,
      contentions: [contention],
      clients: 0,
      durationMs,
      cluster: { nodes: 3, seed: 1, electionTimeoutMs },
    })),
  );
}

for (const [target, nodes] of [
  ['@all', 3],
  ['@n2:n3', 2],
  ['@current-leader', 1],
] as const)
  test(`each node of hog:FILE${target} gets every pause of the file once, and twice in a run twice as long`, (t) => {
    const contention = `hog:${pauseFile(t, sixPauses)}${target}`;
    for (const times of [1, 2]) {
      const pauses = [...replay(contention, times).values()];
      const lengthsMs = [20, 21, 22, 23, 24, 400].flatMap((ms) => Array.from({ length: times }, () => ms));
      t.is(pauses.length, nodes);
      for (const own of pauses)
        t.deepEqual(
          own.map(({ forMs }) => forMs).toSorted((a, b) => a - b),
          lengthsMs,
        );
      const startsOfLongest = pauses.map((own) => Number(own.find(({ forMs }) => forMs === 400)?.atMs));
      t.is(new Set(startsOfLongest).size, nodes);
      // The random delays alone move a pause by up to one heartbeat.
      const spreadMs = Math.max(...startsOfLongest) - Math.min(...startsOfLongest);
      t.is(spreadMs > 100, nodes > 1);
    }
  });

test('the pauses of a burst in a file keep their rests', (t) => {
  const [pauses = []] = replay(
    `stop:${pauseFile(t, 'start_s,duration_ms\n0,20\n5,100\n5.102,100\n5.21,100')}@n1`,
    1,
  ).values();
  t.deepEqual(
    pauses.slice(1).map(({ atMs }) => Math.round(atMs - Number(pauses[1]?.atMs))),
    [0, 102, 210],
  );
});

test('the one long pause of a file decides the timeout, and the result needs the file no more', async (t) => {
  const path = pauseFile(t, sixPauses);
  const result = await simulate(`hog:${path}@current-leader`, [150, 1000]);
  rmSync(path);
  const json = JSON.stringify(result);
  const text = textOf(parseResult(json, 'result'));
  t.is(text, textOf(result));
  t.regex(text, /^Held: .* Use a timeout of 750 ms/u);
  t.notRegex(text, /shortest stable/u, 'an opening names one timeout');
  t.regex(text, /6 pauses in 5\.93 s from .+pauses\.csv \("duration_ms" in ms\); the longest lasted 400 ms/u);
  t.regex(text, /--contention hog:400\/\d+@current-leader /u);
  t.deepEqual(
    result.cells.map(({ summary }) => summary.falseElections),
    [0, 0, 1, 0],
  );
  t.notRegex(json, /startsMs/u);
});

for (const [what, target, durationMs] of [
  ['hit only a follower', '@follower', undefined],
  ['came after the end of the run', '@current-leader', 2500],
] as const)
  test(`no timeout is stable if the longest pause of a file ${what}`, async (t) => {
    const result = await simulate(`hog:${pauseFile(t, sixPauses)}${target}`, [1000, 2000], durationMs);
    t.regex(textOf(result), /^(?=.*`@current-leader`).*No tested timeout is stable.* hog:400\//su);
    t.true(checkResult(result).findings.some(({ type }) => type === 'missedLongestPause'));
  });

test('regression: the longest disk stall of a file meets a write, however rarely the clients write', async (t) => {
  const contentions = [`disk:${pauseFile(t, sixPauses)}@current-leader`];
  for (const clients of [{ clients: 0 }, { clients: 1, clientIntervalMs: 5000 }]) {
    const { cells } = await stress({ engine, contentions, ...clients, cluster: { nodes: 3, seed: 1 } });
    t.is(cells[1]?.summary.falseElections, 1);
  }
});

test('regression: a printed command quotes the name of a file, and threads get a load that they accept', async (t) => {
  const load = `hog:${pauseFile(t, sixPauses, 'my (1).csv')}@all`;
  t.regex(textOf(await simulate(load, [1000])), /--contention hog:\d+\/\d+@current-leader /u);
  const refusal = (options: object, message: RegExp) =>
    t.throwsAsync(stress({ engine, contentions: [load], ...options }), { message });
  await refusal({ fault: 'crash' }, /--contention ['"]hog:.*my \(1\)\.csv@all['"]/u);
  for (const options of [
    { system: 'etcd' },
    { recovery: true },
    { recovery: true, contentions: ['stop:6s/1h'] },
  ])
    await refusal(options, /--contention stop:90\/100@current-leader`/u);
});

test('regression: a file whose pauses are microseconds apart is refused with what was read', (t) => {
  const contention = `hog:${pauseFile(t, rowsOf([0.002, 0.002, 0.002], 0.01))}@all`;
  t.throws(() => resolveCell({ engine, contention }), { message: /at least 1 ms \(3 pauses in/u });
});

test('compare tells two files of one name apart, and accepts one file under two names', async (t) => {
  const path = pauseFile(t, sixPauses);
  const first = await simulate(`hog:${path}@all`, [150]);
  const renamed = await simulate(`hog:${pauseFile(t, sixPauses.replaceAll(',', ';'), 'b.txt')}@all`, [150]);
  writeFileSync(path, sixPauses.replace('400', '500'));
  const changed = await simulate(`hog:${path}@all`, [150]);
  t.deepEqual(renamed.cells[1]?.summary, first.cells[1]?.summary);
  t.deepEqual(differencesOf(first, renamed), []);
  t.deepEqual(differencesOf(first, changed), ['file of pauses']);
  t.true(hasPassed(compareCases([first], [renamed], 0)));
});

function differencesOf(a: Result, b: Result): string[] {
  return setupDifferences([a], [b]).map(({ name }) => name);
}

test('all cases of a sweep share one reading of their file', (t) => {
  const contention = `hog:${relative('.', pauseFile(t, sixPauses))}@all`;
  const [first, second] = resolveCells([3, 5].map((nodes) => ({ engine, contention, cluster: { nodes } })));
  t.is(first?.pauseFiles?.[0]?.count, 6);
  t.is(first?.pauseFiles?.[0], second?.pauseFiles?.[0]);
});

test('threads and advise refuse a file, and name the fixed load with its longest pause', async (t) => {
  const contention = `stop:${pauseFile(t, sixPauses)}@all`;
  const refusal = { code: 'invalidOption', message: /--engine simulation.*stop:400\/2000@current-leader /u };
  await t.throwsAsync(stress({ contentions: [contention] }), refusal);
  await t.throwsAsync(runExperiment('bench', [{ contention, elections: 1 }]), refusal);
  await t.throwsAsync(adviseTimeouts({ contention }), refusal);
});

test('a load with units is the load with the same milliseconds', async (t) => {
  const [spoken, plain] = await Promise.all(
    ['stop:~0.11s/~1.1s@all', 'stop:~110/~1100@all'].map((load) => simulate(load, [150], 5000)),
  );
  t.deepEqual(spoken?.cells[1]?.runs[0]?.heartbeatGaps, plain?.cells[1]?.runs[0]?.heartbeatGaps);
  t.deepEqual(differencesOf(spoken as Result, plain as Result), []);
});

for (const [contention, runMs, clients] of [
  ['stop:1s/2s@all', 2_000_000, 2],
  ['stop:6s/1m@all', hourMs, 2],
  ['stop:6s/2min@all', hourMs, 2],
  ['stop:6s/~1h@all', 30 * hourMs, 0],
  ['stop:6s/1d@all', 7 * 24 * hourMs, 0],
] as const)
  test(`a simulated stress test under ${contention} lasts ${runMs} ms with ${clients} clients`, (t) => {
    const [, cell] = resolveCells(stressCells({ engine, contentions: [contention] }), 'stress');
    t.deepEqual(cell && [longRunMs(cell), cell.clients?.count ?? 0], [runMs, clients]);
  });

async function trialsUnder(contention: string): Promise<readonly Election[]> {
  const cluster = { nodes: 3, seed: 1, electionTimeoutMs: 1000 };
  const { cells } = await runExperiment('bench', [
    { engine, contention, elections: 8, durationMs: 500, cluster },
  ]);
  return cells.flatMap(({ elections }) => elections);
}

test('a trial under a daily pause injects its fault within seconds of virtual time', async (t) => {
  const trials = await trialsUnder('stop:1s/1d@all+hog:1/~20@n1');
  t.is(trials.filter(({ atMs }) => atMs < 20_000).length, 8);
});

test('regression: a trial waits for its leader for longer than the longest pause', async (t) => {
  const latenciesMs = (await trialsUnder('stop:100s/101s')).map(({ electedMs }) => electedMs ?? Infinity);
  t.true(Math.max(...latenciesMs) > 60_000 && latenciesMs.every(Number.isFinite), String(latenciesMs));
});
