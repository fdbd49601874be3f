/**
 * Holds the locks of a temporary folder's stores, until their node is removed or the supervisor's thread exits.
 * Otherwise each node's thread would load LevelDB and open it at every start. A lasting folder is locked by its nodes,
 * because its stores may need a migration, and may be replaced or repaired while a node is down.
 */
import { storePathOf } from '../../supervision/data-dir/data-dir.js';

export class StoreLocks {
  readonly #dataDir: string;
  /** The open databases, by node. */
  readonly #held = new Map<string, { close(): Promise<void> }>();

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  /** @throws {ElectorateError} As `lockStore` does. */
  async hold(id: string): Promise<void> {
    if (this.#held.has(id)) return;
    const { lockStore } = await import('../../storage/store-lock.js');
    this.#held.set(id, await lockStore(storePathOf(this.#dataDir, id), false));
  }

  async release(id: string): Promise<void> {
    const lock = this.#held.get(id);
    this.#held.delete(id);
    await lock?.close();
  }
}
