/** Waits until a cluster is in a steady state, so that the next fault can be injected. */
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import { ElectorateError, fromWire } from '../../base/errors.js';
import type { NodeId, Term } from '../../raft/brands.js';
import { settlingOf } from '../../raft/settled.js';
import type { NodeStatus } from '../../runtime/actor/node-status.js';
import type { Leader } from '../../runtime/supervision/leader-view.js';
import { timedOut } from '../analysis/no-leader.js';
import type { Cell } from '../model/cell.js';
import { forgetFailures } from './forget-failures.js';
import { heartbeatsToLearnLinks, preferredLeader } from '../model/network.js';
import { electionLimitMs, pause, within } from '../watch/waiting.js';
import type { CoreOptions } from '../../raft/options.js';

export interface Settled {
  readonly leader: NodeId;
  readonly term: Term;
  /** The last status of each voter. */
  readonly statuses: readonly NodeStatus[];
}

/** The number of heartbeats that every voter must acknowledge after the cluster first looks steady. */
const heartbeatsToSettle = 2;

/**
 * Like {@link settle}, with the leader that the case prefers, and with no record of earlier trials. Its error
 * also says why the case may be unable to keep a leader.
 */
export async function settleCase(cluster: Cluster, cell: Cell, signal: AbortSignal): Promise<Settled> {
  const heartbeats = cell.regions === undefined ? heartbeatsToSettle : heartbeatsToLearnLinks(cell);
  const forget = (limit: AbortSignal): Promise<void> =>
    forgetFailures(cluster, cluster.options.voters, limit);
  try {
    return await settle(cluster, signal, preferredLeader(cell), heartbeats, forget);
  } catch (error) {
    const isTimeout = error instanceof ElectorateError && error.code === 'trialTimedOut' && !signal.aborted;
    throw isTimeout ? timedOut(cell, error.message) : error;
  }
}

/**
 * Resolves when all voters follow one leader in one term with equal logs, no restart wait is running, and
 * every voter has since acknowledged two heartbeats. Polls the nodes twice per heartbeat interval. With
 * priorities, that leader is the preferred one.
 * @param onSteady Runs before those heartbeats, so that they spread what it changes.
 * @throws {ElectorateError} `trialTimedOut`, with the state of each voter. Also throws the error of a failed
 * voter, or the signal's reason.
 */
export async function settle(
  cluster: Cluster,
  signal: AbortSignal,
  preferred: NodeId | null = preferredLeader({ cluster: cluster.options }),
  heartbeats: number = heartbeatsToSettle,
  onSteady?: (signal: AbortSignal) => Promise<void>,
): Promise<Settled> {
  const { voters, heartbeatMs } = cluster.options;
  const limitMs = settleLimitMs(cluster.options);
  let statuses: readonly NodeStatus[] = [];
  const settled = await within(limitMs, signal, async (limit) => {
    for (let since: ReturnType<typeof findSteadyState> = null; ; await pause(heartbeatMs / 2, limit)) {
      statuses = await statusOf(cluster, voters, limit);
      const steady = findSteadyState(voters, statuses);
      if (steady === null) await checkVoters(cluster);
      if (steady !== null && preferred !== null && steady.leader !== preferred)
        await tryTransfer(cluster, preferred, limit);
      else if (
        steady === null ||
        since === null ||
        steady.leader !== since.leader ||
        steady.term !== since.term
      ) {
        since = steady;
        if (steady !== null) await onSteady?.(limit);
      } else if (steady.heartbeatsAnswered >= since.heartbeatsAnswered + heartbeats) return steady;
    }
  });
  if (settled !== null) return { leader: settled.leader, term: settled.term, statuses };
  const what = `The cluster did not settle within ${limitMs} ms: ${describeVoters(voters, statuses)}`;
  throw new ElectorateError('trialTimedOut', what);
}

/** How long {@link settle} waits. A cluster may need several elections. */
export function settleLimitMs(options: CoreOptions): number {
  return 10_000 + 2.5 * electionLimitMs(options, 0);
}

