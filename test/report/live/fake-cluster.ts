/** A stand-in for a cluster, for tests that make up its events. */
import { sharedNowMs } from '../../../src/base/time/clock.js';
import type { EventLoop } from '../../../src/base/time/event-loop.js';
import type { Cluster } from '../../../src/cluster/cluster.js';

/** Completes these members to a cluster. Without `firstLeader` it has no leader, and its clock is the real one. */
export function fakeCluster(
  members: Readonly<Record<string, unknown>>,
  clock: Partial<Pick<EventLoop, 'nowMs' | 'after'>> = {},
): Cluster {
  return Object.setPrototypeOf(members, {
    [Symbol.for('electorate.clusterClient')]: {
      engine: { platform: { nowMs: sharedNowMs, after, ...clock } },
      nodes: {
        awaitsExit: false,
        wait: () => Promise.resolve(members['firstLeader'] ?? new Promise(() => {})),
      },
    },
    options: { electionTimeoutMs: 150, heartbeatMs: 30, learners: [] },
    nodeIds: [],
  }) as Cluster;
}

/** Unlike a real subscription, that of a stand-in does not keep the process alive, so its timers must. */
function after(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}
