/** What a supervisor can do with one incarnation of a node, wherever its actor runs. */
import type { NodeId, Term } from '../../raft/brands.js';
import type { Service } from '../../raft/inputs.js';
import type { Burden, WriteDelay } from '../actor/burden.js';
import type { NodeInput } from '../actor/node-ports.js';

/** The part of an incarnation that `NodeSupervisor` needs to start it, end it and restart it. */
export type SupervisedIncarnation = Omit<Incarnation, 'setService'> & {
  /** The id of the node's own process, if it has one on this machine. */
  readonly pid?: number | undefined;
};

/** The supervisor's handle to an actor. No method throws, and input for an actor that has exited is dropped. */
export abstract class Incarnation {
  abstract readonly id: NodeId;
  abstract readonly incarnation: number;
  /**
   * Resolves when the store is open, with the operating system's thread id (if available) and the stored
   * term. Rejects with an ElectorateError if the node cannot open its store or exits first.
   */
  abstract readonly opened: Promise<{ readonly threadId: number | null; readonly term: Term }>;
  /** Resolves when the node and its state machine have released their resources. */
  abstract readonly exited: Promise<void>;
  /** It stays readable after the node has exited. */
  abstract readonly counters: { readonly highestSentTerm: Term };

  /** Stops the node gracefully: it finishes its write and closes its store. */
  abstract stop(reason: string): Promise<void>;
  /** Ends the node without a further turn. Its state machine finishes the running call. */
  abstract terminate(reason: string): Promise<void>;
  protected abstract post(input: NodeInput): void;

  /** Tells the node to start participating. The supervisor calls this after all nodes have opened their stores. */
  begin(): void {
    this.post({ type: 'begin' });
  }

  setService(service: Service): void {
    this.post({ type: 'service', service });
  }

  tellRoster(roster: readonly NodeId[]): void {
    this.post({ type: 'roster', roster });
  }

  peerExited(node: NodeId, incarnation: number, term: Term, fromStore?: string): void {
    const notice = { type: 'peerExited', node, incarnation, term } as const;
    this.post(fromStore === undefined ? notice : { ...notice, fromStore });
  }

  /** Blocks the node's writes until `untilMs` on the shared clock. Null ends the stall. */
  stallDisk(untilMs: number | null): void {
    this.post({ type: 'stallDisk', untilMs });
  }

  /** Adds latency to the node's writes. Null removes it. */
  slowDisk(delay: WriteDelay | null): void {
    this.post({ type: 'slowDisk', delay });
  }

  /** Replaces the injected load of the same type. Null removes all load. */
  burden(burden: Burden | null): void {
    this.post({ type: 'burden', burden });
  }

  block(fromMs: number, untilMs: number): void {
    this.post({ type: 'block', fromMs, untilMs });
  }
}
