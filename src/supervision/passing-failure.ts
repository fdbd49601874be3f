/**
 * Recognizes failures that end without a change to the node: a full disk, a lack of descriptors, memory or threads, an
 * I/O error, or a lock that another process holds. They do not count against the restart limit.
 *
 * Messages are matched, because LevelDB and `Worker` give no system error code, and a reason arrives as text.
 */
import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import type { ErrorCode } from '../base/errors.js';
import { machineDied } from '../text/exit-reasons.js';

const passingCodes = /\b(?:EMFILE|ENFILE|ENOMEM|ENOBUFS|EAGAIN|EIO|EBUSY|EINTR|ENOLCK|ESTALE|ETIMEDOUT)\b/u;
const passingTexts =
  /too many open files|cannot allocate memory|resource temporarily unavailable|input\/output error|resource busy|no locks available|stale file handle/iu;

/** More descriptors than the three threads of a node need to start. */
const neededDescriptors = 48;

/** Whether a failure was caused by a full disk or an exhausted quota. */
export function isDiskFull(reason: string): boolean {
  return /\b(?:ENOSPC|EDQUOT)\b|no space left on device|quota exceeded|not enough space on the disk|system error -122\b/iu.test(
    reason,
  );
}

/** Whether another attempt may succeed later. Call it right after the failure. */
export function isPassing(reason: string, code: ErrorCode | null = null): boolean {
  // The rest of that reason is the user's error, whose codes say nothing about the node's own files.
  if (reason.includes(machineDied))
    return /\b(?:EMFILE|ENFILE|ENOMEM)\b|failure: EAGAIN/u.test(reason) || lacksDescriptors();
  if (code === 'storeLocked' || isDiskFull(reason)) return true;
  if (passingCodes.test(reason) || passingTexts.test(reason)) return true;
  // Module loaders hide the error of a file that they cannot open, and report a missing addon or a syntax error.
  return !isVerdictOnStore(code) && lacksDescriptors();
}

/** Whether the store was read and refused, which no further attempt can change. */
export function isVerdictOnStore(code: ErrorCode | null): boolean {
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
