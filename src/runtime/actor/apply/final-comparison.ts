/**
 * Lets a leader compare the latest results with its followers before the cluster stops. Checksums travel on
 * heartbeats, and a script that stops right after a proposal would not live to see the next one.
 */
import type { EventLoop } from '../../../base/time/event-loop.js';
import type { NodeId } from '../../../raft/brands.js';
import type { Message } from '../../../raft/messages.js';

/** The pause between two rounds of heartbeats, in which the followers apply what is committed. */
const pauseMs = 2;

interface ComparisonDeps {
  readonly loop: EventLoop;
  /** The followers that respond and are not known to differ. Empty unless this node is a running leader. */
  followers(): readonly NodeId[];
  appliedIndex(): number;
}

export class FinalComparison {
  readonly #deps: ComparisonDeps;
  /** The last index for which each peer has sent a checksum. */
  readonly #comparedIndex = new Map<NodeId, number>();

  constructor(deps: ComparisonDeps) {
    this.#deps = deps;
  }

  observe({ from, outcomes }: Message): void {
    if (outcomes?.told) this.#comparedIndex.set(from, outcomes.told[1]);
  }

  /** Sends heartbeats until the results so far are compared, or for `limitMs`. */
  async run(limitMs: number, sendHeartbeats: () => void): Promise<void> {
    const { loop, followers } = this.#deps;
    const index = this.#deps.appliedIndex();
    const endMs = loop.nowMs() + limitMs;
    while (loop.nowMs() < endMs && followers().some((id) => (this.#comparedIndex.get(id) ?? 0) < index)) {
      sendHeartbeats();
      await new Promise<void>((resolve) => void loop.after(pauseMs, resolve));
    }
  }
}
