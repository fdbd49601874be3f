/** Looks up the operating system's id of a thread. */
import { readlinkSync } from 'node:fs';

/**
 * Returns the id of the calling thread as tools such as `top` show it, or null on systems other than Linux.
 */
export function osThreadId(): number | null {
  try {
    return Number(readlinkSync('/proc/thread-self').split('/').at(-1));
  } catch {
    return null;
  }
}
