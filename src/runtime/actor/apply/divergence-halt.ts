/**
 * Halts a node whose results have differed from its leader's, and records that in its store. A restart alone must not
 * end the halt, because the node would serve the same wrong state again.
 */
import { messageOf } from '../../../base/errors.js';
import { waits } from '../../../base/text/waits.js';
import type { Cancel, EventLoop } from '../../../base/time/event-loop.js';
import { asLogIndex, type LogIndex } from '../../../raft/brands.js';
import type { Divergence, Store } from '../../storage/store.js';
import type { ActorEvent } from '../node-events.js';
import type { Applier } from './applier.js';

/** How often the node tries again to record a halt that its store has refused. */
const retryMs = 1_000;

interface HaltDeps {
  readonly loop: Pick<EventLoop, 'after'>;
  readonly store: Pick<Store, 'initial' | 'haltFile' | 'recordDivergence' | 'clearDivergence'>;
  readonly applier: Pick<Applier, 'appliedIndex' | 'snapshotIndex' | 'haltDiverged' | 'resume'>;
  report(event: ActorEvent): void;
}

/**
 * The halt of one node for a divergence. It lasts until `DivergenceRepair` ends it, or the node starts with a store that
 * has no record of it.
 */
export class DivergenceHalt {
  readonly #deps: HaltDeps;
  /** The event that describes the halt, or null if the node has not diverged. */
  #event: ActorEvent | null = null;
  #divergence: Divergence | null = null;
  #cancelRetry: Cancel | null = null;

  /** Halts at once if the store has a record, because a query can arrive before the node begins. */
  constructor(deps: HaltDeps) {
    this.#deps = deps;
    const { divergence } = deps.store.initial;
    if (divergence !== undefined) this.#haltApplier(divergence === 'unreadable' ? null : divergence, null);
  }

  get isHalted(): boolean {
    return this.#event !== null;
  }

  /** The recorded range, or null if the node has not diverged or the record is unreadable. */
  get divergence(): Divergence | null {
    return this.#divergence;
  }

  /** Reports a halt of an earlier incarnation. The actor calls this when the node begins. */
  begin(): void {
    if (this.#event !== null) this.#deps.report(this.#event);
  }

  /** Halts the node. The record is written first, so that a crash cannot undo a halt that was reported. */
  halt(divergence: Divergence): void {
    if (this.#event !== null) return;
    this.#deps.report(this.#haltApplier(divergence, this.#record(divergence)));
  }

  /** Replaces the record of a halted node. */
  update(divergence: Divergence): void {
    this.#divergence = divergence;
    this.#record(divergence);
  }

  /** Resumes the node after `index`. It stays halted if the record cannot be deleted, because a restart would halt it. */
  end(index: LogIndex): void {
    try {
      this.#deps.store.clearDivergence();
    } catch {
      return;
    }
    this.#cancelRetry?.();
    this.#event = null;
    this.#divergence = null;
    this.#deps.applier.resume(index);
    this.#deps.report({ type: 'machineResumed', wasDiverged: true });
  }

  close(): void {
    this.#cancelRetry?.();
  }

  /**
   * Returns null, or the reason why the store has refused the record. That must not fail the node, because its next
   * incarnation would not be halted.
   */
  #record(divergence: Divergence): string | null {
    this.#cancelRetry?.();
    try {
      this.#deps.store.recordDivergence(divergence);
      return null;
    } catch (error) {
      this.#cancelRetry = this.#deps.loop.after(retryMs, () => void this.#record(divergence));
      return messageOf(error);
    }
  }

  #haltApplier(divergence: Divergence | null, writeError: string | null): ActorEvent {
    const { applier, store } = this.#deps;
    const index = asLogIndex(divergence?.firstIndex ?? applier.appliedIndex + 1);
    const isInSnapshot = applier.snapshotIndex >= index;
    const waitsFor = waits.repair({ divergence, file: store.haltFile ?? null, isInSnapshot, writeError });
    applier.haltDiverged(waitsFor);
    this.#divergence = divergence;
    this.#event = { type: 'machineHalted', index, waitsFor, isDiverged: true };
    return this.#event;
  }
}
