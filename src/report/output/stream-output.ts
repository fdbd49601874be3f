/** Writes a document to a pipe, a device or an inherited descriptor, at the pace of its reader. */
import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  statSync,
  write,
  writeSync,
} from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { attempt, type Destination } from './destination.js';
import { errnoOf } from '../../base/errno.js';

type Stream = Exclude<Destination, { type: 'file' }>;

/**
 * Writes all pieces. A reader that closes early, such as `head`, has what it wants, so that is no error.
 *
 * @param signal Ends the wait for a named pipe's reader. A reader that is there gets the whole document.
 * @throws A system error.
 */
export async function writeStream(
  stream: Stream,
  pieces: Iterable<string> | AsyncIterable<string | Buffer>,
  signal?: AbortSignal,
): Promise<void> {
  const fd = stream.type === 'descriptor' ? stream.fd : await openWhenRead(stream.path, signal);
  try {
    for await (const piece of pieces) await writeAll(fd, Buffer.from(piece));
  } catch (error) {
    if (errnoOf(error) !== 'EPIPE' && errnoOf(error) !== 'ECONNRESET') throw error;
  } finally {
    if (stream.type === 'special') closeSync(fd);
  }
}

/**
 * Whether the caller of the command has opened this descriptor for writing. A number that the caller left closed
 * may belong to the event loop of Node.js by now, and a document written there would crash the process.
 */
export function isWritableDescriptor(fd: number): boolean {
  if (!takesWrites(fd)) return false;
  if (fd === 1 || fd === 2) return true;
  const stats = fstatSync(fd);
  if (!stats.isFIFO()) return stats.isFile() || stats.isSocket() || stats.isCharacterDevice();
  // The process holds both ends of the event loop's pipes.
  const name = nameOf(fd);
  if (name?.startsWith('pipe:') !== true) return true;
  return readdirSync('/dev/fd')
    .map(Number)
    .every((other) => nameOf(other) !== name || takesWrites(other));
}

function nameOf(fd: number): string | undefined {
  return attempt(() => readlinkSync(`/dev/fd/${fd}`));
}

function takesWrites(fd: number): boolean {
  try {
    writeSync(fd, '');
    return true;
  } catch (error) {
    // Other errors, such as a full disk, may be over when the result is ready.
    return errnoOf(error) !== 'EBADF' && errnoOf(error) !== 'EINVAL';
  }
}

/** Polls instead of blocking, because a process cannot exit while one of its threads waits in `open`. */
async function openWhenRead(path: string, signal: AbortSignal | undefined): Promise<number> {
  for (;;) {
    try {
      return openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
    } catch (error) {
      if (errnoOf(error) !== 'ENXIO' || !statSync(path).isFIFO()) throw error;
      if (signal?.aborted === true) throw new Error('no process reads this pipe', { cause: error });
      await setTimeout(20);
    }
  }
}

async function writeAll(fd: number, bytes: Buffer): Promise<void> {
  for (let offset = 0; offset < bytes.length;) {
    try {
      offset += (await promisify(write)(fd, bytes, offset)).bytesWritten;
    } catch (error) {
      if (errnoOf(error) !== 'EAGAIN') throw error;
      // The pipe is full.
      await setTimeout(2);
    }
  }
}
