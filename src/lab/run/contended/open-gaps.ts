/** Waits for the heartbeat gaps and the election that are open at the end of a stress run. */
import { sharedNowMs } from '../../../base/time/clock.js';
import type { Cluster } from '../../../cluster/cluster.js';
import { isLeading, statusOf } from '../../faults/settle.js';
import { pause, within } from '../../watch/waiting.js';
import { batchDelayMs } from '../../../runtime/actor/reporter.js';

const maxPollMs = 50;

/**
 * Resolves once each working voter has heard from one leader since this call, because a follower records a gap only
 * at its end. It also resolves after `limitMs`, and when the signal aborts.
 */
export async function awaitOpenGaps(cluster: Cluster, limitMs: number, signal: AbortSignal): Promise<void> {
  const { voters, heartbeatMs } = cluster.options;
  const sinceMs = sharedNowMs();
  const haveEnded = async (limit: AbortSignal): Promise<boolean> => {
    const elapsedMs = sharedNowMs() - sinceMs;
    const statuses = (await statusOf(cluster, voters, limit)).filter(({ participating }) => participating);
    if (2 * statuses.length <= voters.length) return true;
    const leader = statuses.find((status) => status.confirmed && isLeading(cluster, status));
    return statuses.every(
      ({ id, term, lastContactMs }) =>
        term === leader?.term && (id === leader.id || (lastContactMs ?? Infinity) < elapsedMs),
    );
  };
  try {
    await within(Math.ceil(limitMs), signal, async (limit) => {
      do await pause(Math.min(maxPollMs, heartbeatMs), limit);
      while (!(await haveEnded(limit)));
      // The nodes hold some events back, such as a near miss.
      await pause(batchDelayMs, limit);
    });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
