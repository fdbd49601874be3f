/** Measures the heartbeat gaps of a simulated cluster as threads do, in memory that does not grow with the run. */
import { createHistogram } from 'node:perf_hooks';
import type { CoreEvent } from '../../../raft/events.js';
import { HeartbeatGaps } from '../../../runtime/actor/stalls/heartbeat-gaps.js';
import { timedOutGapMs } from '../../analysis/heartbeat-gaps.js';
import type { SimulatedNode } from '../../core-simulator/node.js';
import type { Run } from '../../result/format/run.js';

/** The histogram holds whole numbers, so it counts in this fraction of the election timeout. */
const unit = 1e-6;

interface Follower {
  readonly node: SimulatedNode;
  readonly gaps: HeartbeatGaps;
  /** The time without a late message that has not filled a heartbeat interval yet. */
  onTimeMs: number;
}

export class SimulatedGaps {
  readonly #followers: Follower[] = [];
  readonly #shares = createHistogram();
  #longestShare = 0;
  #timedOutGaps = 0;
  #nearMisses = 0;

  /** Takes each node after each of its steps. */
  stepped(node: SimulatedNode): void {
    (this.#followers[node.index] ??= { node, gaps: new HeartbeatGaps(), onTimeMs: 0 }).gaps.observe(
      node.state,
    );
  }

  see({ state }: SimulatedNode, event: CoreEvent): void {
    if (event.type === 'heartbeatNearMiss') this.#nearMisses += 1;
    if (event.type !== 'suspected') return;
    this.#timedOutGaps += 1;
    this.#record(timedOutGapMs(event, state.timeoutMs) / state.timeoutMs);
  }

  /** Collects the gaps that the nodes have measured. They keep only about a thousand, so call this more often. */
  collect(): void {
    for (const follower of this.#followers) {
      if (follower === undefined) continue;
      const { timeoutMs, options } = follower.node.state;
      const { heartbeatMs } = options;
      const { late = [], onTimeMs = 0 } = follower.gaps.take().heartbeats ?? {};
      for (const gap of late) this.#record(Math.max(gap.gapMs, heartbeatMs) / gap.timeoutMs);
      for (follower.onTimeMs += onTimeMs; follower.onTimeMs >= heartbeatMs; follower.onTimeMs -= heartbeatMs)
        this.#record(heartbeatMs / timeoutMs);
    }
  }

  /** Returns the figures of the collected gaps. Their percentiles have three significant digits. */
  figures(): Pick<Run, 'heartbeatGaps' | 'nearMisses'> & { readonly timedOutGaps: number } {
    const shares = this.#shares;
    const max = this.#longestShare;
    const shareOf = (value: number): number => Math.min(max, value * unit);
    const heartbeatGaps =
      shares.count === 0
        ? null
        : {
            count: shares.count,
            min: shareOf(shares.min),
            p50: shareOf(shares.percentile(50)),
            p90: shareOf(shares.percentile(90)),
            p99: shareOf(shares.percentile(99)),
            max,
            mean: shareOf(shares.mean),
            meanCi95: null,
          };
    return { heartbeatGaps, timedOutGaps: this.#timedOutGaps, nearMisses: this.#nearMisses };
  }

  #record(share: number): void {
    this.#shares.record(Math.max(1, Math.round(share / unit)));
    this.#longestShare = Math.max(this.#longestShare, share);
  }
}
