/** Reports the elections of a running cluster as they happen. */
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import { clientOf, type Cluster } from '../../cluster/cluster.js';
import { ElectionHistory, type WatchedElection } from '../../lab/analysis/election-history.js';
import type { Term } from '../../raft/brands.js';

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
  void clientOf(cluster)
    .nodes.wait()
    .then(
      (leader) => history.assumeLeader(leader),
      // The cluster has stopped, so there will be no more elections.
      () => {},
    );
  const timers = new Set<Cancel>();
  const reportSoon = (term: Term): void => {
    const cancel = clock.after(settleMs, () => {
      timers.delete(cancel);
      const found = history.elections(term).filter(({ election }) => election.leader !== null);
      // Only the event `exited` tells of a restart, and it can follow the election.
      const isUnexplained = found.some(({ election }) => election.fault === null);
      if (isUnexplained && clientOf(cluster).nodes.awaitsExit) return reportSoon(term);
      for (const watched of found) onElection(watched);
    });
    timers.add(cancel);
  };
  const unsubscribe = cluster.subscribe((event) => {
    history.see(event);
    if (event.type === 'ready') reportSoon(event.term);
  });
  return () => {
    unsubscribe();
    for (const cancel of timers) cancel();
  };
}
