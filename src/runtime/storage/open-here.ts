/**
 * Keeps the threads of one process from releasing each other's store locks. LevelDB locks the file `LOCK` with
 * `fcntl`, and POSIX releases such a lock when the process closes any descriptor of that file. LevelDB does that
 * when it rejects a second open, and another process could then open the store too.
 *
 * Threads that know nothing of each other still share the descriptor table, and a terminated thread leaves
 * nothing in it. The table therefore tells who has a store open and who is about to open it.
 *
 * LevelDB's own descriptor proves nothing, because a child process inherits it, and so does a program that replaces
 * this one. The holder therefore opens a second, write-only descriptor of `LOCK`, which Node.js closes on `exec`.
 */
import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
  type BigIntStats,
} from 'node:fs';
import { join } from 'node:path';
import { randomUint32 } from '../../base/real-random.js';
import { realSleep } from '../../base/time/real-timers.js';

/** A thread waits about ten seconds for another thread's open to succeed or fail. */
const maxAttempts = 1000;
const maxBackoffMs = 20;
/** Descriptors are assigned lowest first, so a search without `/dev/fd` ends after this many unused numbers. */
const maxDescriptorGap = 4096;
/** Other runtimes may leave the descriptors of a thread open when it exits, so a mark could outlive its holder. */
const usesMarks = process.platform !== 'win32' && !('bun' in process.versions || 'deno' in process.versions);

/**
 * Runs `lock`, which may open the `LOCK` file of the store at `path`, while no other thread of this process
 * does. Resolves with null instead if this process has that store open, under any of its paths.
 */
export async function unlessOpenHere<T>(path: string, lock: () => Promise<T>): Promise<T | null> {
  // On Windows the lock belongs to the handle, so a second open does no harm.
  if (process.platform === 'win32') return await lock();
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    // A descriptor of the folder announces the attempt. Each thread announces before it looks, so of two
    // concurrent threads at least one sees the other.
    const announcement = openSync(path, 'r');
    try {
      const isAlone = descriptorsOf(path).every((descriptor) => descriptor === announcement);
      // This search comes second, because another thread opens `LOCK` before it withdraws its announcement.
      if (descriptorsOf(join(path, 'LOCK')).some(isOfHolder)) return null;
      if (isAlone) return await lock();
    } finally {
      closeSync(announcement);
    }
    await realSleep((randomUint32() / 2 ** 32) * maxBackoffMs);
  }
  return null;
}

/**
 * Marks the store as open in this process, until the returned function is called or the thread exits. Call it
 * within the `lock` of {@link unlessOpenHere}. Removing the mark releases the lock, so close LevelDB first.
 */
export function markOpenHere(path: string): () => void {
  if (!usesMarks) return () => {};
  const mark = openSync(join(path, 'LOCK'), constants.O_WRONLY);
  return () => closeSync(mark);
}

/** Whether a descriptor of `LOCK` belongs to a thread that has the store open, rather than being inherited. */
function isOfHolder(descriptor: number): boolean {
  if (!usesMarks) return true;
  try {
    readSync(descriptor, Buffer.alloc(1), 0, 1, 0);
  } catch {
    return true;
  }
  return false;
}

/** Returns this process's descriptors of a file or folder, without opening it. */
function descriptorsOf(path: string): number[] {
  const file = statSync(path, { bigint: true, throwIfNoEntry: false });
  if (file === undefined) return [];
  return openDescriptors().filter((descriptor) => {
    const open = statOf(descriptor);
    return open?.ino === file.ino && open.dev === file.dev;
  });
}

function openDescriptors(): number[] {
  try {
    return readdirSync('/dev/fd').map(Number);
  } catch {
    // macOS always has this folder. Linux lacks it where `/proc` is not mounted.
    const found: number[] = [];
    for (let descriptor = 0; descriptor <= (found.at(-1) ?? 0) + maxDescriptorGap; descriptor += 1)
      if (statOf(descriptor) !== null) found.push(descriptor);
    return found;
  }
}

function statOf(descriptor: number): BigIntStats | null {
  try {
    return fstatSync(descriptor, { bigint: true });
  } catch {
    return null;
  }
}
