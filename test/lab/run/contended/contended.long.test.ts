/** Tests contention runs with real processes. The runs are short, have few nodes, and assert nothing about latency. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { isWon } from '../../../../src/lab/result/format/election.js';
import type { Run } from '../../../../src/lab/result/format/run.js';
import type { Result } from '../../../../src/lab/result/format/result.js';
import { runExperiment } from '../../../../src/lab/run/experiment.js';
import { stress } from '../../../../src/lab/experiments/stress.js';
import { checkResult } from '../../../../src/lab/verdict/check-result.js';
import type { ClusterOptions } from '../../../../src/base/options/cluster-options.js';
import { eventually, temporaryFolder } from '../../../cluster/support.js';
import { childrenOf, runsOf, watchdogsOf } from '../../processes.js';
import { isThere } from '../../contention/process-state.js';
import { replace } from '../../../support/replace.js';

type StressOptions = NonNullable<Parameters<typeof stress>[0]>;

const cluster: ClusterOptions = { nodes: 3, store: 'memory', seed: 5 };
const short: StressOptions = { contentions: ['hog:100/400@leader'], durationMs: 1000, cluster };
/** Long enough to find the processes of its second run, also if a busy machine slows `ps`. */
const burning: StressOptions = { contentions: ['processes:1'], durationMs: 5000, cluster };

function runsIn({ cells }: Result): Run[] {
  return cells.flatMap(({ runs }) => runs);
}

test.serial('a baseline and a contention each run in their own process, and leak nothing', async (t) => {
  const turns: string[] = [];
  const soFar: number[] = [];
  const result = await stress(short, {
    onTurn: ({ cell, share }) => turns.push(`${cell.name} ${share}`),
    onResult: (partly) => void soFar.push(runsIn(partly()).length),
  });
  t.deepEqual(turns, ['none 0', 'hog:100/400@leader 0.5']);
  t.deepEqual(soFar, [1, 2]);
  t.deepEqual([...runsOf(process.pid), ...watchdogsOf(process.pid)], []);
  const [quiet, hogged] = runsIn(result);
  t.is(quiet?.violations, 0);
  t.true(hogged?.exerted, hogged?.evidence);
  t.true((hogged?.stallsMs[0] ?? 0) >= 99, `the longest stall was ${hogged?.stallsMs[0]}`);
});

test.serial(
  'leaders that are crashed every second are replaced, and none of these counts as a false election',
  async (t) => {
    const patient = { ...cluster, electionTimeoutMs: 400 };
    const { cells } = await stress({
      contentions: [],
      durationMs: 2500,
      fault: 'crash',
      recovery: false,
      cluster: patient,
    });
    const [cell] = cells;
    const struck = cell?.elections.filter(({ fault }) => fault === 'crash') ?? [];
    t.true(struck.length >= 1);
    t.is(struck.filter(isWon).length, struck.length);
    for (const { leader, winner, termSteps } of struck) t.true(winner !== leader && termSteps >= 1);
    t.is(cell?.summary.electedMs?.count, struck.length);
    const electedMs = struck.reduce((sum, each) => sum + (each.electedMs ?? 0), 0);
    t.true((cell?.runs[0]?.withoutLeaderMs ?? 0) >= electedMs - 1);
  },
);

/** Resolves with the PIDs of the run and of its load process, once that exists. */
async function burningRun(commandId: number): Promise<[number, ...number[]]> {
  let found: [number, ...number[]] | undefined;
  await eventually(async () => {
    found = runsOf(commandId)
      .map((id): [number, ...number[]] => [id, ...childrenOf(id, 'neighbour.js')])
      .find(({ length }) => length > 1);
    return found !== undefined;
  });
  return found ?? [Number.NaN];
}

test.serial('a run whose process is killed in the middle has failed, and the next is measured', async (t) => {
  const running = stress({ ...burning, contentions: ['processes:1', 'hog:100/400@leader'] });
  const run = await burningRun(process.pid);
  process.kill(run[0], 'SIGKILL');
  t.deepEqual(
    runsIn(await running).map(({ missing }) => missing),
    [null, { type: 'failed', reason: 'the child process was killed by SIGKILL' }, null],
  );
  t.deepEqual(run.filter(isThere), []);
});

