/**
 * Holds the locks of a temporary folder's stores until the supervisor's thread exits. Otherwise each node's thread
 * would load LevelDB and open it at every start. A lasting folder is locked by its nodes, because its stores may need
 * a migration, and may be replaced or repaired while a node is down.
 */
export class StoreLocks {
  /** The open databases, by the path of their store. */
  readonly #held = new Map<string, unknown>();

  /** @throws {ElectorateError} As `lockStore` does. */
  async hold(path: string): Promise<void> {
    if (this.#held.has(path)) return;
    const { lockStore } = await import('../../storage/store-lock.js');
    this.#held.set(path, await lockStore(path, false));
  }
}
