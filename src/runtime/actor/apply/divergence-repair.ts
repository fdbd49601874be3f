/**
 * Ends the halt of a diverged follower if its cause is gone, as after the rollout of a class that changes a result.
 * The follower asks each new leader for one checksum, rebuilds its state from its snapshot and log, and resumes if its
 * own checksum is the same and that leader can confirm it (`refutations.ts`). A diverged leader sends no checksums.
 */
import { asLogIndex, type LogIndex } from '../../../raft/brands.js';
import { invariant } from '../../../raft/invariant.js';
import type { AppendEntries, Comparison, Message } from '../../../raft/messages.js';
import { maxAskedEntries, type Difference, type Outcomes } from '../../machine/outcomes.js';
import type { Divergence, Refutation } from '../../storage/store.js';
import type { Applier } from './applier.js';
import { firstHalfOf, narrowed } from './bisection.js';
import type { DivergenceHalt } from './divergence-halt.js';
import { canConfirm, withNarrowed, withRefutation } from './refutations.js';

interface RepairDeps {
  readonly applier: Pick<Applier, 'commitIndex' | 'replayBase' | 'replay'>;
  readonly halt: Pick<DivergenceHalt, 'divergence' | 'halt' | 'update' | 'end'>;
  readonly outcomes: Pick<Outcomes, 'checksumOf'>;
  /** Called when the replay has other results than the leader. */
  differed(difference: Difference): void;
  failed(error: unknown): void;
}

/** The leader that this node has last heard from while halted. */
interface Leader {
  readonly key: string;
  /**
   * The index up to which the results must agree. It includes what was committed after the recorded range, because the
   * node would serve the effects of those commands too.
   */
  readonly lastIndex: number;
}

/** The latest refutation, while this node still has the results that it refers to. */
interface Bisection {
  /** The key of the leader that has refuted them. No other leader's checksums can narrow the difference. */
  readonly key: string;
  difference: Difference;
}

/** The automatic repair of one node. It does nothing unless the node has diverged. */
export class DivergenceRepair {
  readonly #deps: RepairDeps;
  #leader: Leader | null = null;
  /** The leaders under which another replay would end as before. A restart forgets them, because it can fix the class. */
  readonly #settled = new Set<string>();
  #bisection: Bisection | null = null;
  #isReplaying = false;

  constructor(deps: RepairDeps) {
    this.#deps = deps;
  }

  /** The range for which this node needs its leader's checksum, or null if it needs none. */
  get asked(): Comparison['asked'] {
    const bisection = this.#bisection;
    if (bisection !== null && bisection.key === this.#leader?.key) return firstHalfOf(bisection.difference);
    return this.#rangeToReplay;
  }

  /** The range that a replay would compare, or null if a replay cannot help now. */
  get #rangeToReplay(): Comparison['asked'] {
    const { divergence } = this.#deps.halt;
    const base = this.#deps.applier.replayBase;
    const leader = this.#leader;
    if (divergence === null || base === null || leader === null) return null;
    if (this.#isReplaying || this.#settled.has(leader.key)) return null;
    // A replay does not undo what the snapshot includes.
    if (base >= divergence.firstIndex) return null;
    const firstIndex = Math.max(base + 1, leader.lastIndex - maxAskedEntries);
    return [Math.min(firstIndex, divergence.firstIndex), leader.lastIndex];
  }

  /** Halts this node for a difference that the checksum in its leader's message has shown. */
  halt(message: Message, difference: Difference): void {
    const key = keyOf(message);
    this.#leader = null;
    this.#settled.clear();
    this.#settled.add(key);
    this.#bisection = { key, difference };
    const refutation = this.#refutationOf(difference);
    const { leader, firstIndex, lastIndex } = refutation;
    this.#deps.halt.halt({ leader, firstIndex, lastIndex, refutations: [refutation] });
  }

  /** Takes a message from the accepted leader, whose checksum may narrow a difference or start a replay. */
  observe(message: AppendEntries): void {
    const { applier, halt, failed } = this.#deps;
    const { divergence } = halt;
    if (divergence === null) return;
    const key = keyOf(message);
    if (this.#leader?.key !== key) {
      const lastIndex = Math.max(divergence.lastIndex, applier.commitIndex, message.leaderCommit);
      this.#leader = { key, lastIndex };
    }
    if (message.outcomes === undefined) return;
    if (this.#bisection?.key === key) return this.#narrow(divergence, this.#bisection, message.outcomes);
    const { told, values } = message.outcomes;
    if (told === null || this.#rangeToReplay === null) return;
    const [firstIndex, lastIndex] = told;
    // A leader has checksums only from its own start on. Later results can agree although the state is wrong.
    if (firstIndex > divergence.firstIndex || lastIndex < this.#leader.lastIndex) return;
    if (lastIndex > applier.commitIndex) return;
    this.#replay(this.#leader, { peer: message.from, firstIndex, lastIndex }, values).catch(failed);
  }

  #narrow(divergence: Divergence, bisection: Bisection, reply: Comparison): void {
    const part = narrowed(bisection.difference, reply, this.#deps.outcomes);
    if (part === null) return;
    bisection.difference = part;
    this.#deps.halt.update(withNarrowed(divergence, this.#refutationOf(part)));
  }

  async #replay(leader: Leader, range: Difference, checksum: number): Promise<void> {
    const { applier, halt, outcomes, differed } = this.#deps;
    const lastIndex: LogIndex = asLogIndex(range.lastIndex);
    this.#isReplaying = true;
    this.#bisection = null;
    await applier.replay(lastIndex, (isComplete) => {
      this.#isReplaying = false;
      const { divergence } = halt;
      invariant(divergence !== null, 'only the end of a replay ends a halt');
      const own = isComplete ? outcomes.checksumOf(range.firstIndex, lastIndex) : null;
      if (own === checksum) {
        // The next leader may run another class, so it must confirm the results itself.
        if (this.#leader !== leader) return;
        if (canConfirm(divergence, range.peer, outcomes)) halt.end(lastIndex);
      } else if (own !== null) {
        // The whole range is recorded first, because the leader may be gone before the bisection ends.
        halt.update(withRefutation(divergence, this.#refutationOf(range)));
        this.#bisection = { key: leader.key, difference: range };
        differed(range);
      }
      this.#settled.add(leader.key);
    });
  }

  #refutationOf({ peer, firstIndex, lastIndex }: Difference): Refutation {
    const checksum = this.#deps.outcomes.checksumOf(firstIndex, lastIndex);
    return { leader: peer, firstIndex, lastIndex, checksum };
  }
}

/** A leader keeps its class and its checksums from one term to the next, but not through a restart. */
function keyOf({ from, fromStore, incarnation }: Message): string {
  return `${from} ${fromStore} ${incarnation}`;
}
