/**
 * Recognizes a node that keeps exiting. The restart limit alone misses it if each incarnation lives for a few seconds,
 * for example because it replays a long log before the command that kills it.
 */

/** A node is in a crash loop after this many exits in a row, if they span at least `loopMs`. */
const loopExits = 3;
/** With the default limits, a faster loop has ended or exhausted `restart.maxRestarts` by then. */
const loopMs = 5_000;
/** An incarnation that lived longer than this, and than its calls may take, was not part of a loop. */
const maxLifeMs = 60_000;
const minProbationMs = 2_000;

/** Counts the consecutive unplanned exits of one node. Times are in ms on one clock. */
export class CrashLoop {
  #exits = 0;
  #firstExitMs = 0;
  #lastExitMs = 0;
  #lastLifeMs = 0;

  /** Whether the node has exited so often and for so long that callers should no longer wait for it. */
  get isLasting(): boolean {
    return this.#exits >= loopExits && this.#lastExitMs - this.#firstExitMs >= loopMs;
  }

  /**
   * How long the next incarnation must run before the node counts as healthy. It must clearly outlive the last one,
   * which may have looked just as healthy until it exited. A single exit needs no such proof.
   */
  get probationMs(): number {
    return this.#exits < 2 ? 0 : Math.max(minProbationMs, 2 * this.#lastLifeMs);
  }

  recordExit(launchedMs: number, exitMs: number, stateMachineTimeoutMs: number): void {
    this.#lastLifeMs = exitMs - launchedMs;
    if (this.#lastLifeMs > Math.max(maxLifeMs, 3 * stateMachineTimeoutMs)) this.reset();
    if (this.#exits === 0) this.#firstExitMs = exitMs;
    this.#exits += 1;
    this.#lastExitMs = exitMs;
  }

  reset(): void {
    this.#exits = 0;
  }
}
