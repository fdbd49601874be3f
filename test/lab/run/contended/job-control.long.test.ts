/** Tests how a measurement and its child processes take the signals of a terminal, a shell and a service manager. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate, setTimeout } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import { treeOf } from '../../../../src/base/process/process-tree.js';
import { readResult, runExperiment } from '../../../../src/lab.js';
import { reportOf } from '../../../../src/report/report.js';
import { main } from '../../../cli/electorate.js';
import { eventually } from '../../../cluster/support.js';
import { isThere, stateOf } from '../../contention/process-state.js';
import { testRequiring } from '../../../support/requirements.js';
import { childrenOf, runsOf } from '../../processes.js';

const test = testRequiring('/proc').serial;
const hourMs = 3_600_000;

/** Starts the command as a job: in its own process group, with its own temporary folder. */
function startJob(t: ExecutionContext, line: string) {
  const [folder, output] = [1, 2].map(() => mkdtempSync(join(tmpdir(), 'electorate-test-'))) as [
    string,
    string,
  ];
  const json = join(output, 'result.json');
  const child = spawn(process.execPath, [main, ...line.split(' '), '--json', json], {
    env: { ...process.env, TMPDIR: folder },
    detached: true,
  });
  t.timeout(120_000);
  t.teardown(() => {
    child.kill('SIGKILL');
    for (const path of [folder, output]) rmSync(path, { recursive: true, force: true });
  });
  let text = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data: Buffer) => (text += String(data)));
  // The watchdog holds the output open until it has cleaned up.
  const ended = once(child, 'close').then(() => text.replaceAll(/\s+/gu, ' '));
  return { pid: child.pid ?? 0, folder, json, ended };
}

/** Resolves with the command's run and its descendants, once the run is ready. The test's timeout bounds the wait. */
async function runOf(command: number, isReady: (run: number) => boolean): Promise<number[]> {
  for (;;) {
    const run = runsOf(command).find(isReady);
    // `ps` blocks this thread. If it is the command, it has yet to read what the run has sent meanwhile.
    if (run !== undefined) return await setImmediate(treeOf(run));
    await setTimeout(200, null, { ref: false });
  }
}

function isLoaded(run: number): boolean {
  return childrenOf(run, 'neighbour.js').some(isBurning);
}

/** Starting Node.js takes much less than 300 ms of CPU time. */
function isBurning(pid: number): boolean {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ');
  return Number(fields[13]) + Number(fields[14]) >= 30;
}

/** `stress` would first run its baseline for the whole duration, so a script runs the case alone. */
function interruptible(t: ExecutionContext, cell: object) {
  t.timeout(120_000);
  const controller = new AbortController();
  t.teardown(() => controller.abort());
  const options = { durationMs: hourMs, cluster: { nodes: 3, store: 'memory' as const }, ...cell };
  return { controller, running: runExperiment('stress', [options], { signal: controller.signal }) };
}

for (const [what, cell] of [
  ['faults and a recovery', { contention: 'processes:1', fault: 'hang', recovery: true }],
  ['a stop that would last for a minute', { contention: 'stop:57000/60000' }],
] as const)
  test(`an aborted run with ${what} is kept with its real duration`, async (t) => {
    const { controller, running } = interruptible(t, cell);
    const tree = await runOf(process.pid, 'fault' in cell ? isLoaded : (run) => stateOf(run) === 'T');
    controller.abort();
    const result = await running;
    const { complete, cells } = result;
    t.regex(JSON.stringify(reportOf(result)), /The last run[^.]* lasted [\d.]+ s of 3600 s\./u);
    t.false(complete);
    t.like(cells[0]?.runs, [{ missing: null }]);
    const durationMs = cells[0]?.runs[0]?.durationMs ?? 0;
    t.true(durationMs > 0 && durationMs < 57_000);
    const injected = cells[0]?.elections.filter(({ fault }) => fault === 'hang') ?? [];
    t.is(injected.length > 0, 'fault' in cell);
    // The fault that was in progress has been completed.
    for (const { winner } of injected) t.not(winner, null);
    t.deepEqual(tree.filter(isThere), []);
  });

const loaded = 'stress --contention processes:1 --nodes 3 --store memory --duration 5s';

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  test(`${signal} to all processes of the command keeps and reports the current run`, async (t) => {
    const job = startJob(t, loaded);
    const tree = await runOf(job.pid, isLoaded);
    process.kill(-job.pid, signal);
    t.regex(await job.ended, /Ended early, after 2 runs\./u);
    const [, cell] = (await readResult(job.json)).cells;
    t.like(cell?.runs, [{ missing: null }]);
    t.deepEqual([...tree.filter(isThere), ...readdirSync(job.folder)], []);
  });

