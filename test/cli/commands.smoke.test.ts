/** Runs `bench` and `stress` once each as a user does, on real threads and disk, and checks what they report. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { isFaultInduced } from '../../src/lab/result/format/election.js';
import { readResult } from '../../src/lab/result/files/read.js';
import { temporaryFolder } from '../cluster/support.js';
import type { Ended } from './electorate.js';
import { checkResult } from '../../src/lab/verdict/check-result.js';
import { inProcess } from './in-process.js';
import { brisk } from './support.js';

const folder = await temporaryFolder();
const pathOf = (name: string): string => join(folder.path, name);
test.after.always(() => folder[Symbol.asyncDispose]());

/** Returns a function that runs the command when it is first called. */
function runOnce(...args: readonly string[]): () => Promise<Ended> {
  let ended: Promise<Ended> | undefined;
  return () => (ended ??= inProcess(args));
}

const json = pathOf('bench.json');
const runBench = runOnce(
  'bench',
  ...brisk,
  '--elections',
  '2',
  '--seed',
  '3',
  '--json',
  json,
  '--report',
  pathOf('bench.html'),
);
const runStress = runOnce(
  ...'stress --contention burners:1 --nodes 3 --duration 500'.split(' '),
  '--json',
  pathOf('stress.json'),
  '--csv',
  pathOf('stress.csv'),
);

test.serial('bench measures a real cluster, and explain describes its elections', async (t) => {
  const bench = await runBench();
  t.is(bench.code, 0, bench.stderr);
  t.deepEqual(bench.left, [], 'the disk stores were temporary');
  t.true(bench.stdout.endsWith(`JSON result: ${json}\nHTML report: ${pathOf('bench.html')}\n`));
  const { cells, complete, machine } = await readResult(json);
  t.true(complete);
  t.is(machine.node, process.version);
  t.like(cells[0]?.cell, { fault: 'crash', cluster: { electionTimeoutMs: 60, seed: 3, store: 'disk' } });
  // A busy machine may cause elections without an injected fault.
  const struck = cells[0]?.elections.filter(isFaultInduced) ?? [];
  t.is(struck.length, 2);
  for (const { leader, winner, electedMs, timeline } of struck) {
    t.not(leader, winner);
    // Without an exit notice, no follower suspects the leader before its timeout, counted from the last heartbeat.
    const heardMs = timeline?.heard.map(({ atMs }) => atMs) ?? [];
    t.true((electedMs ?? 0) > Math.min(...heardMs) + 60 - 1, `${electedMs} after ${heardMs.join(', ')}`);
  }
  const count = cells[0]?.elections.length ?? 0;
  const told = await inProcess(['explain', json, '--election', '2']);
  t.regex(told.stdout, new RegExp(`^Election 2 of ${count}\n`, 'u'), told.stderr);
  const beyond = await inProcess(['explain', json, '--election', '99']);
  t.is(beyond.code, 2);
  t.is(
    beyond.stderr,
    `error: Expected \`--election <number>\` to be a whole number from 1 to ${count}, got 99\n`,
  );
});

test.serial('bench prints the election latency, and writes it to a report with charts', async (t) => {
  const { stdout } = await runBench();
  const [, p50] = /^Election latency: p50 ([\d.,]+)/mu.exec(stdout) ?? [];
  t.truthy(p50, stdout);
  const page = await readFile(pathOf('bench.html'), 'utf8');
  t.true(page.includes(`Election latency: p50 ${p50}`));
  t.true(page.includes('<svg'));
});

test.serial('stress runs a cluster with clients, first undisturbed and then under CPU burners', async (t) => {
  const { code, stderr, left } = await runStress();
  // The machine decides whether one burner has an effect.
  t.is(code, checkResult(await readResult(pathOf('stress.json'))).passed ? 0 : 1, stderr);
  t.deepEqual(left, [], 'the disk stores were temporary');
  const { complete, cells } = await readResult(pathOf('stress.json'));
  t.true(complete);
  t.deepEqual(
    cells.map(({ cell }) => cell.contention),
    ['none', 'burners:1'],
  );
  for (const { cell, runs } of cells) {
    t.is(cell.cluster.store, 'disk');
    t.like(runs, [{ missing: null, violations: 0 }]);
    t.true((runs[0]?.clients?.sent ?? 0) > 0);
  }
});

test.serial('stress reports the false elections of each load, in the terminal and as CSV', async (t) => {
  const { code, stdout } = await runStress();
  // A busy machine may cause some. On one with an idle core, or outside Linux, one burner shows no effect.
  t.regex(stdout, code === 0 ? /^(?:Held|No margin): /mu : /^(?:Failed|Not tested): /mu);
  t.regex(stdout, /^burners:1 /mu);
  t.regex(
    await readFile(pathOf('stress.csv'), 'utf8'),
    /^case,.*\nnone,.*,measured,.*\nburners:1,.*,measured,.*\n$/u,
  );
});
