/** Helpers for loads that run until they are stopped, continuously or periodically. */
import { heldTimeout } from '../../base/time/held-timers.js';
import { drawGapMs } from '../../base/options/delay.js';
import { createRandom } from '../../raft/random.js';
import type { DutyCycle } from './level.js';

export interface RunningLoad {
  /** Stops the load and waits for its cleanup. Then rejects if the load failed while it was running. */
  end(): Promise<void>;
}

/** Stops all loads in reverse order. One failure does not keep the others from stopping. */
export async function endAll(all: readonly RunningLoad[]): Promise<PromiseSettledResult<void>[]> {
  return await Promise.allSettled(all.toReversed().map((one) => one.end()));
}

/**
 * Alternates between a pause and `act` until stopped. `end()` waits for a running `act`, and rejects if one
 * threw.
 *
 * @param seed The seed for random pauses, which have the same mean as fixed ones.
 * @param act Should take the cycle's `forMs`, and end early when the signal aborts.
 * @param firstRestMs The length of the first pause, unless pauses are random.
 */
export function repeat(
  { forMs, everyMs, random }: DutyCycle,
  seed: number,
  act: (signal: AbortSignal) => void | Promise<void>,
  firstRestMs: number = everyMs - forMs,
): RunningLoad {
  const ended = new AbortController();
  const { signal } = ended;
  const restMs = everyMs - forMs;
  const drawn = random ? createRandom(seed) : null;
  const run = async (): Promise<void> => {
    let fixedMs = firstRestMs;
    while (await passed(drawn === null ? fixedMs : drawGapMs(restMs, drawn), signal)) {
      await act(signal);
      fixedMs = restMs;
    }
  };
  const done = run();
  done.catch(() => {});
  return {
    async end() {
      ended.abort();
      await done;
    },
  };
}

/** Sleeps for `ms`. Returns false if the signal aborted first. */
export function passed(ms: number, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve(false);
    const end = (): void => {
      cancel();
      signal.removeEventListener('abort', end);
      resolve(!signal.aborted);
    };
    const cancel = heldTimeout(ms, end);
    signal.addEventListener('abort', end);
  });
}
