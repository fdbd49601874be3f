/** Moves the process of a run into a temporary cgroup, and ensures that the cgroup is removed afterwards. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ElectorateError, messageOf } from '../../../base/errors.js';
import { ownCgroup, type Cgroup, type Controller } from '../../../base/cpu/cgroup.js';
import { systemFolders, type CgroupFolders } from './cgroup-folders.js';
import { enableCpu, parentFor } from './cgroup-v2.js';
import { leafOfOwnScope, vacateScope } from './own-scope.js';
import { remedyFor } from './remedies.js';
import { TemporaryCgroup, removeGroup } from './temporary-cgroup.js';
import { Watchdog } from '../../../cluster/watchdog.js';

/** The process of a cluster or a node. A load also applies to the processes that it starts. */
export interface HeldProcess {
  readonly pid: number;
  /** Tracks the cgroups that must be cleaned up if the command dies. */
  readonly watchdog: Pick<Watchdog, 'holdCgroup' | 'releaseCgroup'>;
}

/** Access to the machine's cgroups. Tests substitute a fake. */
export interface Place {
  readonly own: Cgroup | null;
  readonly folders: CgroupFolders;
}

/** The controller that a load uses, and the level at which it applies. */
interface Need {
  readonly controller: Controller;
  /** Whether the limit applies to the parent of the process's cgroup, like a pod's limit to its container. */
  readonly isAbove: boolean;
}

/** Disposal throws `leftBehind` if the cgroup cannot be removed. */
export interface HeldGroup extends AsyncDisposable {
  /** The cgroup to limit or freeze. Read it at each use, because a later load may move the process. */
  readonly group: TemporaryCgroup;
  /** Moves a process that was admitted to the group back into the command's own cgroup. */
  release(pid: number): void;
}

/**
 * The temporary cgroup that each process is in, by hierarchy and pid. In v2 a process is in only one cgroup, so
 * a quota and a freezer must share it.
 */
const occupied = new Map<string, TemporaryCgroup>();
let groupsMade = 0;

/**
 * Tries `what` on a temporary cgroup. Resolves with the reason and the remedy if that fails, or null if it
 * works.
 */
export async function refusalOf(
  controller: Controller,
  what: (group: TemporaryCgroup) => void,
  { own, folders }: Place = { own: ownCgroup(controller), folders: systemFolders },
): Promise<string | null> {
  if (own === null) {
    return process.platform === 'linux'
      ? `no cgroup with the ${controller} controller is mounted`
      : 'cgroups are only available on Linux';
  }
  // The trial changes the hierarchy as a run does, so it needs the same protection against a crash.
  await using watchdog = await Watchdog.start();
  try {
    await using made = await makeGroups({ controller, isAbove: false }, 'trial', watchdog, own, folders);
    what(made.inner);
    return null;
  } catch (error) {
    const remedy = remedyFor(error, controller, own, folders);
    // Each trial has another name. Without it, all runs give the same reason.
    const message = messageOf(error).replace(/electorate-\d+-\d+-trial/u, 'electorate-…');
    return `cannot use a temporary cgroup: ${message}${remedy === null ? '' : `. ${remedy}`}`;
  }
}

/** @throws {ElectorateError} `startFailed`, with nothing left behind. */
export async function holdInCgroup(
  { pid, watchdog }: HeldProcess,
  need: Need,
  { own, folders }: Place = { own: ownCgroup(need.controller), folders: systemFolders },
): Promise<HeldGroup> {
  const what = "The process can't be put into a cgroup";
  if (own === null) throw failure('startFailed', what, `the ${need.controller} controller is not available`);
  const key = `${own.mount}:${pid}`;
  // In v2, the command itself may have moved since `own` was read.
  const release = (member: number): void =>
    folders.write(join((ownCgroup(need.controller) ?? own).folder, 'cgroup.procs'), String(member));
  const shared = occupied.get(key);
  if (need.controller === 'freezer' && shared !== undefined) {
    return { group: shared, release, [Symbol.asyncDispose]: async () => {} };
  }
  try {
    const made = await makeGroups(need, pid, watchdog, own, folders);
    try {
      made.inner.admit(pid);
    } catch (error) {
      await made[Symbol.asyncDispose]();
      throw error;
    }
    occupied.set(key, made.inner);
    return {
      get group() {
        return need.isAbove ? made.outer : (occupied.get(key) ?? made.inner);
      },
      release,
      [Symbol.asyncDispose]: async () => {
        if (occupied.get(key) === made.inner) occupied.delete(key);
        await made[Symbol.asyncDispose]();
      },
    };
  } catch (error) {
    throw failure('startFailed', what, error);
  }
}

export function failure(code: 'startFailed' | 'leftBehind', what: string, cause: unknown): ElectorateError {
  return new ElectorateError(code, `${what}: ${messageOf(cause)}`, { cause });
}

/**
 * Creates `inner` for the process, and `outer` around it where two levels are needed. Otherwise they are the
 * same cgroup.
 */
async function makeGroups(
  { controller, isAbove }: Need,
  of: number | 'trial',
  watchdog: HeldProcess['watchdog'],
  own: Cgroup,
  folders: CgroupFolders,
): Promise<AsyncDisposable & Readonly<Record<'outer' | 'inner', TemporaryCgroup>>> {
  const enablesCpu = own.version === 2 && controller === 'cpu';
  const leaf = enablesCpu ? leafOfOwnScope(own, folders) : null;
  const home = leaf ?? own.folder;
  const parent = own.version === 2 && leaf === null ? parentFor(controller, own, folders) : own.folder;
  // In v2, moving a process needs write access to the common ancestor of its old and new cgroup.
  if (own.version === 2) folders.checkWritable(join(parent, 'cgroup.procs'));
  removeAbandoned(parent, folders);
  groupsMade += 1;
  const folder = join(parent, `electorate-${process.pid}-${groupsMade}-${of}`);
  const held: string[] = [];
  const make = (path: string): TemporaryCgroup => {
    watchdog.holdCgroup({ folder: path, home });
    held.unshift(path);
    return new TemporaryCgroup(own, path, folders);
  };
  const remove = async (): Promise<void> => {
    try {
      for (const path of held) {
        await removeGroup(path, { folder: home }, folders);
        watchdog.releaseCgroup(path);
      }
    } catch (error) {
      // The cgroup stays registered with the watchdog, which will try again.
      throw failure('leftBehind', `The cgroup ${folder} can't be removed`, error);
    }
  };
  try {
    const outer = make(folder);
    if (leaf !== null) vacateScope(leaf, folders);
    if (enablesCpu) enableCpu(folder, folders);
    const inner = enablesCpu || isAbove ? make(join(folder, 'container')) : outer;
    return { outer, inner, [Symbol.asyncDispose]: remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

/** Removes the empty cgroups of commands that were killed together with their watchdogs. */
function removeAbandoned(parent: string, folders: CgroupFolders): void {
  for (const name of folders.children(parent)) {
    const owner = Number(/^electorate-(\d+)-\d+-(?:\d+|trial)$/u.exec(name)?.[1]);
    if (Number.isNaN(owner) || owner === process.pid || existsSync(`/proc/${owner}`)) continue;
    const folder = join(parent, name);
    try {
      for (const child of folders.children(folder)) folders.remove(join(folder, child));
      folders.remove(folder);
    } catch {
      // The cgroup still has processes, or belongs to another user.
    }
  }
}