for (const target of ['the command', 'its process group'])
  test(`a run shares the command's session, stops with it, and is gone after kill -9 of ${target}`, async (t) => {
    const job = startJob(t, loaded);
    const tree = await runOf(job.pid, isLoaded);
    t.is(tree.length, 2);
    const sessions = execFileSync('ps', ['-o', 'sid=', '-p', tree.join(',')], { encoding: 'utf8' });
    t.deepEqual(new Set(sessions.trim().split(/\s+/u)), new Set([String(job.pid)]));
    // The kernel discards SIGTSTP for a group without a shell.
    process.kill(-job.pid, 'SIGSTOP');
    await eventually(async () => tree.every((pid) => stateOf(pid) === 'T'));
    process.kill(target === 'the command' ? job.pid : -job.pid, 'SIGKILL');
    await job.ended;
    await eventually(async () => !tree.some(isThere));
    t.deepEqual(readdirSync(job.folder), []);
  });

/** The command has a listener for SIGCONT only during a turn. */
function isInTurn(pid: number): boolean {
  const [, caught] = /^SigCgt:\s*(\w+)/mu.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  return ((BigInt(`0x${caught}`) >> BigInt(constants.signals.SIGCONT - 1)) & 1n) === 1n;
}

const suspensionMs = 5000;

for (const line of [
  'bench --elections 10 --clients 1',
  'bench --elections 6 --contention disk:2',
  'bench --elections 4 --system electorate --fault hang',
  'bench --elections 4 --system electorate --contention stop:10/100@n3',
  'bench --writes --runs 1 --duration 1s',
  'stress --contention none --duration 2s',
  'stress --contention none --duration 2s --system electorate',
])
  test(`\`${line}\` goes on after a suspension, names it, and keeps it out of its figures`, async (t) => {
    const job = startJob(t, `${line} --nodes 3 --election-timeout 300`);
    await eventually(async () => (line.includes('--elections') ? existsSync(job.json) : isInTurn(job.pid)));
    process.kill(-job.pid, 'SIGSTOP');
    await setTimeout(suspensionMs);
    process.kill(-job.pid, 'SIGCONT');
    t.regex(await job.ended, /was suspended/u);
    const { complete, cells } = await readResult(job.json);
    const { cell, summary, runs, throughput, failure, suspensionsMs } = cells[0] ?? t.fail();
    t.deepEqual([complete, failure, suspensionsMs?.length], [true, undefined, 1]);
    t.is(summary.electedMs?.count ?? runs.length + throughput.length, cell.elections ?? 1);
    t.true((summary.outageMs?.max ?? summary.electedMs?.max ?? 0) < suspensionMs);
  });

test('the pauses of a load are no suspension', async (t) => {
  const job = startJob(t, 'bench --nodes 3 --elections 4 --contention stop:800/1500');
  await job.ended;
  t.like((await readResult(job.json)).cells, [
    { suspensionsMs: undefined, runs: [{ run: 1, exerted: true }] },
  ]);
});

for (const load of ['--contention disk:2', '--contention stop:10/100@n3 --system electorate'])
  test(`a killed \`bench ${load}\` leaves the elections of its first turn`, async (t) => {
    const job = startJob(t, `bench --nodes 3 --elections 100 ${load}`);
    await eventually(async () => existsSync(job.json));
    process.kill(job.pid, 'SIGKILL');
    await job.ended;
    const result = await readResult(job.json);
    t.deepEqual(result.cells[0]?.runs, []);
    t.regex(JSON.stringify(reportOf(result)), /Ended early, after \d+ election/u);
  });

for (const [fault, placement] of [
  [undefined, 'processes'],
  ['crash', 'threads'],
] as const)
  test(`an aborted throughput run on ${placement} with ${fault ?? 'no fault'} is kept`, async (t) => {
    t.timeout(120_000);
    const controller = new AbortController();
    const cell = {
      writes: true,
      clients: 1,
      durationMs: 60_000,
      runs: 1,
      cluster: { nodes: 3, placement },
    } as const;
    const { complete, cells } = await runExperiment('bench', [{ ...cell, ...(fault && { fault }) }], {
      signal: controller.signal,
      onCluster: async (cluster) => {
        const node = cluster.node((await cluster.waitForLeader()).id);
        await eventually(async () => (await node.status()).commitIndex > 10);
        // The warm-up has begun, and ends after one second. The abort must come after a later write.
        await setTimeout(1100);
        const { commitIndex } = await node.status();
        await eventually(async () => (await node.status()).commitIndex > commitIndex + 2);
        // A terminal sends Ctrl-C to the nodes' processes too.
        for (const pid of childrenOf(process.pid, 'node-process.js')) process.kill(pid, 'SIGINT');
        controller.abort();
      },
    });
    t.false(complete);
    const [run] = cells[0]?.throughput ?? [];
    t.true(run?.interrupted);
    for (const calls of [run?.writes, run?.reads])
      t.true((calls?.perSecond ?? 0) > (calls?.ms.count ?? 0) / 30);
    if (fault !== undefined) t.true((run?.newTerms ?? 0) >= 1);
  });
