/** Decides what follows each failure of one node: a restart after a delay, or none. It has no clock or timer. */
import { inContext, type Failure } from '../../base/failure.js';
import { fullDiskRetryMs } from '../../base/limits.js';
import type { RestartLimits } from '../../base/options/cluster-options.js';
import type { NodeId } from '../../raft/brands.js';
import { isDiskFull, isPassing, isVerdictOnStore } from './passing-failure.js';
import { restartDelayMs } from './restart-policy.js';

/** The next state of a node, and the failure that its status shows there. */
export type Plan = { readonly failure: Failure } & (
  | { readonly next: 'restarting'; readonly delayMs: number }
  | { readonly next: 'down' | 'failed' }
);

/** Who deals with a failure. */
type Phase =
  /** The node has never participated, and every failure is final. */
  | 'firstStart'
  /** The node has never participated, and its caller tries again after a failure that may pass. */
  | 'retriedStart'
  /** The node has participated, so the supervisor restarts it. */
  | 'supervised'
  /** The node never starts again. */
  | 'stopped';

export class RestartPlanner {
  readonly #id: NodeId;
  readonly #limits: RestartLimits | null;
  #phase: Phase = 'firstStart';
  /** The kind of the latest failure since the node last started. */
  #latest: 'none' | 'passing' | 'lasting' = 'none';
  /** The times of the exits that count against the limits. */
  #exitsMs: number[] = [];

  constructor(id: NodeId, limits: RestartLimits | null) {
    this.#id = id;
    this.#limits = limits;
  }

  get phase(): Phase {
    return this.#phase;
  }

  enter(phase: Phase): void {
    if (this.#phase !== 'stopped') this.#phase = phase;
    if (phase === 'supervised') this.#latest = 'none';
  }

  forgetExits(): void {
    this.#exitsMs = [];
  }

  /** Plans a retry without a limit if the failure may pass, and otherwise returns null. Call it once per failure. */
  afterPassing(failure: Failure): Plan | null {
    if (this.#limits === null || this.#phase === 'firstStart' || this.#phase === 'stopped') return null;
    // A shortage that ends during a start can leave an error that does not name it, so one more attempt follows.
    const followsPassing = this.#latest === 'passing' && !isVerdictOnStore(failure);
    this.#latest = isPassing(failure) ? 'passing' : 'lasting';
    if (this.#latest === 'lasting' && !followsPassing) return null;
    const what = isDiskFull(failure)
      ? 'is waiting for free disk space'
      : 'is retrying after a failure that may pass';
    const code = failure.source === 'stateMachine' ? 'stateMachineFailed' : 'storeFailed';
    const shown = inContext(`Node ${this.#id} ${what}`, failure, code);
    return this.#phase === 'supervised'
      ? { next: 'restarting', delayMs: fullDiskRetryMs, failure: shown }
      : { next: 'down', failure: shown };
  }

  /** Counts an exit against the restart limits. */
  afterCrash(failure: Failure, nowMs: number): Plan {
    const count = this.#exitsMs.push(nowMs);
    const limits = this.#phase === 'supervised' ? this.#limits : null;
    const delayMs = limits === null ? null : restartDelayMs(this.#exitsMs, limits);
    const what = delayMs === null ? `is not running: unplanned exit number ${count}` : 'exited unexpectedly';
    const shown = inContext(`Node ${this.#id} ${what}`, failure, 'nodeDown');
    return delayMs === null
      ? { next: 'failed', failure: shown }
      : { next: 'restarting', delayMs, failure: shown };
  }
}
