/** Reports the elections of a running cluster as they happen. */
import { sharedNowMs } from '../base/clock.js';
import type { Cluster } from '../cluster/cluster.js';
import {
  ElectionHistory,
  type ClusterSetup,
  type WatchedElection,
} from '../lab/analysis/election-history.js';
import type { Leader } from '../supervision/leader-view.js';

/** A cluster that can be observed, either on real threads or in virtual time. */
export interface WatchedCluster extends Pick<Cluster, 'subscribe'>, ClusterSetup {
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
export function nowOf(cluster: Pick<WatchedCluster, 'nowMs'>): number {
  return cluster.nowMs?.() ?? sharedNowMs();
}

/** The delay before analyzing an election, because other nodes' events can arrive after the winner's. */
const settleMs = 50;

/**
 * Reports every election except the first, which has no failed leader to measure from.
 *
 * @returns A function that stops watching.
 */
export function watchElections(
  cluster: WatchedCluster,
  onElection: (watched: WatchedElection) => void,
): () => void {
  const history = new ElectionHistory(cluster, nowOf(cluster));
  void cluster.waitForLeader?.().then(
    (leader) => history.assumeLeader(leader),
    // The cluster has stopped, so there will be no more elections.
    () => {},
  );
  const timers = new Set<NodeJS.Timeout>();
  const unsubscribe = cluster.subscribe((event) => {
    history.see(event);
    if (event.type !== 'ready') return;
    const report = (): void => {
      timers.delete(timer);
      for (const watched of history.elections(event.term))
        if (watched.election.leader !== null) onElection(watched);
    };
    const timer = setTimeout(report, settleMs / (cluster.speed ?? 1));
    timers.add(timer);
  });
  return () => {
    unsubscribe();
    for (const timer of timers) clearTimeout(timer);
  };
}