for (const isCalledOff of [false, true]) {
  const title = `a run${isCalledOff ? ' that is called off and' : ''} whose folder does not go is told`;
  test.serial(`${title}, and the experiment ends with the remaining results`, async (t) => {
    await using folder = await temporaryFolder();
    const temporary = join(folder.path, 'temporary');
    await mkdir(temporary);
    t.teardown(replace(process.env, { TMPDIR: temporary }));
    let kept = 0;
    const controller = new AbortController();
    const running = stress(short, {
      onResult: (soFar) => void (kept = runsIn(soFar()).length),
      signal: controller.signal,
    });
    await eventually(async () => runsOf(process.pid).length === 1);
    // No OS can remove a path below a regular file.
    await rename(temporary, join(folder.path, 'moved'));
    await writeFile(temporary, '');
    if (isCalledOff) controller.abort();
    await t.throwsAsync(running, { code: 'leftBehind', message: /ENOTDIR/u });
    t.is(kept, isCalledOff ? 0 : 1);
    t.deepEqual([...runsOf(process.pid), ...watchdogsOf(process.pid)], []);
  });
}

test.serial('aborting in the middle of a run returns the runs so far and leaks nothing', async (t) => {
  await using folder = await temporaryFolder();
  t.teardown(replace(process.env, { TMPDIR: folder.path }));
  const controller = new AbortController();
  const running = stress(burning, { signal: controller.signal });
  const run = await burningRun(process.pid);
  controller.abort();
  const result = await running;
  t.false(result.complete);
  // The second run is kept if its load had already started.
  t.like(runsIn(result), [{ missing: null }]);
  t.deepEqual(run.filter(isThere), []);
  t.deepEqual(await readdir(folder.path), []);
});

test.serial('when its watchdog is killed in one run, the next is measured', async (t) => {
  const running = stress(short);
  await eventually(async () => runsOf(process.pid).length === 1);
  for (const id of watchdogsOf(process.pid)) process.kill(id, 'SIGKILL');
  t.is(runsIn(await running)[1]?.missing, null);
  t.deepEqual(runsOf(process.pid), []);
});

test.serial('killing the command also kills its run and that run’s children', async (t) => {
  await using folder = await temporaryFolder();
  const library = new URL('../../../../src/lab/experiments/stress.js', import.meta.url).href;
  const script = `import { stress } from '${library}'; await stress(${JSON.stringify(burning)});`;
  const command = spawn(process.execPath, ['--input-type=module', '-e', script], {
    env: { ...process.env, TMPDIR: folder.path },
    stdio: 'inherit',
  });
  const exited = once(command, 'exit');
  const run = await burningRun(command.pid ?? 0);
  command.kill('SIGKILL');
  await exited;
  await eventually(async () => run.filter(isThere).length === 0);
  await eventually(async () => (await readdir(folder.path)).length === 0);
  t.deepEqual([run.filter(isThere), await readdir(folder.path)], [[], []]);
});

test.serial('regression: a load that blocks all writes fails the limits of a throughput case', async (t) => {
  const patient = { nodes: 3, electionTimeoutMs: 5000 };
  const cell = {
    writes: true,
    runs: 1,
    durationMs: 3000,
    contention: 'stop:499.9/500',
    linkDelay: 20,
    cluster: patient,
  };
  t.like(checkResult(await runExperiment('bench', [cell]), 'false-elections=0'), { passed: false });
});

test.serial(
  'regression: a load that blocks all progress fails, although its writes complete after the run',
  async (t) => {
    const { verdict } = await stress({
      contentions: ['stop:499.9/500'],
      durationMs: 3000,
      linkDelay: 20,
      cluster: { nodes: 3, electionTimeoutMs: 5000 },
    });
    t.like(verdict, {
      passed: false,
      cases: [{ outcome: 'held' }, { outcome: 'failed', reason: 'noProgress' }],
    });
  },
);
