/**
 * Recognizes failures that end without a change to the node: a full disk, a lack of descriptors, memory or threads, an
 * I/O error, or a lock that another process holds. They do not count against the restart limit.
 */
import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { isShortage } from '../../base/errno.js';
import type { Failure } from '../../base/failure.js';

const passingErrnos = new Set<string | null>([
  'ENOBUFS',
  'EAGAIN',
  'EIO',
  'EBUSY',
  'EINTR',
  'ESTALE',
  'ETIMEDOUT',
]);

/** More descriptors than the three threads of a node need to start. */
const neededDescriptors = 48;

/** Whether a failure was caused by a full disk or an exhausted quota. */
export function isDiskFull({ source, errno }: Failure): boolean {
  return source !== 'stateMachine' && (errno === 'ENOSPC' || errno === 'EDQUOT');
}

/** Whether another attempt may succeed later. Call it right after the failure. */
export function isPassing(failure: Failure): boolean {
  const { source, code, errno } = failure;
  if (code === 'storeLocked' || isShortage(errno) || isDiskFull(failure)) return true;
  // A state machine shares descriptors and memory with its node, but its files and sockets are its own.
  if (source !== 'stateMachine' && passingErrnos.has(errno)) return true;
  // Module loaders hide the error of a file that they cannot open, and report a missing addon or a syntax error.
  return !isVerdictOnStore(failure) && lacksDescriptors();
}

/** Whether the store was read and refused, which no further attempt can change. */
export function isVerdictOnStore({ code }: Failure): boolean {
  return code === 'storeLost' || code === 'storeForeign';
}

function lacksDescriptors(): boolean {
  const held: number[] = [];
  try {
    while (held.length < neededDescriptors) held.push(openSync(devNull, 'r'));
    return false;
  } catch (error) {
    return ['EMFILE', 'ENFILE'].includes((error as NodeJS.ErrnoException).code ?? '');
  } finally {
    for (const descriptor of held) closeSync(descriptor);
  }
}
