/**
 * The data folders of an experiment. Each cluster gets a new subfolder of the option `dataDir`, with a copy of the
 * data that was prepared in that folder.
 */
import { constants, lstatSync, mkdtempSync, rmdirSync } from 'node:fs';
import { chmod, copyFile, mkdir, open, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { AbsolutePaths } from '../../../base/options/paths.js';
import { ElectorateError, messageOf } from '../../../base/errors.js';
import { describeFileError, isAbsent } from '../../../base/files/file-errors.js';
import { isSystemFile } from '../../../base/files/system-files.js';
import { stateFormOf } from '../../../runtime/machine/state-machine-host.js';
import type { ResolvedClusterOptions } from '../../../base/options/cluster-options.js';
import { refuseOption } from '../../../base/options/option-table.js';
import { freshSubfolder, whyUnfit } from '../../../runtime/data-dir/benchmark-folders.js';
import { ignoreNewFolder } from '../../../runtime/data-dir/git-ignore.js';
import { findIdentity, identityFileName } from '../../../runtime/data-dir/identity.js';
import type { Cell } from '../../model/cell.js';

/** Returns the URL of the state machine of a case with `writes`. */
export function builtInMap(): string {
  return new URL('../../../machine/map.js', import.meta.url).href;
}

/** Returns the case with the paths to use. A result keeps those that were given. */
export function withPaths(cell: Cell, paths: AbsolutePaths | undefined): Cell {
  return { ...cell, cluster: { ...cell.cluster, ...paths } };
}

/**
 * Returns the folder for the next cluster of a case, with a copy of the prepared data if the case can use it.
 * @throws {ElectorateError} `dataDirUnusable`. Also throws the signal's reason. No partial copy is left.
 */
export async function nextDataDir(
  dataDir: string,
  cluster: ResolvedClusterOptions,
  signal?: AbortSignal,
): Promise<string> {
  const folder = freshSubfolder(dataDir);
  const { names } = await findPreparedData(dataDir, cluster);
  if (names.length === 0) return folder;
  try {
    await mkdir(folder, { mode: 0o700 });
    ignoreNewFolder(folder);
    for (const name of names) await copy(join(dataDir, name), join(folder, name), signal);
    return folder;
  } catch (error) {
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    signal?.throwIfAborted();
    const what = `Cannot copy the data in \`dataDir\` to ${folder}: ${describeFileError(error)}`;
    throw new ElectorateError('dataDirUnusable', what, { details: { path: folder }, cause: error });
  }
}

/** Finds out whether the clusters of a case start from data in `dataDir`. The warning says why they cannot. */
export async function inspectDataDir({
  cluster,
  writes,
  system,
}: Cell): Promise<{ readonly isPrepared: boolean; readonly warning: string | null }> {
  if (cluster.dataDir === null || system !== undefined) return { isPrepared: false, warning: null };
  const stateMachine = writes === null ? cluster.stateMachine : builtInMap();
  const { names, obstacle } = await findPreparedData(cluster.dataDir, { ...cluster, stateMachine });
  const instead = `The benchmark measures an empty cluster instead of the data in ${resolve(cluster.dataDir)}`;
  return { isPrepared: names.length > 0, warning: obstacle && `${instead}: ${obstacle}` };
}

/** Returns the names of the identity file and the stores, or the reason why they cannot be used. */
async function findPreparedData(
  dataDir: string,
  cluster: ResolvedClusterOptions,
): Promise<{ readonly names: readonly string[]; readonly obstacle: string | null }> {
  try {
    const identity = isAbsent(join(dataDir, identityFileName)) ? null : findIdentity(dataDir);
    if (identity === null) return { names: [], obstacle: null };
    const obstacle =
      whyUnfit(dataDir, identity, cluster) ?? (await whyUnrestorable(dataDir, identity.nodes, cluster));
    const known = new Set([identityFileName, ...identity.nodes, ...identity.removed]);
    return {
      names: obstacle === null ? (await readdir(dataDir)).filter((name) => known.has(name)) : [],
      obstacle,
    };
  } catch (error) {
    return { names: [], obstacle: describeFileError(error) };
  }
}

/** Returns why the cluster's state machine cannot load a snapshot of these nodes, as far as its form tells, or null. */
async function whyUnrestorable(
  dataDir: string,
  nodes: readonly string[],
  { stateMachine }: ResolvedClusterOptions,
): Promise<string | null> {
  for (const path of nodes.map((id) => join(dataDir, id, 'snapshot')).filter((each) => !isAbsent(each))) {
    const file = await open(path, 'r');
    const { buffer } = await file.read(new Uint8Array(1), 0, 1, 0).finally(() => file.close());
    const form = stateFormOf(buffer[0]);
    if ((form === 'none') !== (stateMachine === null))
      return `its snapshot was taken ${form === 'none' ? 'without a state machine' : 'with a state machine, and the case has none'}`;
    if (form === 'json' && stateMachine === builtInMap())
      return 'its snapshot is not one of the built-in map';
  }
  return null;
}

/** Copies a file or folder. It follows symbolic links, through which a cluster would change the original. */
async function copy(from: string, to: string, signal?: AbortSignal): Promise<void> {
  signal?.throwIfAborted();
  if ((await stat(from)).isDirectory()) {
    await mkdir(to, { mode: 0o700 });
    // Closing a store's `LOCK` would release a lock that this process has taken meanwhile.
    for (const name of await readdir(from))
      if (name !== 'LOCK' && !isSystemFile(name)) await copy(join(from, name), join(to, name), signal);
    return;
  }
  await copyFile(from, to, constants.COPYFILE_FICLONE);
  await chmod(to, 0o600);
  // The system would otherwise write the copy to the disk during the measurement.
  const file = await open(to, 'r+');
  await file.sync().finally(() => file.close());
}

/**
 * Checks that subfolders can be created in `dataDir`, which need not exist yet. Leaves nothing behind.
 * @throws {ElectorateError} `invalidOption`
 */
export function checkDataDir(dataDir: string): void {
  try {
    let folder = resolve(dataDir);
    while (folder !== dirname(folder) && lstatSync(folder, { throwIfNoEntry: false }) === undefined)
      folder = dirname(folder);
    // Permissions do not tell: root passes their check even where the file system allows no new folder.
    rmdirSync(mkdtempSync(join(folder, '.electorate-')));
  } catch (error) {
    const [reason] = messageOf(error).split(',');
    refuseOption('dataDir', dataDir, `to be a folder in which subfolders can be created (${reason})`);
  }
}
