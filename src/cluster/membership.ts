/**
 * The members of a cluster, and the membership changes that start and stop their nodes. A leader cannot cancel a
 * change, so an interrupted call leaves its outcome open. The running nodes are then reconciled with the
 * configuration that is committed in the end.
 */
import { inspect } from 'node:util';
import { ElectorateError, messageOf } from '../base/errors.js';
import { warn } from '../base/warn.js';
import { resolveMembers } from '../base/options/members.js';
import { refuseOption } from '../base/options/option-table.js';
import { asNodeId, type NodeId } from '../raft/brands.js';
import type { Members } from '../raft/configuration.js';
import type { CallOptions } from '../runtime/client/call-options.js';
import { followLeader } from '../runtime/client/follow-leader.js';
import type { Nodes } from '../runtime/client/nodes.js';
import type { RemoteNode } from '../runtime/client/remote-node.js';
import type { SupervisorCall } from '../runtime/client/supervisor-thread.js';
import { briefText } from '../base/text/plain-text.js';
import type { Supervisor } from './supervisor/supervisor.js';

/** Calls the supervisor. `started` lists the nodes that the call starts. */
type Call = <T>(invoke: SupervisorCall<T, Supervisor>, started?: readonly NodeId[]) => Promise<T>;

/** Derives the target of a change from the committed configuration. */
type TargetOf = (known: Members) => Members;

export class Membership {
  readonly #nodes: Nodes;
  readonly #call: Call;
  #nodeIds: readonly NodeId[];
  #committed: Members;
  /** The call that has not settled yet, if any. */
  #active: CallOptions | null = null;
  /** The end of the queue of changes and reconciliations. Each owns the nodes while it runs. It never rejects. */
  #idle: Promise<unknown> = Promise.resolve();
  /** Cancels the latest reconciliation, because a change makes it unnecessary. */
  #reconciliation = new AbortController();
  /** The nodes that an interrupted call may have added or removed. A call that names one may be a repetition. */
  readonly #inDoubt = new Set<NodeId>();

  constructor(nodeIds: readonly NodeId[], nodes: Nodes, call: Call) {
    const { learners } = nodes.options;
    this.#nodeIds = nodeIds;
    this.#committed = { voters: nodeIds.filter((id) => !learners.includes(id)), learners };
    this.#nodes = nodes;
    this.#call = call;
  }

  get nodeIds(): readonly NodeId[] {
    return this.#nodeIds;
  }

  /** The latest members that a leader has confirmed as committed, or else those with which the nodes have started. */
  get committed(): Members {
    return this.#committed;
  }

  /** Returns the id of a member, and throws `unknownNode` for anything else. */
  known(id: string): NodeId {
    const known = asNodeId(id);
    if (this.nodeIds.includes(known)) return known;
    throw this.#unknownNode(id);
  }

