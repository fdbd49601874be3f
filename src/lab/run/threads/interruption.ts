/** Lets a throughput run that is interrupted end early with its measurements. */
import { addAbortListener } from 'node:events';
import { heldTimeout } from '../../../base/time/held-timers.js';
import { sharedNowMs } from '../../../base/time/clock.js';
import { ElectorateError } from '../../../base/errors.js';
import type { Cancel } from '../../../base/time/event-loop.js';

/** The minimum length of a shortened phase. A result needs both writes and reads. */
const minPhaseMs = 1_000;
/** How long an interrupted run may take to complete its phases and pending requests. */
const graceMs = 15_000;

/** Delays the abort of a run that has measured something, and shortens its phases instead. */
export class Interruption implements Disposable {
  readonly #discard = new AbortController();
  /** Aborts with the reason of the interruption when the run must end without a result. */
  readonly signal: AbortSignal = this.#discard.signal;
  /** Aborts at once when the run is interrupted. */
  readonly interrupted: AbortSignal;
  readonly #listener: Disposable;
  #cancelTimer: Cancel | undefined;
  #isKept = false;

  /** @param electionMs How much longer the run may take for the election after its fault. */
  constructor(interrupted: AbortSignal, electionMs: number = 0) {
    this.interrupted = interrupted;
    this.#listener = addAbortListener(interrupted, () => {
      const reason: unknown = interrupted.reason;
      const isBroken = reason instanceof ElectorateError && reason.code === 'storeFailed';
      if (this.#isKept && !isBroken)
        this.#cancelTimer = heldTimeout(graceMs + electionMs, () => this.#discard.abort(reason));
      else this.#discard.abort(reason);
    });
  }

  /** Marks the time from which the run is worth completing. */
  keepRun(): void {
    this.#isKept = true;
  }

  /** Extends the end condition of a phase that begins now, so that an interruption also ends it. */
  shorten(isOver: () => boolean): () => boolean {
    const earliestMs = sharedNowMs() + minPhaseMs;
    return () => isOver() || (this.interrupted.aborted && sharedNowMs() >= earliestMs);
  }

  [Symbol.dispose](): void {
    this.#listener[Symbol.dispose]();
    this.#cancelTimer?.();
  }
}
