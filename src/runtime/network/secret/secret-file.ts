/**
 * The secret that all processes of one user share. It is read for each handshake, so running processes agree again
 * after the file was deleted. The calls are synchronous, because a service can occupy Node's thread pool.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, lstatSync, readFileSync, statSync, type Stats } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ElectorateError, messageOf } from '../../../base/errors.js';
import { makeFolder, putFile, tmpdirVariable } from '../../../base/files/files.js';

export interface UserSecret {
  /** The file that holds the secret. */
  readonly path: string;
  readonly key: string;
}

/** Windows has neither user ids nor modes, but gives each user a private home folder and temporary folder. */
const uid = process.getuid?.();

/**
 * Reads the secret, and creates it if it is missing. It is in the home folder if that can keep it private, and
 * otherwise in the temporary folder.
 *
 * @throws {ElectorateError} `startFailed` if neither can.
 */
export function readUserSecret(): UserSecret {
  const problems: string[] = [];
  for (const findFolder of [folderInHome, temporaryFolder]) {
    try {
      return readSecretIn(findFolder());
    } catch (error) {
      problems.push(messageOf(error));
    }
  }
  throw new ElectorateError(
    'startFailed',
    `Without \`tls\`, processes need a private file for their user's secret (${problems.join('; ')}): ` +
      `set HOME or ${tmpdirVariable} to a folder of this user, or use \`tls\``,
  );
}

function folderInHome(): string {
  const home = homedir();
  // `sudo` can keep the caller's HOME, where a folder of root would be in that user's way.
  checkOwn(home, statSync(home), 0);
  return resolve(home, '.electorate');
}

function temporaryFolder(): string {
  return resolve(tmpdir(), `electorate-user-${uid ?? 0}`);
}

function readSecretIn(folder: string): UserSecret {
  if (!existsSync(folder)) makeFolder(folder, 0o700);
  // Any user can create this name in a temporary folder, also as a link to a folder of ours.
  checkOwn(folder, lstatSync(folder), 0o022);
  const path = join(folder, 'secret');
  if (!existsSync(path)) putFile(path, [randomBytes(32).toString('hex')], { mode: 0o600, isNew: true });
  checkOwn(path, statSync(path), 0o077);
  const key = readFileSync(path, 'latin1').trim();
  if (!/^[\da-f]{64}$/u.test(key)) throw new Error(`${path} is damaged, so delete it`);
  return { path, key };
}

/** @param forbidden The permission bits that must not be set. */
function checkOwn(path: string, stats: Stats, forbidden: number): void {
  if (uid === undefined) return;
  if (stats.uid !== uid) throw new Error(`${path} belongs to another user`);
  if (stats.isSymbolicLink()) throw new Error(`${path} is a symbolic link`);
  if ((stats.mode & forbidden) !== 0) throw new Error(`${path} is open to other users`);
}
