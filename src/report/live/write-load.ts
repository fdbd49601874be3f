/** The live page's open-loop client: it writes at a fixed interval without waiting for earlier writes. */
import { ElectorateError } from '../../base/errors.js';
import type { Cluster } from '../../cluster/cluster.js';
import type { EventFeed } from './feed.js';
import { clockOf } from './watch-elections.js';

/** The time between writes on the cluster's clock, and thus the resolution at which outages show. */
const intervalMs = 20;
/** The limit on outstanding writes, which pile up while there is no leader. */
const maxPendingWrites = 100;
/** The interval at which acknowledgement times are sent to the feed. */
const reportIntervalMs = 200;

/** Starts the client and returns a function that stops it. */
export function startWriteLoad(cluster: Cluster, feed: EventFeed): () => void {
  const ended = new AbortController();
  let waiting = 0;
  let answeredMs: number[] = [];
  const write = async (): Promise<void> => {
    if (waiting === maxPendingWrites) return;
    waiting += 1;
    try {
      await cluster.propose({ from: 'client' }, { signal: ended.signal });
      answeredMs.push(feed.nowMs());
    } catch (error) {
      // A command that the state machine rejects was committed. Any other failure appears on the page as an outage.
      if (error instanceof ElectorateError && error.code === 'commandFailed') answeredMs.push(feed.nowMs());
    }
    waiting -= 1;
  };
  const clock = clockOf(cluster);
  const tick = (): void => {
    cancelTick = clock.after(intervalMs, tick);
    void write();
  };
  let cancelTick = clock.after(intervalMs, tick);
  const reports = setInterval(() => {
    // An empty report shows that an outage still lasts.
    feed.emit({ answeredMs });
    answeredMs = [];
  }, reportIntervalMs);
  return () => {
    ended.abort();
    cancelTick();
    clearInterval(reports);
  };
}
