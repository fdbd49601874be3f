/**
 * The main code of the watchdog process. It reads from stdin which resources its parent holds. When stdin ends,
 * as it also does if the parent is killed, it cleans them up.
 */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { isAlive, killTree, sendSignal, usersOfFolder } from '../../base/process/process-tree.js';
import { nothingHeld, type Held } from '../../cluster/watchdog.js';
import { membersOf, systemFolders } from './cgroup/cgroup-folders.js';
import { removeGroup } from './cgroup/temporary-cgroup.js';

/** The maximum time to wait for the processes to exit. */
const cleanUpMs = 10_000;
const retryMs = 10;

/** Resolves after the input has ended and the cleanup is done. */
export async function guard(input: NodeJS.ReadableStream): Promise<void> {
  let held: Held = nothingHeld;
  for await (const line of createInterface({ input })) held = parse(line) ?? held;
  await cleanUp(held);
}

/** Returns null for an incomplete line, which occurs if the writer was killed while writing it. */
function parse(line: string): Held | null {
  try {
    return JSON.parse(line) as Held;
  } catch {
    return null;
  }
}

/**
 * Kills the processes, including stopped ones, and waits for them to exit. Only then can their cgroups and
 * folders be removed.
 */
async function cleanUp({ processes, trees, cgroups, folders }: Held): Promise<void> {
  // These are not awaited. If the thread that started them was terminated, they remain as zombies.
  for (const id of processes) sendSignal(id, 'SIGKILL');
  let killed = trees.flatMap(killTree);
  // These are the descendants that have lost their parent.
  killed.push(...folders.flatMap(usersOfFolder).flatMap(killTree));
  // In cgroup v1, a frozen process cannot be killed.
  for (const { folder } of cgroups) thaw(folder);
  for (let leftMs = cleanUpMs; leftMs > 0; leftMs -= retryMs) {
    killed = killed.filter(isAlive);
    const members = cgroups.flatMap(({ folder }) => inside(folder)).filter((id) => sendSignal(id, 'SIGKILL'));
    if (killed.length + members.length === 0) break;
    await setTimeout(retryMs);
  }
  // One failed removal must not prevent the others.
  for (const { folder, home } of cgroups.toReversed()) {
    // A cgroup is registered after its parent, and must be removed before it.
    await removeGroup(folder, { folder: home }).catch(() => {});
  }
  await Promise.allSettled(
    folders.map((folder) => rm(folder, { recursive: true, force: true, maxRetries: 5 })),
  );
}

function thaw(folder: string): void {
  try {
    systemFolders.write(join(folder, 'freezer.state'), 'THAWED');
  } catch {
    // The cgroup is not a v1 freezer.
  }
}

function inside(folder: string): number[] {
  try {
    return membersOf(folder);
  } catch {
    return [];
  }
}
