/** Reports the elections of a running cluster as they happen. */
import type { Cancel, EventLoop } from '../base/time/event-loop.js';
import { clientOf, type Cluster } from '../cluster/cluster.js';
import { ElectionHistory, type WatchedElection } from '../lab/analysis/election-history.js';

/** Returns the clock that timestamps the cluster's events, and its timers. In a simulation, both are virtual. */
export function clockOf(cluster: Cluster): EventLoop {
  return clientOf(cluster).engine.platform;
}

/** The delay before analyzing an election, because other nodes' events can arrive after the winner's. */
const settleMs = 50;

/**
 * Reports every election except the first, which has no failed leader to measure from.
 *
 * @returns A function that stops watching.
 */
export function watchElections(cluster: Cluster, onElection: (watched: WatchedElection) => void): () => void {
  const clock = clockOf(cluster);
  const history = new ElectionHistory(cluster, clock.nowMs());
  void cluster.waitForLeader().then(
    (leader) => history.assumeLeader(leader),
    // The cluster has stopped, so there will be no more elections.
    () => {},
  );
  const timers = new Set<Cancel>();
  const unsubscribe = cluster.subscribe((event) => {
    history.see(event);
    if (event.type !== 'ready') return;
    const report = (): void => {
      timers.delete(cancel);
      for (const watched of history.elections(event.term))
        if (watched.election.leader !== null) onElection(watched);
    };
    const cancel = clock.after(settleMs, report);
    timers.add(cancel);
  });
  return () => {
    unsubscribe();
    for (const cancel of timers) cancel();
  };
}