  /**
   * Call this when the cluster reopens a data folder, because the earlier run may have stopped during any change.
   *
   * @param removed The nodes that earlier runs have removed.
   */
  recover(removed: readonly NodeId[]): void {
    for (const id of [...this.#nodeIds, ...removed]) this.#inDoubt.add(id);
    this.#idle = this.#reconcile(this.#reconciliation.signal);
  }

  async change(
    { voters, learners = [] }: { readonly voters: readonly string[]; readonly learners?: readonly string[] },
    options: CallOptions,
  ): Promise<void> {
    const target = resolveMembers({ voters, learners });
    await this.#change([], () => target, options);
  }

  async add(id: string, options: CallOptions & { readonly learner?: boolean | undefined }): Promise<void> {
    resolveMembers({ voters: [id], learners: [] });
    const added = asNodeId(id);
    const role = options.learner === true ? 'learners' : 'voters';
    const targetOf: TargetOf = (known) => {
      const others = without(known, added);
      return { ...others, [role]: [...others[role], added] };
    };
    await this.#change([added], targetOf, options);
  }

  async remove(id: string, options: CallOptions): Promise<void> {
    const removed = this.#removable(id);
    await this.#change([removed], (known) => without(known, removed), options);
  }

  async replace(id: string, by: string, options: CallOptions): Promise<void> {
    const replaced = this.#removable(id);
    const [successor = replaced] = resolveMembers({ voters: [by], learners: [] }).voters;
    const refuse = (): never => refuseOption('by', by, 'to be a node that is not yet a member');
    if (this.nodeIds.includes(successor) && !this.#inDoubt.has(successor)) refuse();
    const replace = (other: NodeId): NodeId => (other === replaced ? successor : other);
    const targetOf: TargetOf = (known) => {
      const hasJoined = idsOf(known).includes(successor);
      if (!idsOf(known).includes(replaced)) {
        if (hasJoined) return known;
        throw this.#unknownNode(id, idsOf(known));
      }
      // The successor of a voter catches up as a learner, and remains one if its leader is replaced meanwhile.
      if (hasJoined && !(known.voters.includes(replaced) && known.learners.includes(successor))) refuse();
      const { voters, learners } = without(known, successor);
      return { voters: voters.map(replace), learners: learners.map(replace) };
    };
    await this.#change([replaced, successor], targetOf, options);
  }

  #removable(id: string): NodeId {
    return this.#inDoubt.has(asNodeId(id)) ? asNodeId(id) : this.known(id);
  }

  #unknownNode(id: string, nodeIds = this.nodeIds): ElectorateError {
    const shown = typeof id === 'string' ? `'${id}'` : `${inspect(id)} (expected its id, a string)`;
    const why = `Unknown node ${briefText(shown, 200)}. The cluster's nodes are ${nodeIds.join(', ')}`;
    return new ElectorateError('unknownNode', why, {
      details: { node: typeof id === 'string' ? id : inspect(id) },
    });
  }

  /**
   * Queues a change behind the remains of interrupted ones. An abort ends the call at once, even while nodes are
   * starting or stopping.
   *
   * @param named The nodes that the caller has named.
   */
  async #change(named: readonly NodeId[], targetOf: TargetOf, { signal }: CallOptions): Promise<void> {
    this.#nodes.checkRunning();
    if (this.#active !== null && this.#active.signal?.aborted !== true)
      throw new ElectorateError('changeInProgress', 'Another membership change is in progress');
    const call = (this.#active = { signal });
    this.#reconciliation.abort();
    const reconciliation = (this.#reconciliation = new AbortController());
    const change = this.#idle.then(() => this.#run(targetOf, call));
    this.#idle = change.catch(() => this.#reconcile(reconciliation.signal));
    try {
      const changed = await this.#nodes.race(() => change, call);
      for (const id of [...named, ...changed]) this.#inDoubt.delete(id);
    } finally {
      if (this.#active === call) this.#active = null;
    }
  }

  /** Carries out a change, and returns the nodes that it has started or stopped. */
  async #run(targetOf: TargetOf, options: CallOptions): Promise<NodeId[]> {
    const known = await followLeader(this.#nodes, committedMembers, options);
    this.#committed = known;
    const target = resolveMembers(targetOf(known));
    const ids = idsOf(target);
    const added = ids.filter((id) => !this.#nodeIds.includes(id));
    const changed = [...added, ...this.#nodeIds.filter((id) => !ids.includes(id))];
    for (const id of changed) this.#inDoubt.add(id);
    await this.#addNodes(added, known.voters);
    try {
      await followLeader(
        this.#nodes,
        (leader, attempt) => leader.changeMembers(target, known, attempt),
        options,
      );
    } catch (error) {
      if (options.signal?.aborted === true || !isRefusedChange(error)) throw error;
      await this.#adopt(known);
      for (const id of changed) this.#inDoubt.delete(id);
      throw error;
    }
    await this.#adopt(target);
    return changed;
  }

  /** Adopts the committed configuration as soon as a leader knows it. No caller waits for this. */
  async #reconcile(signal: AbortSignal): Promise<void> {
    try {
      await this.#adopt(await followLeader(this.#nodes, committedMembers, { signal, isBackground: true }));
    } catch (error) {
      const hasEnded =
        error instanceof ElectorateError &&
        ['clusterStopped', 'clusterFailed', 'auditFailed'].includes(error.code);
      if (hasEnded || error === signal.reason) return;
      const why = `The cleanup after an interrupted membership change failed. Repeat the change. ${messageOf(error)}`;
      warn(why);
    }
  }

  async #addNodes(ids: readonly NodeId[], voters: readonly NodeId[]): Promise<void> {
    if (ids.length === 0) return;
    // Node ids are folder names, and some file systems are case-insensitive.
    const taken = new Set(this.#nodeIds.map((id) => id.toLowerCase()));
    const twice = ids.find((id) => taken.has(id.toLowerCase()));
    if (twice !== undefined)
      refuseOption('voters', twice, 'to differ from every other node id in more than letter case');
    await this.#call((supervisor) => supervisor.addNodes(ids, voters), ids);
    this.#nodeIds = Object.freeze([...this.#nodeIds, ...ids]);
  }

  /** Stops the nodes that a committed configuration does not list, and puts the others in its order. */
  async #adopt(members: Members): Promise<void> {
    const kept = idsOf(members).filter((id) => this.#nodeIds.includes(id));
    const removed = this.#nodeIds.filter((id) => !kept.includes(id));
    this.#committed = members;
    this.#nodes.setMembers({ ...members, oldVoters: null });
    try {
      if (removed.length > 0) await this.#call((supervisor) => supervisor.removeNodes(removed));
    } finally {
      // The nodes are gone even if the supervisor could not record that in the data folder.
      this.#nodeIds = Object.freeze(kept);
    }
  }
}

/** Returns the leader's members once no change is under way. */
async function committedMembers(leader: RemoteNode, options: CallOptions): Promise<Members> {
  const { voters, learners } = await leader.configuration(options);
  const members = { voters, learners };
  // This change appends nothing. The leader replies when its configuration is committed and no longer joint.
  await leader.changeMembers(members, members, options);
  return members;
}

function idsOf({ voters, learners }: Members): NodeId[] {
  return [...voters, ...learners];
}

function without({ voters, learners }: Members, id: NodeId): Members {
  return {
    voters: voters.filter((other) => other !== id),
    learners: learners.filter((other) => other !== id),
  };
}

/** Whether the leader rejected the change, so that the membership is certainly unchanged. */
function isRefusedChange(error: unknown): boolean {
  return (
    error instanceof ElectorateError &&
    ['changeInProgress', 'configurationChanged', 'catchUpFailed', 'newQuorumMissing'].includes(error.code)
  );
}
