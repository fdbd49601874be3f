/** Runs child processes that end with this process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';

/**
 * Runs Node.js, and resolves to its exit code. If this process exits first, the child and its own children get `signal`.
 *
 * @param {readonly string[]} args
 * @param {NodeJS.Signals} signal
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv }} options
 */
export function runNode(args, signal, options) {
  const hasGroups = process.platform !== 'win32';
  const child = spawn(process.execPath, args, { ...options, stdio: 'inherit', detached: hasGroups });
  return exitCodeOf(child, () => (hasGroups ? killGroup(child.pid, signal) : child.kill()));
}

/**
 * @param {number} pid
 * @param {NodeJS.Signals} signal
 */
function killGroup(pid, signal) {
  try {
    process.kill(-pid, signal);
  } catch {
    // The group has just ended, and the other exit hooks must still run.
  }
}

/**
 * Waits for a child process, and calls `stop` if this process exits first.
 *
 * @param {import('node:child_process').ChildProcess} child
 * @returns {Promise<number | null>}
 */
export async function exitCodeOf(child, stop = () => child.kill()) {
  process.prependListener('exit', stop);
  const [code] = await once(child, 'exit').finally(() => process.off('exit', stop));
  return code;
}
