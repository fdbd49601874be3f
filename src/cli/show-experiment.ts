/** The page of an experiment: its clusters as one story, to be watched and not to be disturbed. */
import { sharedNowMs } from '../actor/clock.js';
import type { Cluster } from '../cluster/cluster.js';
import { livePage } from '../report/live-page.js';
import { openBrowser } from './open-browser.js';
import { servePage } from './serve-page.js';
import { tellStory, type Telling } from './tell-story.js';

interface ShownExperiment extends AsyncDisposable {
  readonly address: string;
  /** Goes on with this cluster, which takes the place of the one before. */
  readonly see: (cluster: Cluster) => void;
}

/** Prints the address on stderr: stdout may be for the result. */
export async function showExperiment(): Promise<ShownExperiment> {
  const readers: Telling['readers'] = new Set();
  const startMs = sharedNowMs();
  const served = await servePage(
    { nodeIds: [] },
    { readers, nowMs: () => 0, say: () => {} },
    await livePage(),
  );
  process.stderr.write(`Watch it here: ${served.address}\n\n`);
  openBrowser(served.address);
  let told: Telling | null = null;
  let nodeIds: readonly string[] = [];
  return {
    address: served.address,
    see(cluster) {
      told?.[Symbol.dispose]();
      told = tellStory(cluster, readers, startMs);
      const gone = nodeIds.filter((id) => !cluster.nodeIds.some((other) => other === id));
      for (const node of gone) told.say({ node, change: null });
      ({ nodeIds } = cluster);
    },
    async [Symbol.asyncDispose]() {
      told?.flush();
      told?.[Symbol.dispose]();
      await served[Symbol.asyncDispose]();
    },
  };
}
