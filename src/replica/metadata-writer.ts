/**
 * Writes a replica's metadata file in the background. Callers never wait for the disk, and changes made
 * during a write are batched into the next one.
 */
import { recordReplica, recordReplicaInPool } from '../runtime/data-dir/data-dir.js';
import type { ReplicaRecord } from '../runtime/data-dir/identity.js';
import { fullDiskRetryMs, termRecordDelayMs } from '../base/limits.js';

export class MetadataWriter {
  readonly #dataDir: string;
  readonly #store: string;
  /** All requested changes to the replica's record, merged, whether or not they have been written. */
  #wanted: Partial<ReplicaRecord> = {};
  #written = this.#wanted;
  #queue: Promise<void> = Promise.resolve();
  #retry: NodeJS.Timeout | undefined;
  #postponed: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(dataDir: string, store: string) {
    this.#dataDir = dataDir;
    this.#store = store;
  }

  add(change: Partial<ReplicaRecord>): void {
    if (this.#isClosed) return;
    this.#wanted = { ...this.#wanted, ...change };
    this.#queue = this.#queue.then(() => this.#write());
  }

  /**
   * Like {@link add}, but writes the change only after a short delay, or with an earlier write. It is for
   * changes that an election causes, whose flush would compete with the votes and the first commit.
   */
  addLater(change: Partial<ReplicaRecord>): void {
    if (this.#isClosed) return;
    this.#wanted = { ...this.#wanted, ...change };
    this.#postponed ??= setTimeout(() => {
      this.#postponed = undefined;
      this.add({});
    }, termRecordDelayMs).unref();
  }

  /**
   * Makes one last attempt to write the remaining changes. It is synchronous, because the peers learn of the
   * shutdown only afterwards, and the thread pool may be busy. Later changes are dropped, because another
   * process may own the folder by then.
   */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#postponed);
    clearTimeout(this.#retry);
    if (this.#wanted === this.#written) return;
    try {
      recordReplica(this.#dataDir, this.#store, this.#wanted);
    } catch {
      // The node reports a failing disk.
    }
  }

  async #write(): Promise<void> {
    const wanted = this.#wanted;
    if (this.#isClosed || wanted === this.#written) return;
    clearTimeout(this.#retry);
    try {
      if (await recordReplicaInPool(this.#dataDir, this.#store, wanted)) this.#written = wanted;
      else this.add({});
    } catch {
      // Retry without reporting. The node's store is in the same folder, so the node reports a failing disk.
      this.#retry = setTimeout(() => this.add({}), fullDiskRetryMs).unref();
    }
  }
}
