/**
 * Ends the halt of a diverged follower if its cause is gone, as after the rollout of a class that changes a result.
 * The follower asks each new leader for one checksum, rebuilds its state from its snapshot and log, and resumes if its
 * own checksum is the same. A diverged leader sends no checksums, so it cannot confirm anything.
 */
import { asLogIndex, type LogIndex } from '../../../raft/brands.js';
import type { AppendEntries, Comparison, Message } from '../../../raft/messages.js';
import { maxAskedEntries, type Difference, type Outcomes } from '../../machine/outcomes.js';
import type { Applier } from './applier.js';
import type { DivergenceHalt } from './divergence-halt.js';

interface RepairDeps {
  readonly applier: Pick<Applier, 'commitIndex' | 'replayBase' | 'replay'>;
  readonly halt: Pick<DivergenceHalt, 'divergence' | 'widen' | 'end'>;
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

/** The automatic repair of one node. It does nothing unless the node has diverged. */
export class DivergenceRepair {
  readonly #deps: RepairDeps;
  #leader: Leader | null = null;
  /** The leaders under which another replay would end as before. A restart forgets them, because it can fix the class. */
  readonly #settled = new Set<string>();
  #isReplaying = false;

  constructor(deps: RepairDeps) {
    this.#deps = deps;
  }

  /** The range for which this node needs its leader's checksum, or null if a replay cannot help now. */
  get asked(): Comparison['asked'] {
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

  /** Takes the message whose checksum has halted this node. */
  haltedBy(message: Message): void {
    this.#leader = null;
    this.#settled.clear();
    this.#settled.add(keyOf(message));
  }

  /** Takes a message from the accepted leader, and starts a replay if its checksum can prove the result. */
  observe(message: AppendEntries): void {
    const { applier, halt, failed } = this.#deps;
    const { divergence } = halt;
    if (divergence === null) return;
    const key = keyOf(message);
    if (this.#leader?.key !== key) {
      const lastIndex = Math.max(divergence.lastIndex, applier.commitIndex, message.leaderCommit);
      this.#leader = { key, lastIndex };
    }
    const { told = null, values } = message.outcomes ?? {};
    // A leader of 1.4.0 sends no `values`, and its checksum leaves some results out.
    if (told === null || values === undefined || this.asked === null) return;
    const [firstIndex, lastIndex] = told;
    // A leader has checksums only from its own start on. Later results can agree although the state is wrong.
    if (firstIndex > divergence.firstIndex || lastIndex < this.#leader.lastIndex) return;
    if (lastIndex > applier.commitIndex) return;
    this.#replay(this.#leader, { peer: message.from, firstIndex, lastIndex }, values).catch(failed);
  }

  async #replay(leader: Leader, range: Difference, checksum: number): Promise<void> {
    const { applier, halt, outcomes, differed } = this.#deps;
    const lastIndex: LogIndex = asLogIndex(range.lastIndex);
    this.#isReplaying = true;
    await applier.replay(lastIndex, (isComplete) => {
      this.#isReplaying = false;
      const own = isComplete ? outcomes.checksumOf(range.firstIndex, lastIndex) : null;
      if (own === checksum) {
        // The next leader may run another class, so it must confirm the results itself.
        if (this.#leader !== leader) return;
        halt.end(lastIndex);
      } else if (own !== null) {
        halt.widen(range);
        differed(range);
      }
      this.#settled.add(leader.key);
    });
  }
}

/** A leader keeps its class and its checksums from one term to the next, but not through a restart. */
function keyOf({ from, fromStore, incarnation }: Message): string {
  return `${from} ${fromStore} ${incarnation}`;
}
