/**
 * Sets thread priorities. Only Linux has per-thread priorities; other systems reject the `niceness` option.
 */
import { constants, getPriority, setPriority } from 'node:os';
import { osThreadId } from '../../base/process/os-thread.js';
import { messageOf } from '../../base/errors.js';
import { refuseOption } from '../../base/options/option-table.js';

/**
 * Lowers the priority of an exiting thread, whose cleanup would compete with the election that its exit
 * triggers. It is lowered only one step, because on a busy machine the node's restart has to wait for the
 * exit. Does nothing if the id is null or the thread is gone.
 *
 * @param threadId The operating system's thread id, not the `threadId` of Node.js.
 */
export function lowerPriority(threadId: number | null): void {
  if (threadId === null) return;
  try {
    const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority;
    setPriority(threadId, Math.min(PRIORITY_LOW, getPriority(threadId) + PRIORITY_BELOW_NORMAL));
  } catch {
    // The thread is already gone, or the change is not permitted. This only costs a little time.
  }
}

/**
 * Sets the nice value of the calling thread. Threads that it starts later inherit the value.
 *
 * @returns The reason if that failed, or null.
 */
export function setThreadPriority(nice: number): string | null {
  const threadId = osThreadId();
  if (threadId === null) return 'per-thread priorities are supported only on Linux';
  try {
    setPriority(threadId, nice);
    return null;
  } catch (error) {
    return messageOf(error);
  }
}

/**
 * Returns why the calling thread cannot use this nice value, or null if it can. A higher priority is tested
 * by setting it and then restoring the old one.
 */
export function priorityRefusal(nice: number): string | null {
  const threadId = osThreadId();
  if (threadId === null) return setThreadPriority(nice);
  const before = getPriority(threadId);
  // Lowering the priority is always permitted.
  if (nice >= before) return null;
  const refusal = setThreadPriority(nice);
  if (refusal === null) setPriority(threadId, before);
  return refusal;
}

/**
 * Rejects a `niceness` that the system does not permit. 0 is always accepted.
 *
 * @param refusalOf Either `priorityRefusal`, which only tests the value, or `setThreadPriority`, which
 * applies it.
 * @throws {ElectorateError} `invalidOption`
 */
export function checkNiceness(
  niceness: number,
  refusalOf: (nice: number) => string | null = priorityRefusal,
): void {
  const reason = niceness === 0 ? null : refusalOf(niceness);
  if (reason !== null) refuseOption('niceness', niceness, `to be permitted on this system (${reason})`);
}
