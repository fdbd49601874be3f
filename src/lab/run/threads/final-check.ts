/**
 * The check of every node before a measured cluster stops. A quorum hides a stuck follower from the clients, and most
 * runs end before that follower would report `machineStuck`.
 */
import { ElectorateError } from '../../../base/errors.js';
import { runningTimeout } from '../../../base/time/ticker.js';
import { clientOf, type Cluster } from '../../../cluster/cluster.js';
import type { NodeId } from '../../../raft/brands.js';
import type { NodeStatus } from '../../../runtime/actor/node-status.js';
import { loadFaults, type NodeFault } from '../../../runtime/client/active-faults.js';
import type { ClusterEvent } from '../../../runtime/supervision/events.js';
import { statusOf } from '../../faults/settle.js';
import { stuckType, type Trouble } from '../../result/format/trouble.js';

/** A shorter wait could not tell a stuck node from one that the system has not scheduled. */
const minWaitMs = 1_000;
/** The pause between two polls of a node doubles from 1 ms up to this length. */
const maxPauseMs = 32;

/** What the polls of one node have shown. */
interface Polled {
  readonly id: NodeId;
  /** The node's last reply, or null. */
  readonly status: NodeStatus | null;
  readonly isStuck: boolean;
}

/** Finds the running nodes that do not reply, or whose state machine is behind and starts no call. */
export class FinalCheck {
  /** The incarnation of each node that has started last, and the one that has halted last. */
  readonly #started = new Map<NodeId, number | null>();
  readonly #halted = new Map<NodeId, number>();
  /** The end of a load cannot cut short a block of the event loop that has begun, so the wait allows for one. */
  readonly #longestHogMs = new Map<NodeId | null, number>();

  /** Takes every event of the cluster, from before its start. */
  see(event: ClusterEvent): void {
    if ((event.type === 'nodeStarted' || event.type === 'restarted') && event.node !== null)
      this.#started.set(event.node, event.incarnation);
    else if (event.type === 'machineHalted') this.#halted.set(event.node, event.incarnation);
    else if (event.type === 'burdened' && event.burden?.type === 'hog')
      this.#longestHogMs.set(
        event.node,
        Math.max(this.#longestHogMs.get(event.node) ?? 0, event.burden.forMs),
      );
  }

  /**
   * Returns the trouble of each node that stays stuck for `stateMachineTimeoutMs` of running time. Sound nodes cost
   * one status request. The caller must have ended its own faults and loads, but those of a script may remain.
   * @param interrupted Ends the check at once, without any trouble.
   * @param ownBlockMs The longest block of the caller's own loads, which no event announces.
   */
  async run(cluster: Cluster, interrupted: AbortSignal, ownBlockMs: number = 0): Promise<Trouble[]> {
    const blocksMs = cluster.nodeIds
      .filter((id) => !hasFault(cluster, id, 'hog'))
      .map((id) => this.#longestHogMs.get(id) ?? 0);
    const waitMs =
      Math.max(minWaitMs, cluster.options.stateMachineTimeoutMs) + Math.max(ownBlockMs, ...blocksMs);
    const expired = new AbortController();
    const cancel = runningTimeout(waitMs, () => expired.abort(), clientOf(cluster).engine.platform);
    const polls = cluster.nodeIds.map((id) =>
      this.#poll(cluster, id, AbortSignal.any([interrupted, expired.signal])),
    );
    const nodes = await Promise.all(polls).finally(cancel);
    if (interrupted.aborted) return [];
    const statuses = nodes.flatMap(({ status }) => status ?? []);
    const time = `${waitMs / 1000} s at the end of a run`;
    return nodes
      .filter(({ id, status, isStuck }) => isStuck && !isExplainedByFault(cluster, id, status))
      .map(({ id, status }) => ({
        type: stuckType,
        class: 'failure',
        node: id,
        count: 1,
        message:
          status === null
            ? `Node ${id} did not reply for ${time}${describeReplication(id, statuses)}`
            : `The state machine of ${id} started no call for ${time}, and was ${describeLag('applied', status.appliedIndex, status.commitIndex)}`,
      }));
  }

  /** Resolves once a node has shown that it works, it no longer runs, or the signal aborts. */
  async awaitProgress(cluster: Cluster, id: NodeId, signal: AbortSignal): Promise<void> {
    await this.#poll(cluster, id, signal);
  }

  /** Polls a node until it has shown that it works, it no longer runs, or the signal aborts. */
  async #poll(cluster: Cluster, id: NodeId, signal: AbortSignal): Promise<Polled> {
    let last: NodeStatus | null = null;
    try {
      for (let pauseMs = 1; this.#shouldWork(cluster, id); pauseMs = Math.min(2 * pauseMs, maxPauseMs)) {
        const [status = null] = await statusOf(cluster, [id], signal);
        // A node whose store has failed applies nothing, and has reported why.
        if (status === null || !status.participating || isWorking(status, last ?? status))
          return { id, status, isStuck: false };
        last = status;
        await cluster.sleep(pauseMs, { signal });
      }
    } catch (error) {
      if (signal.aborted) return { id, status: last, isStuck: true };
      // The node or the whole cluster has ended meanwhile. Unless a script did that, an event has reported it.
      if (!(error instanceof ElectorateError)) throw error;
    }
    return { id, status: last, isStuck: false };
  }

  /** Whether the node's latest incarnation has started, and is neither halted nor hung. After an exit it refuses requests. */
  #shouldWork(cluster: Cluster, id: NodeId): boolean {
    const { incarnation } = clientOf(cluster).nodes.remote(id);
    return (
      this.#started.get(id) === incarnation &&
      this.#halted.get(id) !== incarnation &&
      !hasFault(cluster, id, 'hung')
    );
  }
}

function hasFault(cluster: Cluster, id: NodeId, fault: NodeFault): boolean {
  return clientOf(cluster).conditions.faults.eventOf(id, fault) !== null;
}

/**
 * An injected hang or load can block a node's thread, but does not explain a call that the node itself reports as stuck.
 * Under a fault of its disk or its links, a node still replies, and applies what it reports as committed.
 */
function isExplainedByFault(cluster: Cluster, id: NodeId, status: NodeStatus | null): boolean {
  return (
    status?.waitsFor === undefined &&
    (['hung', ...loadFaults] as const).some((fault) => hasFault(cluster, id, fault))
  );
}

/** The applied index alone is not enough, because it moves only after a whole batch, which can take minutes. */
function isWorking(status: NodeStatus, earlier: NodeStatus): boolean {
  return (
    status.appliedIndex >= status.commitIndex ||
    status.appliedIndex > earlier.appliedIndex ||
    status.machineProgress !== earlier.machineProgress
  );
}

/** Says how far a silent node is behind, if a leader knows that. */
function describeReplication(id: NodeId, statuses: readonly NodeStatus[]): string {
  const [leader] = statuses.filter(({ role }) => role === 'leader').toSorted((a, b) => b.term - a.term);
  const peer = leader?.peers.find((each) => each.id === id);
  if (leader === undefined || peer === undefined) return '';
  // A new leader starts each peer at 0, whatever its log holds.
  if (peer.matchIndex === 0) return `, and had acknowledged no entry to the leader ${leader.id}`;
  return `, and was ${describeLag('acknowledged', peer.matchIndex, leader.commitIndex)}`;
}

function describeLag(verb: string, index: number, commitIndex: number): string {
  const behind = Math.max(0, commitIndex - index);
  return `${behind.toLocaleString('en')} ${behind === 1 ? 'entry' : 'entries'} behind (${verb} ${index.toLocaleString('en')}, committed ${commitIndex.toLocaleString('en')})`;
}
