/** Runs a command with `--system` as a user does. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import type { Result } from '../../../src/lab/result/format/result.js';
import { ownCgroup } from '../../../src/base/cpu/cgroup.js';
import { main } from '../../cli/electorate.js';
import { testRequiring } from '../../support/requirements.js';

/** Every test looks for leaked processes in `/proc`. */
export function needing(program: string): ReturnType<typeof testRequiring>['serial'] {
  if (program === process.execPath) return testRequiring('/proc').serial;
  return testRequiring('/proc', program === 'etcd' ? program : { program }).serial;
}

export function folderFor(t: ExecutionContext): string {
  const folder = mkdtempSync(`${tmpdir()}/electorate-test-`);
  t.teardown(() => rmSync(folder, { recursive: true }));
  return folder;
}

interface Outcome {
  readonly code: number | null;
  readonly output: string;
  readonly json: string;
}

export function runnerOf(
  command: 'bench' | 'stress',
): (t: ExecutionContext, line: string, env?: NodeJS.ProcessEnv, signal?: string) => Promise<Outcome> {
  return (...args) => run(command, ...args);
}

/** Returns the exit code that the verdict of a saved stress test asks for, or 0 for a benchmark. */
export function exitCodeOf(json: string): number {
  const { verdict } = JSON.parse(readFileSync(json, 'utf8')) as Result;
  return verdict?.passed === false ? 1 : 0;
}

/** Runs the command, signals its process group when it is stuck, and asserts that nothing is left of it. */
async function run(
  command: string,
  t: ExecutionContext,
  line: string,
  env: NodeJS.ProcessEnv = {},
  signal?: string,
): Promise<Outcome> {
  const folder = folderFor(t);
  const json = `${folderFor(t)}/result.json`;
  const args = [main, command, '--nodes', '3', '--json', json, ...line.split(' ')];
  const child = spawn(process.execPath, args, {
    env: { ...process.env, ...env, TMPDIR: folder },
    detached: true,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
      if (signal === undefined || !text.includes('stuck')) return;
      t.true(processesIn(folder).length >= 4);
      // The members and their helper share the command's session, and so its CPU time.
      const sessions = processesIn(folder).map(
        (pid) => readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[5],
      );
      t.deepEqual(new Set(sessions), new Set([String(child.pid)]));
      process.kill(-(child.pid as number), signal);
    });
  if (env['THEN'] === 'prints') child.stdout.destroy();
  const [code] = (await once(child, 'close')) as [number | null];
  // These processes are not children of the test, so no event signals their exit.
  for (let looks = 0; looks < 600 && processesIn(folder).length > 0; looks += 1) await setTimeout(50);
  const unnamed = readdirSync(folder).filter(
    (name) => !(name.startsWith('electorate-logs-') && output.includes(name)),
  );
  t.deepEqual([...processesIn(folder), ...unnamed], []);
  for (const cgroup of [ownCgroup('cpu'), ownCgroup('freezer')])
    if (cgroup !== null)
      t.false(readdirSync(cgroup.folder).some((name) => name.startsWith(`electorate-${child.pid}-`)));
  return { code, output: output.replaceAll(/\s+/gu, ' '), json };
}

/** Processes whose command line names the folder, or that work in it. */
function processesIn(folder: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return (
        readlinkSync(`/proc/${pid}/cwd`).startsWith(folder) ||
        readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(folder)
      );
    } catch {
      return false;
    }
  });
}
