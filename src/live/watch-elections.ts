/**
 * Detects the elections of a running cluster and explains their cause and latency, with the same analysis as
 * the benchmarks.
 */
import { sharedNowMs } from '../base/clock.js';
import type { Cluster } from '../cluster/cluster.js';
import type { ClusterEvent } from '../supervision/events.js';
import type { Leader } from '../supervision/leader-view.js';
import { isWon, type WonElection } from '../lab/result/election.js';
import { explain } from '../lab/analysis/explain.js';
import type { FaultName } from '../lab/faults/names.js';
import { findLosses, withTimeline, type InjectedLeaderFault } from '../lab/analysis/find-elections.js';
import { isOfNode, Recorder } from '../lab/analysis/recorder.js';
import type { CellResult } from '../lab/result/result.js';

/** An election, with the data needed to explain it step by step. */
export interface WatchedElection extends Pick<CellResult, 'costs'> {
  readonly election: WonElection;
  /** The time at which the leader was lost, on the cluster's clock. */
  readonly lostAtMs: number;
}

/** A cluster that can be observed, either on real threads or in virtual time. */
export interface WatchedCluster extends Pick<Cluster, 'subscribe' | 'nodeIds'> {
  /**
   * Returns the time on the clock that timestamps the events. Defaults to the monotonic clock shared by all
   * threads.
   */
  nowMs?(): number;
  /** Used to find a leader that was elected before observation began. */
  waitForLeader?(): Promise<Leader>;
  /** The speed relative to real time. Defaults to 1. */
  readonly speed?: number;
}

/** Returns the current time on the cluster's clock, in ms. */
export function nowOf(cluster: WatchedCluster): number {
  return cluster.nowMs?.() ?? sharedNowMs();
}

/** The delay before analyzing an election, because other nodes' events can arrive after the winner's. */
const settleMs = 50;

/** The fault that each event type represents when it hits the leader. */
const faultOf: Partial<Record<ClusterEvent['type'], FaultName>> = {
  crashed: 'crash',
  exited: 'crash',
  handedOver: 'transfer',
  shutDown: 'shutdown',
  hung: 'hang',
  isolated: 'isolate',
  diskStalled: 'disk-stall',
};

/** The event that ends each fault. A crash has none, because the node restarts as a follower. */
const endOf: Partial<Record<FaultName, ClusterEvent['type']>> = {
  transfer: 'transferFailed',
  hang: 'resumed',
  isolate: 'healed',
  'disk-stall': 'healed',
};

/** One leader's time in office, starting when it became ready, and the fault currently affecting it. */
interface Leadership extends Leader {
  readonly fromMs: number;
  struck: InjectedLeaderFault | null;
}

/**
 * Reports every election except the first, which has no failed leader to measure from.
 *
 * @param onElection Receives the election latency in ms, a short explanation and the full analysis.
 * @returns A function that stops watching.
 */
export function watchElections(
  cluster: WatchedCluster,
  onElection: (electedMs: number, sentence: string, watched: WatchedElection) => void,
): () => void {
  const recorder = new Recorder();
  let leadership: Leadership | null = null;
  void cluster.waitForLeader?.().then(
    (leader) => (leadership ??= { ...leader, fromMs: -Infinity, struck: null }),
    // The cluster has stopped, so there will be no more elections.
    () => {},
  );
  const isolated = new Set<string | null>();
  const timers = new Set<NodeJS.Timeout>();

  const reportElection = ({ fromMs, struck, ...leader }: Leadership): void => {
    const events = recorder.events.filter(({ atMs }) => atMs >= fromMs);
    const run = { events, measured: { fromMs, untilMs: Infinity } };
    const lost = findLosses(run, cluster.nodeIds, leader, struck === null ? [] : [struck]).find(
      ({ analysis }) => analysis.hasWinner && analysis.loss.term === leader.term,
    );
    if (lost === undefined) return;
    const { costs, loss } = lost.analysis;
    const measured = { run: 1, atMs: 0, messages: null, outageMs: null, lateMs: {} };
    const election = withTimeline({ ...lost, election: lost.analysis.election(measured) });
    if (isWon(election))
      onElection(election.electedMs, explain(election, { costs }).sentence, {
        election,
        costs,
        lostAtMs: loss.atMs,
      });
  };

  const unsubscribe = cluster.subscribe((event) => {
    if (event.type === 'isolated') isolated.add(event.node);
    if (event.type === 'healed' || event.type === 'partitioned') isolated.clear();
    if (event.type === 'linkSet' && !event.policy.cut)
      for (const id of [event.from, event.to]) isolated.delete(id);
    // Ignore isolated nodes: they suspect a leader that the other nodes still follow.
    if (!isOfNode(event) || !isolated.has(event.node)) recorder.see(event);
    if (leadership !== null) leadership.struck = faultAfter(event, leadership);
    if (event.type !== 'ready' || event.term <= (leadership?.term ?? 0)) return;
    if (leadership !== null)
      timers.add(setTimeout(reportElection, settleMs / (cluster.speed ?? 1), leadership));
    leadership = { id: event.node, term: event.term, fromMs: event.atMs, struck: null };
  });
  return () => {
    unsubscribe();
    for (const timer of timers) clearTimeout(timer);
  };
}

/**
 * Returns the fault affecting the leader after this event. The first fault counts until it ends. A disk stall
 * is the exception and is replaced by a later fault, because an idle leader survives a stalled disk.
 */
function faultAfter(
  { type, node, atMs }: ClusterEvent,
  { id, struck }: Leadership,
): InjectedLeaderFault | null {
  if (node !== null && node !== id) return struck;
  if (struck !== null && type === endOf[struck.fault]) return null;
  const fault = faultOf[type];
  const isFirst = struck === null || struck.fault === faultOf.diskStalled;
  return fault !== undefined && isFirst ? { fault, leader: id, atMs } : struck;
}
