/** The members of a cluster, and the membership changes that start and stop their nodes. */
import { inspect } from 'node:util';
import { ElectorateError } from '../base/errors.js';
import { resolveMembers } from '../options/members.js';
import { refuseOption } from '../options/option-table.js';
import { asNodeId, type NodeId } from '../raft/brands.js';
import type { Members } from '../raft/configuration.js';
import type { CallOptions } from '../supervision/client/call-options.js';
import type { Nodes } from '../supervision/client/nodes.js';
import type { SupervisorCall } from '../supervision/client/supervisor-thread.js';
import type { Supervisor } from './supervisor/supervisor.js';

type Call = <T>(invoke: SupervisorCall<T, Supervisor>) => Promise<T>;

export class Membership {
  readonly #nodes: Nodes;
  readonly #call: Call;
  #nodeIds: readonly NodeId[];
  #isChanging = false;

  constructor(nodeIds: readonly NodeId[], nodes: Nodes, call: Call) {
    this.#nodeIds = nodeIds;
    this.#nodes = nodes;
    this.#call = call;
  }

  get nodeIds(): readonly NodeId[] {
    return this.#nodeIds;
  }

  /** Returns the id of a member, and throws `unknownNode` for anything else. */
  known(id: string): NodeId {
    const known = asNodeId(id);
    if (this.nodeIds.includes(known)) return known;
    const node = String(id);
    const shown = typeof id === 'string' ? `'${id}'` : `${inspect(id)} (expected its id, a string)`;
    const why = `Unknown node ${shown}. The cluster's nodes are ${this.nodeIds.join(', ')}`;
    throw new ElectorateError('unknownNode', why, { details: { node } });
  }

  async change(
    { voters, learners = [] }: { readonly voters: readonly string[]; readonly learners?: readonly string[] },
    options: CallOptions,
  ): Promise<void> {
    const target = resolveMembers({ voters, learners });
    await this.#runChange(() => target, options);
  }

  async add(id: string, options: CallOptions & { readonly learner?: boolean | undefined }): Promise<void> {
    const [added] = resolveMembers({ voters: [id], learners: [] }).voters;
    await this.#runChange((known) => {
      const { voters, learners } = without(known, added);
      return { voters: [...voters, asNodeId(id)], learners };
    }, options);
  }

  async remove(id: string, options: CallOptions): Promise<void> {
    const removed = this.known(id);
    await this.#runChange((known) => without(known, removed), options);
  }

  async replace(id: string, by: string, options: CallOptions): Promise<void> {
    const replaced = this.known(id);
    const [successor = replaced] = resolveMembers({ voters: [by], learners: [] }).voters;
    if (this.nodeIds.includes(successor)) refuseOption('by', by, 'to be a node that is not yet a member');
    const replace = (other: NodeId): NodeId => (other === replaced ? successor : other);
    await this.#runChange(
      ({ voters, learners }) => ({ voters: voters.map(replace), learners: learners.map(replace) }),
      options,
    );
  }

  /** Runs one membership change at a time, because a change owns the nodes that it starts and stops. */
  async #runChange(targetOf: (known: Members) => Members, options: CallOptions): Promise<void> {
    this.#nodes.checkRunning();
    if (this.#isChanging)
      throw new ElectorateError('changeInProgress', 'Another membership change is in progress');
    this.#isChanging = true;
    try {
      const { configuration } = await this.#nodes.ask(
        async (leader) => await leader.status(options),
        options,
      );
      const target = resolveMembers(targetOf(configuration));
      const nodes = [...target.voters, ...target.learners];
      const added = nodes.filter((id) => !this.#nodeIds.includes(id));
      await this.#addNodes(added);
      try {
        await this.#nodes.ask(
          async (leader) => await leader.changeMembers(target, configuration, options),
          options,
        );
      } catch (error) {
        if (isRefusedChange(error)) await this.#removeNodes(added);
        throw error;
      }
      await this.#removeNodes(this.#nodeIds.filter((id) => !nodes.includes(id)));
      this.#nodeIds = Object.freeze(nodes);
    } finally {
      this.#isChanging = false;
    }
  }

  async #addNodes(ids: readonly NodeId[]): Promise<void> {
    if (ids.length === 0) return;
    // Node ids are folder names, and some file systems are case-insensitive.
    const taken = new Set(this.#nodeIds.map((id) => id.toLowerCase()));
    const twice = ids.find((id) => taken.has(id.toLowerCase()));
    if (twice !== undefined)
      refuseOption('voters', twice, 'to differ from every other node id in more than letter case');
    await this.#call((supervisor) => supervisor.addNodes(ids));
    this.#nodeIds = Object.freeze([...this.#nodeIds, ...ids]);
  }

  async #removeNodes(ids: readonly NodeId[]): Promise<void> {
    if (ids.length === 0) return;
    await this.#call((supervisor) => supervisor.removeNodes(ids));
    this.#nodeIds = Object.freeze(this.#nodeIds.filter((id) => !ids.includes(id)));
  }
}

function without({ voters, learners }: Members, id: NodeId | undefined): Members {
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
