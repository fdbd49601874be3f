/** Tracks the failure that a node's status shows, and decides when a crash loop begins and ends. */
import type { ErrorCode } from '../../base/errors.js';
import type { Cancel, EventLoop } from '../../base/time/event-loop.js';
import type { Failure, FailureSource } from '../../base/failure.js';
import { maxDurationMs } from '../../base/limits.js';
import { CrashLoop } from './crash-loop.js';
import type { SupervisorObservation } from './events.js';
import type { SupervisedNode } from './supervised.js';

/** Why a node cannot be counted on. */
export interface NodeFailure {
  readonly source?: FailureSource | undefined;
  readonly code: ErrorCode;
  /** The name of the system's error, such as `'ENOSPC'`. */
  readonly errno?: string | null;
  readonly reason: string;
  readonly stack?: string | undefined;
  /** `'failed'`: no restart follows. `'looping'`: restarts do not help so far. `'stopped'`: a write has failed. */
  readonly state: 'failed' | 'looping' | 'stopped';
  /** True if a node in a crash loop has started again, and has not exited by itself since. */
  readonly isRunning?: boolean;
}

/** What shows that a failure is over. A start proves that of a failed start or write, but a crash may recur. */
type Proof = 'start' | 'probation';
type Emit = (observation: SupervisorObservation, cause: number | null) => void;

export class NodeHealth {
  readonly #loop: EventLoop;
  readonly #emit: Emit;
  readonly #exits = new CrashLoop();
  #failure: Failure | null = null;
  /** The events `crashLooping` and `stabilized` report each change. */
  #state: 'stable' | 'looping' = 'stable';
  #proof: Proof = 'start';
  #cancelProbation: Cancel | null = null;

  constructor(loop: EventLoop, emit: Emit) {
    this.#loop = loop;
    this.#emit = emit;
  }

  /** The failure remains until an incarnation runs, so that health checks do not pass during each attempt. */
  get failure(): Failure | null {
    return this.#failure;
  }

  /** Why the peers should not count on this node, or null if it runs or is about to run again. */
  outage(lifecycle: SupervisedNode['lifecycle']): NodeFailure | null {
    if (this.#failure === null) return null;
    const { source, code, errno, reason } = this.#failure;
    const shown = { source, code, errno, reason };
    if (lifecycle === 'failed' || code === 'storeLost') return { ...shown, state: 'failed' };
    const isRunning = (lifecycle === 'up' || lifecycle === 'hung') && code !== 'storeFailed';
    if (this.#state === 'looping') return { ...shown, state: 'looping', isRunning };
    return code === 'storeFailed' ? { ...shown, state: 'stopped' } : null;
  }

  setFailure(failure: Failure): void {
    this.cancelProbation();
    this.#failure = failure;
  }

  recordExit(proof: Proof, launchedMs: number, stateMachineTimeoutMs: number): void {
    this.#proof = proof;
    this.#exits.recordExit(launchedMs, this.#loop.nowMs(), stateMachineTimeoutMs);
  }

  /** Records a failure after which the node is restarted. `exit` is the id of the event of its exit. */
  recordRetry(failure: Failure, exit: number | null): void {
    this.setFailure(failure);
    if (this.#state === 'looping' || !this.#exits.isLasting) return;
    this.#state = 'looping';
    this.#emit({ type: 'crashLooping', code: failure.code, ...eventFields(failure) }, exit);
  }

  /** Clears the failure once the new incarnation has run long enough to prove that the exits are over. */
  recordStart(): void {
    const probationMs = Math.min(maxDurationMs, this.#exits.probationMs);
    if (this.#proof === 'start') this.#stabilize();
    else if (probationMs > 0) this.#cancelProbation = this.#loop.after(probationMs, () => this.#stabilize());
    else if (this.#state === 'looping') this.#stabilize();
    // A single exit stays counted, because it may be the first of a loop.
    else this.#failure = null;
  }

  cancelProbation(): void {
    this.#cancelProbation?.();
  }

  forgetExits(): void {
    this.cancelProbation();
    this.#exits.reset();
    this.#proof = 'start';
    if (this.#state === 'looping') this.#emit({ type: 'stabilized' }, null);
    this.#state = 'stable';
  }

  #stabilize(): void {
    this.#failure = null;
    this.forgetExits();
  }
}

/** Returns the fields with which an event describes a failure. */
export function eventFields({
  source,
  errno,
  reason,
  stack,
}: Failure): Omit<Extract<SupervisorObservation, { type: 'failed' }>, 'type' | 'code'> {
  return {
    source,
    reason,
    ...(errno === null ? {} : { errno }),
    ...(stack === '' ? {} : { stack: stack.slice(1) }),
  };
}
