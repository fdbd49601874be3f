/**
 * Authenticates local clusters to a host that has no certificate. The host writes a random secret to a file
 * that only its user can read, and clients must present that secret.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findProcessFolders } from '../../runtime/data-dir/process-folder.js';

/** The HTTP header that carries the secret. */
export const secretHeader = 'electorate-secret';

export class HostSecret {
  readonly #secret = randomBytes(32).toString('hex');

  /**
   * Writes the secret to a file, where {@link findSecret} finds it while this process runs.
   *
   * @param folder A process folder of the kind `host`.
   */
  async writeTo(folder: string, port: number): Promise<void> {
    await writeFile(join(folder, String(port)), this.#secret, { mode: 0o600 });
  }

  matches(header: unknown): boolean {
    const given = Buffer.from(String(header));
    const own = Buffer.from(this.#secret);
    return given.length === own.length && timingSafeEqual(given, own);
  }
}

/** Returns the secret of the local host on this port, or null if this user runs no host there. */
export async function findSecret(port: number): Promise<string | null> {
  const folders = await findProcessFolders('host');
  const secrets = await Promise.all(
    folders.map((folder) => readFile(join(folder, String(port)), 'utf8').catch(() => null)),
  );
  return secrets.find((secret) => secret !== null) ?? null;
}
