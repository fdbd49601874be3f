/** What the tests that count loads share: the disturbances of a cluster, and the pauses that its events show. */
import type { Cluster } from '../../../../src/cluster/cluster.js';

export interface Pause {
  readonly node: string;
  readonly fromMs: number;
  untilMs: number;
}

/** One step of each situation in which a load is counted. */
export const situations: Record<
  'a stable leader' | 'changing leaders' | 'restarts',
  (cluster: Cluster) => Promise<void>
> = {
  'a stable leader': async () => {},
  'changing leaders': async (cluster: Cluster) => {
    // A transfer to a paused node may fail, and the next step tries again.
    await cluster.transferLeadership().catch(() => {});
  },
  restarts: async (cluster: Cluster) => {
    const { id } = await cluster.waitForLeader();
    await cluster.crash(id);
    await cluster.restart(id);
  },
};

/** Collects the blocks and the disk stalls that the nodes report. */
export function reportedPauses(cluster: Cluster): Pause[] {
  const pauses: Pause[] = [];
  cluster.subscribe((event) => {
    const node = String(event.node);
    const { atMs } = event;
    if (event.type === 'stalled' && event.burdenMs > 0)
      pauses.push({ node, fromMs: atMs - event.burdenMs, untilMs: atMs });
    if (event.type !== 'diskStalled' && event.type !== 'faultHealed') return;
    // A disk has one stall at a time, so each of these events ends the previous one.
    const last = pauses.findLast((pause) => pause.node === node);
    if (last !== undefined) last.untilMs = Math.min(last.untilMs, atMs);
    if (event.type === 'diskStalled') pauses.push({ node, fromMs: atMs, untilMs: event.untilMs ?? Infinity });
  });
  return pauses;
}

export function lengthOf({ fromMs, untilMs }: Pause): number {
  return untilMs - fromMs;
}

/** Returns the longest time for which two consecutive pauses were both in progress. */
export function overlapMs(pauses: readonly Pause[]): number {
  const sorted = pauses.toSorted((a, b) => a.fromMs - b.fromMs);
  return Math.max(0, ...sorted.map(({ untilMs }, at) => untilMs - (sorted[at + 1]?.fromMs ?? Infinity)));
}
