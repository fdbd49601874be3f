/** Reads the state of a process, from `/proc` or else from `ps`. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import type { Need } from '../../support/requirements.js';

const hasProc = existsSync('/proc/self/stat');

/** What a test that calls {@link stateOf} requires. */
export const processStates: Need = { trait: '/proc or ps', isPresent: stateOf(process.pid) !== '' };

/** Returns R (running), S, D, T (stopped), Z (zombie) or another letter, or nothing if there is no such process. */
export function stateOf(pid: number): string {
  if (!hasProc) {
    // BSD `ps` appends flags to the letter, as in `Ts`.
    const { stdout } = spawnSync('ps', ['-o', 'state=', '-p', `${pid}`]);
    return stdout?.toString().trim()[0] ?? '';
  }
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.[0] ?? '';
  } catch {
    return '';
  }
}

/** A zombie does not count, because a container may have no process that reaps orphans. */
export function isThere(pid: number): boolean {
  return !['', 'Z'].includes(stateOf(pid));
}
