/**
 * Detects that a node's folder was replaced with an older copy. Each start of a node increases a number in
 * its store, the start mark. The supervisor records the mark outside the store before it lets the node
 * participate. Marks never decrease, so an interrupted start leaves the store ahead of the record, and only
 * an older copy can be behind it.
 */
import type { NodeId } from '../../raft/brands.js';
import type { StartMarks } from '../../runtime/storage/store.js';
import { markFounded, recordNodes, recordStarts } from '../../runtime/data-dir/data-dir.js';
import type { Starts } from '../../runtime/data-dir/identity.js';
import type { SupervisorInit } from '../supervisor-api.js';

/**
 * The supervisor's record of start marks in the data folder. Its methods fail with the ElectorateError
 * `dataDirUnusable`.
 */
export class StartRecords {
  readonly #path: string;
  readonly #isTemporary: boolean;
  /** The highest start mark (a number that grows with each start) that each node's store is known to have. */
  readonly #known: Map<string, number>;
  /**
   * The latest write of the identity file. Writes are chained, because concurrent ones could undo each other.
   */
  #written: Promise<unknown> = Promise.resolve();

  constructor(path: string, { starts, isTemporary }: Pick<SupervisorInit, 'starts' | 'isTemporary'>) {
    this.#path = path;
    this.#isTemporary = isTemporary;
    this.#known = new Map(Object.entries(starts));
  }

  /**
   * Returns the recorded start mark of a node, and the higher one that its next start writes to its store.
   */
  issue(id: NodeId): StartMarks {
    const recorded = this.#known.get(id) ?? 0;
    // Using the wall clock puts the mark above that of an interrupted start, which was never recorded. A
    // wrong clock cannot cause a false refusal.
    const next = Math.max(recorded + 1, Date.now());
    return { recorded, next };
  }

  /**
   * Remembers the mark of an attempt that has opened its store. Other attempts never wrote their mark, so it
   * must not be recorded.
   */
  markOpened(id: NodeId, { next }: StartMarks): void {
    this.#known.set(id, next);
  }

  /** Records that all nodes have opened their stores at the start of the cluster. */
  recordFounded(ids: readonly NodeId[]): void {
    markFounded(this.#path, this.#marksOf(ids));
  }

  /**
   * Records which nodes the cluster has now.
   * @param added the nodes among them that have just opened their stores
   */
  async recordNodes(nodes: readonly NodeId[], added: readonly NodeId[]): Promise<void> {
    const starts = this.#marksOf(added);
    await this.#write(() => recordNodes(this.#path, nodes, starts));
  }

  /** Records that a restarted node has opened its store. */
  async recordRestart(id: NodeId): Promise<void> {
    const starts = this.#marksOf([id]);
    // No later run reads a temporary folder, so the restarts of a benchmark need not wait for this write.
    if (!this.#isTemporary) await this.#write(() => recordStarts(this.#path, starts));
  }

  #marksOf(ids: readonly NodeId[]): Starts {
    return Object.fromEntries([...this.#known].filter(([id]) => ids.some((other) => other === id)));
  }

  #write(write: () => Promise<void>): Promise<void> {
    const written = this.#written.then(write, write);
    this.#written = written;
    return written;
  }
}
