/**
 * Detects state machines that have diverged. Heartbeats and their replies carry checksums of the commands' results,
 * and each node compares those of its peers with its own.
 */
import type { EventLoop } from '../../../base/time/event-loop.js';
import type { NodeId } from '../../../raft/brands.js';
import type { Message } from '../../../raft/messages.js';
import { Outcomes, type Difference } from '../../machine/outcomes.js';
import type { ActorEvent } from '../node-events.js';

/** The pause between two rounds of heartbeats, in which the followers apply what is committed. */
const pauseMs = 2;

interface ComparisonDeps {
  readonly loop: EventLoop;
  /** The followers that respond. Empty unless this node is the leader. */
  followers(): readonly NodeId[];
  isStopping(): boolean;
  appliedIndex(): number;
  report(event: ActorEvent): void;
}

/** Compares the results of one node's state machine with those of its peers, and reports each difference. */
export class OutcomeComparison {
  /** This node's own checksums. The applier records them, and outgoing messages carry them. */
  readonly outcomes: Outcomes = new Outcomes();
  readonly #deps: ComparisonDeps;
  /** The last index for which each peer has sent a checksum. */
  readonly #comparedIndex = new Map<NodeId, number>();
  readonly #differences = new Map<NodeId, Difference>();

  constructor(deps: ComparisonDeps) {
    this.#deps = deps;
  }

  /** The latest difference from each peer whose results have differed. */
  get differences(): Difference[] {
    return [...this.#differences.values()];
  }

  /** Compares the checksum in a peer's message, if it has one. */
  observe(message: Message): void {
    if (message.outcomes?.told) this.#comparedIndex.set(message.from, message.outcomes.told[1]);
    const difference = this.outcomes.compare(message);
    if (difference === null) return;
    this.#differences.set(difference.peer, difference);
    this.#deps.report({ type: 'outcomesDiffer', ...difference });
  }

  /**
   * Sends heartbeats until the results so far are compared, or for `limitMs`. A leader does so before the cluster
   * stops, because a script that stops right after a proposal would end before the next regular heartbeat.
   */
  async finish(limitMs: number, sendHeartbeats: () => void): Promise<void> {
    const { loop, followers, isStopping } = this.#deps;
    const index = this.#deps.appliedIndex();
    const isAwaited = (id: NodeId): boolean =>
      !this.#differences.has(id) && (this.#comparedIndex.get(id) ?? 0) < index;
    const endMs = loop.nowMs() + limitMs;
    while (loop.nowMs() < endMs && followers().some(isAwaited) && !isStopping()) {
      sendHeartbeats();
      await new Promise<void>((resolve) => void loop.after(pauseMs, resolve));
    }
  }
}
