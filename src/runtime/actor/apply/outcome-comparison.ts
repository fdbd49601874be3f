/**
 * Detects state machines that have diverged. Heartbeats and their replies carry checksums of the commands' results,
 * and each node compares those of its peers with its own. Two nodes cannot tell which of them is wrong, so the leader
 * counts as right, and the follower halts.
 */
import type { EventLoop } from '../../../base/time/event-loop.js';
import type { NodeId } from '../../../raft/brands.js';
import type { Message } from '../../../raft/messages.js';
import type { Difference, Outcomes } from '../../machine/outcomes.js';
import type { ActorEvent } from '../node-events.js';
import type { Applier } from './applier.js';
import type { DivergenceHalt } from './divergence-halt.js';
import { DivergenceRepair } from './divergence-repair.js';

/** The pause between two rounds of heartbeats, in which the followers apply what is committed. */
const pauseMs = 2;

interface ComparisonDeps {
  readonly loop: EventLoop;
  /** This node's own checksums. The applier records them, and outgoing messages carry them. */
  readonly outcomes: Outcomes;
  readonly applier: Pick<Applier, 'appliedIndex' | 'commitIndex' | 'replayBase' | 'replay'>;
  readonly halt: Pick<DivergenceHalt, 'isHalted' | 'divergence' | 'halt' | 'update' | 'end'>;
  /** The followers that respond. Empty unless this node is the leader. */
  followers(): readonly NodeId[];
  isStopping(): boolean;
  /** Whether the core has accepted the sender as its leader, in the term of this message. */
  isFromLeader(message: Message): boolean;
  report(event: ActorEvent): void;
  failed(error: unknown): void;
}

/** Compares the results of one node's state machine with those of its peers, and reports each difference. */
export class OutcomeComparison {
  readonly #deps: ComparisonDeps;
  /** The last index for which each peer has sent a checksum. */
  readonly #comparedIndex = new Map<NodeId, number>();
  readonly #differences = new Map<NodeId, Difference>();
  readonly #repair: DivergenceRepair;

  constructor(deps: ComparisonDeps) {
    this.#deps = deps;
    this.#repair = new DivergenceRepair({ ...deps, differed: (difference) => this.#report(difference) });
  }

  /** The latest difference from each peer whose results have differed. */
  get differences(): Difference[] {
    return [...this.#differences.values()];
  }

  /** Adds this node's checksums to an outgoing message. */
  addTo(message: Message): Message {
    const { halt, outcomes } = this.#deps;
    if (!halt.isHalted) return outcomes.addTo(message);
    // A diverged node can still win an election. Its checksums would then halt the sound nodes, and resume wrong ones.
    if (message.type === 'appendEntries') return message;
    return outcomes.addTo(message, this.#repair.asked);
  }

  /** Compares the checksum in a peer's message, if it has one. */
  observe(message: Message): void {
    const { halt, outcomes, isFromLeader } = this.#deps;
    if (halt.isHalted && message.type === 'appendEntries') {
      outcomes.noteRequest(message);
      if (isFromLeader(message)) this.#repair.observe(message);
      return;
    }
    const isLeaderChecksum = message.type === 'appendEntries' && Boolean(message.outcomes?.told);
    // The sender may be a deposed leader. If it is a new one, this node asks for the checksum again.
    if (isLeaderChecksum && !isFromLeader(message)) return;
    if (message.outcomes?.told) this.#comparedIndex.set(message.from, message.outcomes.told[1]);
    const difference = outcomes.compare(message);
    if (difference === null) return;
    this.#report(difference);
    if (!isLeaderChecksum) return;
    this.#repair.halt(message, difference);
  }

  /**
   * Sends heartbeats until the results so far are compared, or for `limitMs`. A leader does so before the cluster
   * stops, because a script that stops right after a proposal would end before the next regular heartbeat.
   */
  async finish(limitMs: number, sendHeartbeats: () => void): Promise<void> {
    const { loop, followers, isStopping } = this.#deps;
    const index = this.#deps.applier.appliedIndex;
    const isAwaited = (id: NodeId): boolean =>
      !this.#differences.has(id) && (this.#comparedIndex.get(id) ?? 0) < index;
    // Count rounds instead of reading the clock, because a pause of the process stops the followers too.
    for (
      let leftMs = limitMs;
      leftMs > 0 && followers().some(isAwaited) && !isStopping();
      leftMs -= pauseMs
    ) {
      sendHeartbeats();
      await new Promise<void>((resolve) => void loop.after(pauseMs, resolve));
    }
  }

  #report(difference: Difference): void {
    this.#differences.set(difference.peer, difference);
    this.#deps.report({ type: 'outcomesDiffer', ...difference });
  }
}
