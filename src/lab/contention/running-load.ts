/** Helpers for loads that run until they are stopped, continuously or periodically. */
import { heldEventLoop } from '../../base/time/held-timers.js';
import { passedOn, schedulePauses, type BegunPause, type DutyCycle } from '../../cluster/pause-schedule.js';

export interface RunningLoad {
  /** Stops the load and waits for its cleanup. Then rejects if the load failed while it was running. */
  end(): Promise<void>;
  /** Returns the recent pauses of a periodic load, also after its end. A target of null stands for all nodes. */
  readonly pauses?: (() => Promise<readonly BegunPause<readonly string[] | null>[]>) | undefined;
}

/** Stops all loads in reverse order. One failure does not keep the others from stopping. */
export async function endAll(all: readonly RunningLoad[]): Promise<PromiseSettledResult<void>[]> {
  return await Promise.allSettled(all.toReversed().map((one) => one.end()));
}

/**
 * Runs the pauses of a load that has no selector, from the caller's thread. See {@link schedulePauses}.
 * @param halted The nodes that a pause halts, or null for all.
 */
export function repeat(
  cycle: DutyCycle,
  seed: number,
  pause: (signal: AbortSignal) => void | Promise<void>,
  halted: readonly string[] | null = null,
): RunningLoad {
  const { end, pauses } = schedulePauses(
    { cycle, seed, loop: heldEventLoop, targets: [() => 'all'] },
    (_, signal) => pause(signal),
  );
  return { end, pauses: async () => Array.from(pauses(), (each) => ({ ...each, target: halted })) };
}

/** Sleeps for `ms`. Returns false if the signal aborted first. */
export function passed(ms: number, signal: AbortSignal): Promise<boolean> {
  return passedOn(heldEventLoop, ms, signal);
}
