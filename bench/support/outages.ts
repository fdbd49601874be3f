/** Simulates an election after a long time without a quorum, and offers each kind of work that analyzes it. */
import { join } from 'node:path';
import type { ClusterOptions } from '../../src/base/options/cluster-options.js';
import { Cluster } from '../../src/cluster/cluster.js';
import { record } from '../../src/report/live/record.js';
import { animateElection } from '../../src/report/live/animation.js';
import { ClusterTimeline } from '../../src/report/live/browser/timeline.js';
import { readRecording } from '../../src/report/live/recording.js';
import { explanationMarkup } from '../../src/report/render/page.js';
import { noCosts } from '../../src/lab/analysis/analyse.js';

/** What happens during an outage, apart from the campaigns of the minority. */
interface Outage {
  readonly options?: ClusterOptions;
  readonly disturb?: (cluster: Cluster, survivors: readonly string[]) => Promise<unknown>;
}

/** Each of these fills another list of the timeline. */
export const outages: Readonly<Record<string, Outage>> = {
  plain: {},
  'without pre-vote': { options: { design: 'vanilla' } },
  'with pauses': {
    disturb: (cluster, survivors) =>
      Promise.all(survivors.map((id) => cluster.burden(id, { type: 'hog', forMs: 40, everyMs: 200 }))),
  },
  'with loss': {
    options: { design: 'vanilla' },
    disturb: (cluster) => cluster.setLink('*', '*', { loss: 0.2, delay: 5 }),
  },
};

/** Takes the quorum from seven nodes for `outageMs`, and returns the work of each command. It writes into `folder`. */
export async function analysesOf(
  { options, disturb }: Outage,
  outageMs: number,
  folder: string,
): Promise<Record<'up' | 'replay' | 'explain', () => Promise<unknown>>> {
  await using cluster = await Cluster.start({ engine: 'simulation', nodes: 7, seed: 1, ...options });
  const recording = record(cluster);
  const leader = await cluster.waitForLeader();
  const followers = cluster.nodeIds.filter((id) => id !== leader.id);
  await disturb?.(cluster, followers.slice(3));
  for (const id of [...followers.slice(0, 3), leader.id]) await cluster.crash(id);
  await cluster.sleep(outageMs);
  await cluster.restart(leader.id);
  await cluster.waitForLeader({ afterTerm: leader.term });
  await recording.stop();
  const file = join(folder, `${outageMs}.html`);
  await recording.save(file);
  const election = (await recording.elections()).at(-1);
  if (election === undefined || election.electedMs < outageMs) throw new Error('The outage was not recorded');
  return {
    up: () => recording.elections(),
    async replay() {
      const timeline = new ClusterTimeline(Infinity);
      for (const event of await readRecording(file)) timeline.add(event);
      return animateElection(timeline);
    },
    explain: async () => explanationMarkup(election, { costs: noCosts }),
  };
}