/** Moves leadership now, where priorities would take ten election timeouts. The caller repeats a transfer that failed. */
export async function tryTransfer(cluster: Cluster, to: NodeId, signal: AbortSignal): Promise<void> {
  try {
    await cluster.transferLeadership(to, { signal });
  } catch (error) {
    if (signal.aborted || !(error instanceof ElectorateError)) throw error;
  }
}

/**
 * Throws the error of a failed node, which will not rejoin by itself. Its disk may be full, or its host gone.
 */
async function checkVoters(cluster: Cluster): Promise<void> {
  const { nodes } = await cluster.status();
  const [failure] = nodes.flatMap((node) => node.failure ?? []);
  if (failure !== undefined) throw fromWire(failure);
}

/**
 * Returns the leader and the number of heartbeats that the slowest voter has acknowledged. Returns null while
 * logs, terms or roles can still change.
 */
function findSteadyState(
  voters: readonly NodeId[],
  statuses: readonly NodeStatus[],
): { readonly leader: NodeId; readonly term: Term; readonly heartbeatsAnswered: number } | null {
  const leader = statuses.find((status) => status.role === 'leader');
  if (leader === undefined || !voters.every((id) => statuses.some((status) => status.id === id))) return null;
  const isReady = (status: NodeStatus): boolean =>
    settlingOf(leader, status, status.commitIndex) === 'settled' &&
    // A benchmark also needs every voter to be able to win the next election.
    status.lastLogIndex === leader.lastLogIndex &&
    status.lastLogTerm === leader.lastLogTerm &&
    status.restartWaitMs === 0 &&
    status.participating;
  if (!statuses.every(isReady)) return null;
  const answered = voters
    .filter((id) => id !== leader.id)
    .map((id) => leader.peers.find((peer) => peer.id === id)?.heartbeatsAnswered ?? 0);
  return { leader: leader.id, term: leader.term, heartbeatsAnswered: Math.min(...answered) };
}

/** The last known state of each voter, for the error of a cluster that did not settle. */
function describeVoters(voters: readonly NodeId[], statuses: readonly NodeStatus[]): string {
  return voters
    .map((id) => {
      const status = statuses.find((candidate) => candidate.id === id);
      if (status === undefined) return `${id} does not reply`;
      const { role, leaderId, term, lastLogIndex, commitIndex, restartWaitMs } = status;
      const wait = restartWaitMs > 0 ? `, waits ${restartWaitMs.toFixed(0)} ms after a restart` : '';
      return `${id} is ${role} in term ${term}, leader ${leaderId ?? 'unknown'}, ${commitIndex}/${lastLogIndex} committed${wait}`;
    })
    .join('; ');
}

/** Whether this leader still leads in the same term, by the events so far. It asks no node. */
export function isLeading(cluster: Cluster, { id, term }: Leader): boolean {
  const { current } = clientOf(cluster).nodes;
  return current?.id === id && current.term === term;
}

/**
 * Returns the leader that a fault hits now: `expected` if it still leads, or else its successor if the fault may follow
 * the leader. Null means that the fault must be left out.
 */
export function targetOf(cluster: Cluster, expected: Leader, followsLeader: boolean): Leader | null {
  if (isLeading(cluster, expected)) return expected;
  return followsLeader ? clientOf(cluster).nodes.current : null;
}

/**
 * Requests the status of all given nodes concurrently. Nodes that are down or restarting are omitted. It resets no
 * counters, because they are the evidence of a load.
 * @throws The signal's reason.
 */
export async function statusOf(
  cluster: Cluster,
  ids: readonly NodeId[],
  signal: AbortSignal,
): Promise<NodeStatus[]> {
  const ask = async (id: NodeId): Promise<NodeStatus | null> => {
    try {
      const status = await cluster.node(id).status({ signal });
      return clientOf(cluster).nodes.remote(id).keepCounters(status);
    } catch (error) {
      if (error instanceof ElectorateError && error.code === 'nodeDown') return null;
      throw error;
    }
  };
  const statuses = await Promise.all(ids.map(ask));
  return statuses.filter((status) => status !== null);
}
