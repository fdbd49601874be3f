/** The read-only live page of `bench --page`. It shows the successive clusters on one timeline. */
import { sharedNowMs } from '../../base/time/clock.js';
import type { Cluster } from '../../cluster/cluster.js';
import { livePage } from './page.js';
import { openBrowser } from './open-browser.js';
import { servePage } from './server.js';
import { startFeed, type EventFeed } from './feed.js';

interface ExperimentPage extends AsyncDisposable {
  readonly address: string;
  /** Switches the page to this cluster, replacing the previous one. */
  readonly attach: (cluster: Cluster) => void;
}

/** Serves the page and opens it. The URL goes to stderr, because stdout may carry the JSON result. */
export async function showExperiment(): Promise<ExperimentPage> {
  const listeners: EventFeed['listeners'] = new Set();
  const startMs = sharedNowMs();
  const served = await servePage(null, { listeners, nowMs: () => 0, emit: () => {} }, await livePage());
  process.stderr.write(`Live page: ${served.address}\n\n`);
  openBrowser(served.address);
  let feed: EventFeed | null = null;
  let nodeIds: readonly string[] = [];
  return {
    address: served.address,
    attach(cluster) {
      feed?.[Symbol.dispose]();
      feed = startFeed(cluster, listeners, startMs);
      const gone = nodeIds.filter((id) => !cluster.nodeIds.some((other) => other === id));
      for (const node of gone) feed.emit({ node, change: null });
      ({ nodeIds } = cluster);
    },
    async [Symbol.asyncDispose]() {
      feed?.flush();
      feed?.[Symbol.dispose]();
      await served[Symbol.asyncDispose]();
    },
  };
}
