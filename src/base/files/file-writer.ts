/** Writes a file on a thread of its own, so that neither a slow disk nor a busy thread pool blocks the caller. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { ownThreadOptions } from '../process/launch.js';
import { packageFiles } from '../package-files.js';

/** The `workerData` of the thread. */
export interface FileWrite {
  readonly path: string;
  readonly text: string;
}

/**
 * Replaces a file atomically, and resolves when it is durable. Rejects with the file system's error. Each call
 * starts a thread, so it suits only rare writes.
 */
export async function putFileOnThread(path: string, text: string): Promise<void> {
  const worker = new Worker(packageFiles.fileWriter(), {
    ...ownThreadOptions(),
    name: 'file writer',
    workerData: { path, text } satisfies FileWrite,
  });
  const [code] = (await once(worker, 'exit')) as [number];
  if (code !== 0) throw new Error(`the thread that writes ${path} exited with code ${code}`);
}
