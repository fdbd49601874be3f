/** Finds out whether a store is locked, without disturbing the process that uses it. */
import { lstat, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { loadLevel } from './load-level.js';
import { unlessOpenHere } from './open-here.js';

/** Whether any process has the existing store at `path` open. Other problems are left for the real open. */
export async function isStoreLocked(path: string): Promise<boolean> {
  // Testing a lock that this process holds would release it.
  return (await unlessOpenHere(path, () => isLockedElsewhere(path))) ?? true;
}

async function isLockedElsewhere(path: string): Promise<boolean> {
  // LevelDB rotates its diagnostic file `LOG` before it takes the lock. A scratch folder that shares only the
  // lock file keeps that away from the store.
  let scratch: string | null = null;
  try {
    scratch = await mkdtemp(resolve(tmpdir(), 'electorate-lock-'));
    await symlink(resolve(path, 'LOCK'), join(scratch, 'LOCK'));
    // Wine reports success without making a link.
    await lstat(join(scratch, 'LOCK'));
    return await failsOnLock(scratch);
  } catch {
    // The temporary folder is read-only, or links need a privilege, as on Windows. Only `LOG` is affected.
    return await failsOnLock(path);
  } finally {
    if (scratch !== null) await rm(scratch, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function failsOnLock(folder: string): Promise<boolean> {
  const Level = await loadLevel();
  // With both options the open always fails, right after the lock and before any data is read.
  const level = new Level(folder, { createIfMissing: false, errorIfExists: true });
  const error: unknown = await level.open().catch((failure: Error) => failure.cause);
  return (error as { readonly code?: unknown } | undefined)?.code === 'LEVEL_LOCKED';
}
