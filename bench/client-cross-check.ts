/**
 * Checks the client figures of `electorate stress` against an independent script, under a slow disk, a suspended process
 * and a blocked main thread. It exits with 1 unless the acknowledged shares agree within 5 percentage points, and the
 * write p99s within 25 % or 20 ms. A full run takes about two minutes.
 */
import { spawnSync, fork, type ChildProcess } from 'node:child_process';
import { on } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseResult } from '../src/lab/result/files/read.js';
import { figure, isSmoke, printHeader, size } from './support/harness.js';
import type { ScriptTask, WriteFigures } from './support/scheduled-script.js';

const setup = { nodes: 5, electionTimeoutMs: 300, durationMs: size(10_000, 500) };
const loads: Readonly<Record<string, ScriptTask['load']>> = {
  'disk:400': { kind: 'disk', forMs: 400 },
  'stop:400/2000': { kind: 'stop', forMs: 400, everyMs: 2000 },
  'main:3000/5000': { kind: 'main', forMs: 3000, everyMs: 5000 },
};

printHeader('Writes under a load, by the command and by a script: five nodes, memory store, 100 writes/s');
for (const [contention, load] of Object.entries(loads)) {
  if (load.kind === 'stop' && process.platform === 'win32') {
    console.log(`${contention}: skipped, because Windows cannot suspend a process`);
    continue;
  }
  const command = byCommand(contention);
  const script = await byScript(load);
  const agrees =
    Math.abs(percentOf(command) - percentOf(script)) <= 5 &&
    Number.isFinite(script.p99Ms) &&
    Math.abs(command.p99Ms - script.p99Ms) <= Math.max(20, 0.25 * script.p99Ms);
  console.log(`${contention}: ${agrees ? 'they agree' : 'THEY DISAGREE'}`);
  for (const [name, side] of Object.entries({ command, script }))
    console.log(
      `  ${name.padEnd(7)} ${figure(percentOf(side))} % of ${side.writes} writes, p50 ${figure(side.p50Ms)} ms, p99 ${figure(side.p99Ms)} ms`,
    );
  if (!agrees && !isSmoke) process.exitCode = 1;
}

function byCommand(contention: string): WriteFigures {
  const main = fileURLToPath(new URL('../src/cli/main.js', import.meta.url));
  const line = `stress --store memory --nodes ${setup.nodes} --election-timeout ${setup.electionTimeoutMs} --duration ${setup.durationMs}ms --contention ${contention} --json -`;
  // The command exits with 1 if the cluster does not withstand the load.
  const { stdout: text } = spawnSync(process.execPath, [main, ...line.split(' ')], {
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: Infinity,
  });
  const clients = parseResult(text, line).cells.at(-1)?.runs[0]?.clients;
  if (clients?.latency === undefined) throw new Error(`\`${line}\` measured no writes`);
  return { writes: clients.sent, acknowledged: clients.acknowledged, ...clients.latency };
}

async function byScript(load: ScriptTask['load']): Promise<WriteFigures> {
  const task = JSON.stringify({ ...setup, load } satisfies ScriptTask);
  const child = fork(new URL('support/scheduled-script.js', import.meta.url), [task], {
    serialization: 'advanced',
  });
  for await (const [message] of on(child, 'message', { close: ['close'] })) {
    if (message !== 'writing') return message as WriteFigures;
    if (load.kind === 'stop') await suspendRepeatedly(child, load.forMs, load.everyMs);
  }
  throw new Error('The script exited without a result');
}

async function suspendRepeatedly(child: ChildProcess, forMs: number, everyMs: number): Promise<void> {
  for (let atMs = everyMs - forMs; atMs < setup.durationMs; atMs += everyMs) {
    await sleep(everyMs - forMs);
    child.kill('SIGSTOP');
    await sleep(forMs);
    child.kill('SIGCONT');
  }
}

function percentOf({ acknowledged, writes }: WriteFigures): number {
  return (100 * acknowledged) / writes;
}
