/** Describes the state of a replica, for `status()` and for the error of a call that was cut short. */
import { timeLimit } from '../base/pending-calls.js';
import type { NodeStatus } from '../runtime/actor/node-status.js';
import type { WorkStatus } from '../runtime/supervision/events.js';
import type { Leader } from '../runtime/supervision/leader-view.js';
import { describeStatus } from '../runtime/client/conditions.js';
import { peekMs } from '../runtime/client/nodes.js';
import type { SupervisedNode } from '../runtime/supervision/supervised.js';
import type { LinkStatus } from '../runtime/network/link-status.js';
import type { NodeId } from '../raft/brands.js';
import type { CertificateStatus } from './renewal.js';
import type { ReplicaClient } from './replica-client.js';
import { describeUnfitness } from '../base/text/unfitness.js';

/** The state of a replica, as returned by {@link Replica.status}. */
export interface ReplicaStatus {
  /** The id of this replica. */
  readonly id: NodeId;
  /** The leader as far as this replica knows, or null if it knows of none. */
  readonly leader: Leader | null;
  /** Whether this replica holds the leader lease, so that its service may act as leader. */
  readonly isLeading: boolean;
  /** Whether the job is running, and why the replica is unwilling to lead. */
  readonly work: WorkStatus;
  /**
   * Why this replica is not participating in the group or not applying commands, with the remedy. The text
   * completes the sentence "It waits for …". Null if nothing is wrong.
   */
  readonly waitsFor: string | null;
  /**
   * Present while this replica is in contact with a second group of the same name. The text describes both groups,
   * and how to tell which one holds the data. Both keep running until you stop one.
   */
  readonly otherGroup?: string;
  /** The status of the replica's Raft node, or null if the node is not running. */
  readonly node: NodeStatus | null;
  /** The supervisor's view of the node, including its lifecycle state and any failure. */
  readonly supervised: SupervisedNode;
  /** The state of the connection to each peer. */
  readonly links: readonly LinkStatus[];
  /**
   * The peers whose death this replica would notice at once, by id, with the kind of their exit socket. For
   * the other peers it waits for the election timeout.
   */
  readonly exitSockets: Readonly<Record<string, 'local' | 'tcp'>>;
  /** The number of connections and frames that this replica has refused. */
  readonly refused: number;
  /** The version of electorate that this replica runs. */
  readonly version: string;
  /** When the TLS certificate expires, or null without the `tls` option. */
  readonly certificate: CertificateStatus | null;
}

/** Asks the supervisor and the node for their state. */
export async function statusOf(client: ReplicaClient): Promise<ReplicaStatus> {
  const { id, nodes, lease } = client;
  const { node: supervised, ...process } = await client.call((supervisor) => supervisor.status());
  // The call fails if the node is not running.
  const node = await nodes.race(() => nodes.remote(id).status()).catch(() => null);
  const leader = nodes.current;
  return {
    id,
    leader,
    isLeading: lease.current?.isCurrent() ?? false,
    work: client.work.status,
    node,
    supervised,
    ...process,
  };
}

/** Adds the known leader to `what`, and whether this replica is unfit to lead. It asks no other thread. */
export function describe(client: ReplicaClient, what: string): string {
  const { id, nodes } = client;
  const unfit = nodes.unfit.at(nodes.platform.nowMs()).get(id);
  return `${withLeader(client, what)}${unfit === undefined ? '' : ` ${id} is ${describeUnfitness(unfit)}.`}`;
}

function withLeader({ id, nodes: { current } }: ReplicaClient, what: string): string {
  const known = current === null ? 'no leader' : `${current.id} as the leader of term ${current.term}`;
  return `${what} ${id} knows ${known}.`;
}

/** Adds the known leader and the state of the node and its links to `what`. It never fails. */
export async function diagnose(client: ReplicaClient, what: string): Promise<string> {
  const [statuses, supervised] = await Promise.all([
    client.nodes.peek([client.id]),
    client.call((supervisor) => supervisor.status(), { signal: timeLimit(peekMs) }).catch(() => null),
  ]);
  const { node, links = [], waitsFor = null } = supervised ?? {};
  const lifecycle = node?.lifecycle ?? 'up';
  return [
    `${withLeader(client, what)}${waitsFor === null ? '' : ` It waits for ${waitsFor}`}`,
    `  ${client.id}: ${lifecycle === 'up' ? describeStatus(statuses.get(client.id)) : lifecycle}`,
    ...links.map(({ id, connected }) => `  ${id}: ${connected ? 'connected' : 'not connected'}`),
  ].join('\n');
}
