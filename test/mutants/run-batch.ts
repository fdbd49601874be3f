/** Runs test files against a mutant, and tells a failed test from code that does not run at all. */
import { spawn } from 'node:child_process';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Only `failed` kills a mutant. Its text is the title of the test, and that of `invalid` is the error. */
export type Outcome =
  | { readonly type: 'passed' }
  | { readonly type: 'failed' | 'invalid'; readonly text: string };

/**
 * How long the suite may go without finishing a test, in ms. A mutant can cause an endless loop, or make a test wait
 * forever. A limit on the whole suite would count a survivor as killed on a busy machine.
 */
const testLimitMs = 90_000;

/** Imports these modules, given relative to `dist/test`, in one AVA process of the lane, and runs their tests until one fails. */
export async function runBatch(
  lane: string,
  modules: readonly string[],
  signal: AbortSignal,
): Promise<Outcome> {
  const loaded = join(lane, 'loaded');
  rmSync(loaded, { force: true });
  const lines = [
    ...modules.map((name) => `import './${name}';`),
    "import { writeFileSync } from 'node:fs';",
    `writeFileSync(${JSON.stringify(loaded)}, '');`,
  ];
  writeFileSync(join(lane, 'dist', 'test', 'suite.test.js'), lines.join('\n'));
  const { output, hung } = await runAva(lane, signal);

  const title = /^not ok \d+ - (.*)$/mu.exec(output)?.[1];
  if (!existsSync(loaded))
    return {
      type: 'invalid',
      text: /message: (?:>-\s+)?(.*)/u.exec(output)?.[1] ?? 'the tests did not load',
    };
  // Mutants are compiled without a type check, so one can use a name that its file no longer has.
  const unknownName = /ReferenceError.*?(\w+ is not defined)/su.exec(output)?.[1];
  if (unknownName !== undefined) return { type: 'invalid', text: unknownName };
  if (hung) {
    const last = [...output.matchAll(/^ok \d+ - (.*)$/gmu)].at(-1)?.[1];
    const test = last === undefined ? `the first test with ${modules.at(-1)}` : `the test after "${last}"`;
    return { type: 'failed', text: `${test}, which did not end within ${testLimitMs / 1000} s` };
  }
  if (title !== undefined) return { type: 'failed', text: title };
  if (!/^# pass [1-9]/mu.test(output) || !/^# fail 0$/mu.test(output))
    throw new Error(`No test failed, yet the run did:\n${output.slice(-2000)}`);
  return { type: 'passed' };
}

async function runAva(lane: string, signal: AbortSignal): Promise<{ output: string; hung: boolean }> {
  const ava = join(lane, 'node_modules', 'ava', 'entrypoints', 'cli.mjs');
  // Use a separate process group, so that a timeout also kills AVA's child process.
  const child = spawn(process.execPath, [ava, '--tap', '--serial', '--fail-fast'], {
    cwd: lane,
    env: { ...process.env, ALL_SEEDS: 'true' },
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const kill = (): void => void (child.pid !== undefined && process.kill(-child.pid, 'SIGKILL'));
  signal.addEventListener('abort', kill);
  let hung = false;
  const timer = setTimeout(() => {
    hung = true;
    kill();
  }, testLimitMs);
  let output = '';
  for await (const chunk of child.stdout) {
    output += String(chunk);
    timer.refresh();
  }
  clearTimeout(timer);
  signal.removeEventListener('abort', kill);
  return { output, hung };
}
