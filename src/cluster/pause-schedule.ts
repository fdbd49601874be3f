/**
 * The schedule of a periodic load. It is fixed when the load begins, so no election, restart or late timer changes how
 * often the load is active. A pause is one active phase of the load, such as a block, a disk stall or a suspension.
 */
import { drawGapMs } from '../base/options/delay.js';
import type { EventLoop } from '../base/time/event-loop.js';
import { createRandom, drawBetween } from '../raft/random.js';
import { minRestShare } from '../base/limits.js';

/**
 * A load that is active for `forMs` of every `everyMs`. With `random`, the intervals are random with the same
 * mean.
 */
export interface DutyCycle {
  readonly forMs: number;
  readonly everyMs: number;
  readonly random: boolean;
  /** Set if the lengths are exponentially distributed with the mean `forMs`. Only a simulation supports that. */
  readonly hasRandomLength?: true;
}

interface Schedule<Target> {
  readonly cycle: DutyCycle;
  /** The seed for random intervals. */
  readonly seed: number;
  readonly loop: EventLoop;
  /**
   * The targets take turns, and each gets one pause per period: in rotation, or with `random` on average and in a
   * random order. A function is called when its pause is due. While it returns null, as when no node leads, the pause
   * is postponed.
   */
  readonly targets: readonly (() => Target | null)[];
}

/** A pause that has begun. */
export interface BegunPause<Target> {
  readonly target: Target;
  /** The position of the target among those that take turns. */
  readonly turn: number;
  /** When the pause was due, in ms since the load began. */
  readonly dueMs: number;
  readonly fromMs: number;
  /** When the pause ends if it lasts its planned length. */
  readonly untilMs: number;
  readonly isOver: boolean;
}

/** A running schedule. */
interface ScheduledPauses<Target> {
  /** Returns the recent pauses of each target, also after `end`. */
  pauses(): BegunPause<Target>[];
  end(): Promise<void>;
}

/** The number of recent pauses that are kept for each target. Only those around the end of a run are needed. */
export const keptPauses = 256;

/**
 * A postponed pause is tried this often per period. If it began with the next leader's election instead, it would
 * prolong every failover that it had waited for.
 */
export const attemptsPerPeriod = 10;

/**
 * Calls `pause` on the schedule until `end`, which waits for the running calls and rejects if one threw. A late pause
 * keeps its length, and is left out only if its target's next one is due.
 * @param pause Should take the cycle's `forMs`, and end early when the signal aborts.
 */
export function schedulePauses<Target>(
  schedule: Schedule<Target>,
  pause: (target: Target, signal: AbortSignal) => void | Promise<void>,
): ScheduledPauses<Target> {
  const { cycle, loop, targets } = schedule;
  const originMs = loop.nowMs();
  const elapsedMs = (): number => loop.nowMs() - originMs;
  const logs: BegunPause<Target>[][] = [];
  const run = async (find: () => Target | null, turn: number, signal: AbortSignal): Promise<void> => {
    const starts = startsOf(cycle, schedule.seed, turn, targets.length);
    let dueMs = starts.next().value;
    let nextMs = starts.next().value;
    let earliestMs = 0;
    const log: BegunPause<Target>[] = [];
    logs.push(log);
    while (await passedOn(loop, Math.max(dueMs, earliestMs) - elapsedMs(), signal)) {
      while (nextMs <= elapsedMs()) [dueMs, nextMs] = [nextMs, starts.next().value];
      const target = find();
      if (target === null) {
        const retryMs = elapsedMs() + cycle.everyMs / attemptsPerPeriod;
        earliestMs = Math.min(nextMs, retryMs);
        if (retryMs < nextMs) continue;
      } else {
        const fromMs = loop.nowMs();
        const begun = { target, turn, dueMs, fromMs, untilMs: fromMs + cycle.forMs, isOver: false };
        if (log.push(begun) > keptPauses) log.shift();
        try {
          await pause(target, signal);
        } finally {
          begun.isOver = true;
        }
        earliestMs = elapsedMs() + minRestShare * (nextMs - dueMs - cycle.forMs);
      }
      [dueMs, nextMs] = [nextMs, starts.next().value];
    }
  };
  const runs = targets.map((find, turn) => {
    const ended = new AbortController();
    return { ended, done: run(find, turn, ended.signal) };
  });
  const outcomes = Promise.allSettled(runs.map(({ done }) => done));
  return {
    pauses: () => logs.flat(),
    async end() {
      for (const { ended } of runs) ended.abort();
      for (const outcome of await outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    },
  };
}

/** Yields when each pause of one of `turns` targets is due, in ms since the load began, for both engines. */
export function* startsOf(
  cycle: DutyCycle,
  seed: number,
  turn: number,
  turns: number,
): Generator<number, never> {
  const { forMs, everyMs } = cycle;
  const turnMs = everyMs / turns;
  if (!cycle.random) {
    // The first target's pauses end with the periods, so a run of N periods has N whole pauses.
    const firstMs = (2 * everyMs - forMs - turn * turnMs) % everyMs;
    for (let period = 0; ; period += 1) yield firstMs + period * everyMs;
  }
  // All targets draw the same sequence, whose pauses overlap only if fixed ones would. Each goes to a random target,
  // because in a rotation the turn of a new leader would always come before that of the old one.
  const random = createRandom(seed);
  const minStepMs = forMs <= turnMs ? forMs : forMs / turns;
  const drawTarget = (): number => (turns === 1 ? 0 : Math.floor(drawBetween(random, 0, turns)));
  const pausedUntilMs = Array.from({ length: turns }, () => -Infinity);
  for (let atMs = -minStepMs; ;) {
    atMs += minStepMs + drawGapMs(turnMs - minStepMs, random);
    let target = drawTarget();
    // The minimum step leaves at least one target free, up to a rounding error.
    while ((pausedUntilMs[target] as number) > atMs + roundingErrorMs) target = drawTarget();
    pausedUntilMs[target] = atMs + forMs;
    if (target === turn) yield atMs;
  }
}

const roundingErrorMs = 0.001;

/** Sleeps for `ms` on an event loop. Returns false if the signal aborted first. */
export function passedOn(loop: EventLoop, ms: number, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve(false);
    const end = (): void => {
      cancel();
      signal.removeEventListener('abort', end);
      resolve(!signal.aborted);
    };
    const cancel = loop.after(Math.max(0, ms), end);
    signal.addEventListener('abort', end);
  });
}
