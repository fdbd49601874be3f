/**
 * Keeps a replica out of its group once its data folder has proved to be an old copy: a restored backup, or the
 * folder of a member that a recovery excluded. Such a store has forgotten votes and entries that it acknowledged.
 */
import { ElectorateError } from '../../base/errors.js';
import { isSoleVoter } from '../../raft/configuration.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import { recordReplica } from '../../runtime/data-dir/data-dir.js';
import type { NodeSupervisor } from '../../runtime/supervision/node-supervisor.js';
import { plainText } from '../../base/text/plain-text.js';
import { waits } from '../../base/text/waits.js';
import { findLaterMembers } from './later-members.js';
import { StartRefusals } from './start-refusals.js';
import type { NodeId } from '../../raft/brands.js';
import type { EventPort } from '../event-port.js';
import type { LocalNode } from '../local-node.js';
import type { MetadataWriter } from '../metadata-writer.js';
import type { ResolvedReplicaOptions } from '../options.js';

/** The parts of the replica's supervisor that this module uses. */
interface OldCopyDeps {
  readonly options: ResolvedReplicaOptions;
  readonly store: string;
  readonly node: NodeSupervisor<LocalNode>;
  readonly metadata: MetadataWriter;
  readonly events: EventPort;
  /** Aborts when the replica stops. */
  readonly signal: AbortSignal;
}

export class OldCopyGuard {
  readonly #deps: OldCopyDeps;
  #reason: string | null;

  /** @param recorded The verdict of an earlier process on this folder, or null. */
  constructor(recorded: string | null, deps: OldCopyDeps) {
    this.#reason = recorded;
    this.#deps = deps;
  }

  /** Why the folder is refused, with the remedy. Null unless it is an old copy. */
  get reason(): string | null {
    return this.#reason;
  }

  get isRefused(): boolean {
    return this.#reason !== null;
  }

  /**
   * Stops the node permanently. Otherwise each restart would raise the old copy's incarnation until it passed
   * the check, and peers that never saw the newer store would accept it.
   */
  async refuse(reason: string): Promise<void> {
    if (this.isRefused) return;
    const { node, metadata } = this.#deps;
    metadata.add({ oldCopy: reason });
    this.#announce(reason);
    await node.retire();
  }

  /**
   * Whether the node must pass {@link checkWithPeers} before it starts. A sole voter can elect itself, so a copy
   * of its store from before the group grew would become a second leader.
   */
  needsCheck({ id, configuration }: NodeStatus): boolean {
    const { options, store } = this.#deps;
    return Object.keys(options.members).length > 1 && isSoleVoter(configuration, id, store);
  }

  /**
   * Asks the peers whether the group has changed since the end of this node's log, and stops the node if it has.
   *
   * @param onWaiting Called with the reason for the wait, whenever that may have changed.
   * @param retrying Repeats a write for as long as its failure may pass.
   * @throws {ElectorateError} `storeLost` if the folder is an old copy.
   */
  async checkWithPeers(
    status: NodeStatus,
    onWaiting: (why: string) => void,
    retrying: (write: () => unknown) => Promise<unknown>,
  ): Promise<void> {
    const { options, store, node, events, signal } = this.#deps;
    const refusals = new StartRefusals(events);
    const refusing = new Map<NodeId, string>();
    onWaiting(waits.others());
    const other = await findLaterMembers(status, store, options, signal, (by, refusal) => {
      if (refusal === null) refusing.delete(by);
      else {
        refusing.set(by, waits.refusingMember(by, plainText(refusal.detail)));
        refusals.report(by, refusal);
      }
      const [why = waits.others()] = refusing.values();
      onWaiting(why);
    });
    if (other === null) return;
    const reason = waits.laterMembers(other, status.id);
    // Persist the verdict, because the peers may be unreachable at the next start.
    await retrying(() => recordReplica(options.dataDir, this.#deps.store, { oldCopy: reason }));
    await node.stop();
    this.#announce(reason);
    throw new ElectorateError('storeLost', reason);
  }

  #announce(reason: string): void {
    this.#reason = reason;
    const { id: node, incarnation } = this.#deps.node.status;
    this.#deps.events.emit({ type: 'failed', code: 'storeLost', reason }, { node, incarnation });
  }
}
