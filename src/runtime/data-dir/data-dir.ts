/**
 * Manages a cluster's data folder, which has one subfolder per node and an identity file that names the
 * cluster. A folder that belongs to another cluster is never used or overwritten.
 */
import { accessSync, chmodSync, constants, rmSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { ElectorateError, isError, messageOf } from '../../base/errors.js';
import { describeFileError, isAbsent } from '../../base/files/file-errors.js';
import { makeFolder } from '../../base/files/files.js';
import { noOlderCopy } from '../storage/store.js';
import { storeMarks } from '../storage/store-folder.js';
import { ignoreNewFolder } from './git-ignore.js';
import {
  changeIdentity,
  changeIdentityInPool,
  changeIdentityOnThread,
  claim,
  findIdentity,
  formats,
  identityFileName,
  readIdentity,
  type Identity,
  type Members,
  type ReplicaRecord,
  type Starts,
} from './identity.js';
import { isTemporaryInUse, makeProcessFolder, makeTemporaryFolder } from './process-folder.js';

export interface DataDir {
  readonly path: string;
  readonly identity: Identity;
  /** Whether the folder is removed when the cluster stops. */
  readonly temporary: boolean;
}

/** The temporary folders of running clusters. Any that remain are removed when the process exits. */
const removedAtExit = new Set<string>();

export function storePathOf(dataDir: string, id: string): string {
  return join(dataDir, id);
}

/**
 * Whether the path holds a store, or what is left of one. A store in format 1 always has a `CURRENT` file. A path that
 * cannot be examined counts as a store, so that opening it reports the reason.
 */
export function hasStore(path: string): boolean {
  return storeMarks.some((name) => !isAbsent(join(path, name)));
}

/**
 * Creates a data folder in a temporary folder. Unless `keep` is set, {@link removeTemporary} or
 * the exit of the process removes it.
 *
 * @throws {ElectorateError} `dataDirUnusable`
 */
export async function makeTemporaryDataDir(
  members: Members,
  keep: boolean,
  parent?: string,
): Promise<DataDir> {
  const path = keep
    ? await makeTemporaryFolder('electorate-', parent)
    : await makeProcessFolder('data', parent);
  if (keep) usable(path, () => ignoreNewFolder(path));
  else removeAtExit(path);
  return { path, identity: usable(path, () => claim(path, members)), temporary: !keep };
}

/**
 * Opens the data folder of an earlier run, or initializes an empty or new folder. Git ignores a folder that this creates.
 *
 * @throws {ElectorateError} `dataDirUnusable`, `storeForeign`, `storeLocked` or `storeLost`. Nothing is overwritten.
 */
export async function openDataDir(dataDir: string, members: Members): Promise<DataDir> {
  const path = resolve(dataDir);
  refuseTemporaryInUse(path);
  const identity = usable(path, () => {
    if (makeFolder(path, 0o700)) ignoreNewFolder(path);
    accessSync(path, constants.R_OK | constants.W_OK | constants.X_OK);
    return findIdentity(path, [...members.voters, ...members.learners]) ?? claim(path, members);
  });
  const { voters, learners, nodes } = identity;
  if (describeMembers(identity) !== describeMembers(members)) {
    const message =
      identity.replica === null
        ? `Expected \`dataDir\` to belong to a cluster with ${describeMembers(members)}, but ${path} belongs to one with ${describeMembers(identity)}`
        : `Expected \`dataDir\` to be a folder of its own, but ${path} belongs to replica ${voters.join(', ')}`;
    throw new ElectorateError('storeForeign', message, { details: { path, voters, learners } });
  }
  const lost = identity.founded ? nodes.filter((id) => !hasStore(storePathOf(path, id))) : [];
  if (lost.length > 0) {
    throw new ElectorateError(
      'storeLost',
      `The store of ${lost.join(', ')} is missing from ${path}. ${noOlderCopy}`,
      { details: { path, nodes: lost } },
    );
  }
  restrictPermissions(path);
  return { path, identity, temporary: false };
}

/** @throws {ElectorateError} `storeLocked` if the path is the temporary folder of a running cluster. */
export function refuseTemporaryInUse(path: string): void {
  if (!isTemporaryInUse(path)) return;
  throw new ElectorateError(
    'storeLocked',
    `Cannot open ${path}: it is the temporary folder of a running cluster. To use a cluster's data after it has stopped, start it with \`dataDir\` or \`keep\``,
    { details: { path } },
  );
}

/**
 * Whether every node has opened its store at least once, so that a missing store is a loss.
 *
 * @throws {ElectorateError} `storeForeign` or `dataDirUnusable`
 */
export function isFounded(path: string): boolean {
  return usable(path, () => readIdentity(path)).founded;
}

/**
 * Records that every node has opened its store. The supervisor calls this before any node participates.
 *
 * @throws {ElectorateError} `dataDirUnusable`
 */
export function markFounded(path: string, starts: Starts = {}): void {
  usable(path, () => changeIdentity(path, (known) => ({ founded: true, ...withStarts(known, starts) })));
}

/**
 * Records the current set of nodes for the next run, without blocking the thread. Calls must not overlap.
 *
 * @throws {ElectorateError} `dataDirUnusable`
 */
export async function recordNodes(
  path: string,
  nodes: readonly string[],
  starts: Starts = {},
): Promise<void> {
  const removedOf = (known: Identity): string[] =>
    [...known.nodes, ...known.removed].filter((id) => !nodes.includes(id));
  await recordAsync(path, (known) => ({ nodes, removed: removedOf(known), ...withStarts(known, starts) }));
}

/**
 * Records new start marks of nodes that are already listed. Calls must not overlap with each other or with
 * {@link recordNodes}.
 *
 * @throws {ElectorateError} `dataDirUnusable`
 */
export async function recordStarts(path: string, starts: Starts): Promise<void> {
  await recordAsync(path, (known) => withStarts(known, starts));
}

async function recordAsync(path: string, changeOf: (known: Identity) => Partial<Identity>): Promise<void> {
  try {
    await changeIdentityOnThread(path, changeOf);
  } catch (error) {
    throw unusable(path, error);
  }
}

function withStarts(known: Identity, starts: Starts): Pick<Identity, 'starts'> {
  return Object.keys(starts).length === 0 ? {} : { starts: { ...known.starts, ...starts } };
}

/**
 * Synchronously updates the replica record in the identity file.
 *
 * @param store The id of the replica's store. A folder with another identity is left unchanged.
 * @throws {ElectorateError} `storeForeign` or `dataDirUnusable`
 */
export function recordReplica(path: string, store: string, change: Partial<ReplicaRecord>): ReplicaRecord {
  const read = (): Identity => readOwnIdentity(path, store);
  return usable(path, () => changeIdentity(path, (known) => changeRecord(known, change), read)).replica;
}

/** Like {@link recordReplica} for the node's incarnation, and also records that its store exists. */
export function recordLaunch(path: string, store: string, lives: number): void {
  const read = (): Identity => readOwnIdentity(path, store);
  usable(path, () =>
    changeIdentity(path, (known) => ({ ...changeRecord(known, { lives }), founded: true }), read),
  );
}

/** Like {@link recordReplica}, for whether the newest configuration in the replica's log has a claim. */
export function recordClaim(path: string, store: string, hasClaim: boolean): void {
  const format = hasClaim ? formats.withClaim : formats.plain;
  const known = readOwnIdentity(path, store);
  if (known.format !== format)
    usable(path, () =>
      changeIdentity(
        path,
        () => ({ format }),
        () => known,
      ),
    );
}

/**
 * Like {@link recordReplica}, but in the thread pool. Calls must not overlap. Resolves with false if a
 * synchronous update has cancelled this one, and rejects with the error of {@link readOwnIdentity} or of the file system.
 */
export async function recordReplicaInPool(
  path: string,
  store: string,
  change: Partial<ReplicaRecord>,
): Promise<boolean> {
  const read = (): Identity => readOwnIdentity(path, store);
  return await changeIdentityInPool(path, (known) => changeRecord(known, change), read);
}

function changeRecord({ replica }: Identity, change: Partial<ReplicaRecord>): { replica: ReplicaRecord } {
  return { replica: { lives: 0, founding: null, ...replica, ...change } };
}

/**
 * Reads a replica's identity, and refuses a folder that has lost it. The replica would create an empty log there, or
 * overwrite the record of another store.
 *
 * @throws {ElectorateError} `storeForeign` or `dataDirUnusable`
 */
export function readOwnIdentity(path: string, store: string): Identity {
  const identity = isAbsent(join(path, identityFileName)) ? null : usable(path, () => readIdentity(path));
  if (identity?.group === store) return identity;
  throw new ElectorateError(
    'storeForeign',
    `${path} was emptied or replaced after the replica had begun to start. Mount its volume first, and start the replica again`,
    { details: { path } },
  );
}

/** Removes the folder if it is temporary. Call it only after all threads have closed their files. */
export async function removeTemporary(dataDir: DataDir): Promise<void> {
  if (!dataDir.temporary) return;
  await rm(dataDir.path, { recursive: true, force: true, maxRetries: 5 });
  keepAtExit(dataDir.path);
}

/** Describes the members in sorted order, so that two descriptions can be compared. */
export function describeMembers({ voters, learners }: Members): string {
  const theirs = learners.length === 0 ? 'no learners' : `learners ${learners.toSorted().join(', ')}`;
  return `voters ${voters.toSorted().join(', ')}, ${theirs}`;
}

function usable<T>(path: string, use: () => T): T {
  try {
    return use();
  } catch (error) {
    throw unusable(path, error);
  }
}

/** Converts an error of the file system. An error of electorate stays as it is. */
export function unusable(path: string, error: unknown): ElectorateError {
  if (error instanceof ElectorateError) return error;
  const reason = isError(error) && 'code' in error ? String(error.code) : '';
  const isFlushDenied = reason === 'ERR_ACCESS_DENIED' && messageOf(error).includes('fsync');
  return new ElectorateError(
    'dataDirUnusable',
    isFlushDenied
      ? `Cannot flush ${path} to disk, because the permission model of Node.js disables fsync. Run Node.js without \`--permission\`, or give a cluster \`store: 'memory'\``
      : `Expected \`dataDir\` to be a readable and writable folder, got ${path}: ${describeFileError(error, path)}`,
    { details: { path, reason }, cause: error },
  );
}

function removeAtExit(path: string): void {
  if (removedAtExit.size === 0) process.on('exit', removeNow);
  removedAtExit.add(path);
}

function keepAtExit(path: string): void {
  removedAtExit.delete(path);
  if (removedAtExit.size === 0) process.off('exit', removeNow);
}

/**
 * Removes the temporary folders at process exit. Node threads may still be writing, so this can fail; the
 * next cluster start then cleans up.
 */
function removeNow(): void {
  for (const path of removedAtExit) {
    try {
      rmSync(path, { recursive: true, force: true, maxRetries: 5 });
    } catch {
      // The process is exiting, so the error cannot be reported.
    }
  }
}

/**
 * Removes the permissions of other users, because the folder holds application data. Group permissions are
 * kept if they differ from those of others, which suggests that they were set on purpose.
 */
function restrictPermissions(path: string): void {
  const { mode } = statSync(path);
  const ofGroup = (mode >> 3) & 0o7;
  const ofOthers = mode & 0o7;
  const closed = mode & (ofGroup === ofOthers ? 0o7700 : 0o7770);
  if (closed === (mode & 0o7777)) return;
  try {
    chmodSync(path, closed);
  } catch {
    // Only the owner may change the mode. For other users, the folder still works as it is.
  }
}
