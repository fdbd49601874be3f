/** Writes a small application that has electorate installed, and runs it as a user would. */
import { execFile, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { ExecutionContext } from 'ava';

/** The root of the built package. */
export const packageRoot: string = fileURLToPath(new URL('../../../', import.meta.url));

/** The members of a state machine that adds up its commands, in JavaScript. */
export const sumMembers =
  'n = 0; query() { return this.n; } snapshot() { return this.n; } restore(n) { this.n = n; }';

/**
 * Returns a folder with these files, which is removed after the test.
 *
 * @param links The folders of the packages to link into `node_modules`, by name.
 */
export function writeProgram(
  t: ExecutionContext,
  files: Readonly<Record<string, string>>,
  links: Readonly<Record<string, string>> = {},
): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'electorate app-')));
  t.teardown(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  mkdirSync(join(folder, 'node_modules'));
  for (const [name, target] of Object.entries({ electorate: packageRoot, ...links }))
    symlinkSync(target, join(folder, 'node_modules', name), 'junction');
  return folder;
}

interface RunOptions {
  readonly env?: NodeJS.ProcessEnv;
  /** Ends a program that does not exit by itself, once it has printed this. */
  readonly until?: string;
}

/** Runs a command in the folder, and resolves with its output when it has ended. */
export function runProgram(
  folder: string,
  [program = '', ...args]: readonly string[],
  { env, until }: RunOptions = {},
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const temporary = { TMPDIR: folder, TEMP: folder };
  const child = spawn(program, args, {
    cwd: folder,
    env: { ...process.env, ...temporary, ...env },
    timeout: 240_000,
  });
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    child[stream].setEncoding('utf8').on('data', (text: string) => {
      output[stream] += text;
      if (until !== undefined && output.stdout.includes(until)) child.kill();
    });
  return new Promise((resolve, reject) => child.once('error', reject).once('close', () => resolve(output)));
}

/** Runs an example, and returns the numbers that `pattern` captures. */
export async function runExample(example: string, pattern: RegExp): Promise<number[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [`examples/${example}`], {
    cwd: packageRoot,
  });
  const found = pattern.exec(stdout);
  if (found === null) throw new Error(`${example} printed:\n${stdout}`);
  return found.slice(1).map(Number);
}
