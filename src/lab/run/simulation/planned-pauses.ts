/** Plans the pauses of a simulated load, from its duty cycle or from its file. No side effects. */
import { drawGapMs } from '../../../base/options/delay.js';
import { seedOf, streamOf } from '../../../base/random-streams.js';
import { attemptsPerPeriod, startsOf } from '../../../cluster/pause-schedule.js';
import { invariant } from '../../../raft/invariant.js';
import { drawBetween } from '../../../raft/random.js';
import type { ReadPauseFile } from '../../load/pause-file.js';
import { canonicalText, type Load } from '../../load/load.js';
import { minRestHeartbeats } from '../../result/cases/load-timing.js';

/** One pause. Its times count from the beginning of the schedule. */
export interface PlannedPause {
  readonly dueMs: number;
  /** The pause begins this much later, so that an exact period does not lock onto the heartbeats. */
  readonly delayMs: number;
  readonly lengthMs: number;
  /** The planned time from its end until the next pause. */
  readonly restMs: number;
  /** While no node leads, a pause of the current leader is tried at this interval, until `latestMs`. */
  readonly retryMs: number;
  readonly latestMs: number;
}

/** The part of a schedule that one of its targets gets. */
interface Turn {
  readonly seed: number;
  readonly turn: number;
  readonly turns: number;
  readonly fromMs: number;
}

/**
 * Even a pause that must keep its time gets this much of a random delay. As the jitter of real timers does, it decides
 * between a pause and a heartbeat that are due at the same moment.
 */
export const jitterMs = 0.01;

/**
 * All periods of a load are alike, so at most this many are drawn before `fromMs`. A frequent load beside a daily one
 * would otherwise draw millions in each trial.
 */
const maxDrawnPeriods = 256;

/** @param delayOf Returns the delay of a pause with an exact period that ends at this time. */
export function* planCycle(
  load: Load,
  { seed, turn, turns, fromMs }: Turn,
  delayOf: (endMs: number) => number,
): Generator<PlannedPause, never> {
  const { cycle } = load;
  invariant(cycle !== null, 'a pause without a file has a cycle');
  const text = canonicalText(load);
  const { forMs, everyMs } = cycle;
  const skippedMs = everyMs * Math.max(0, Math.floor(fromMs / everyMs) - maxDrawnPeriods);
  const starts = startsOf(cycle, seedOf(seed, text), turn, turns);
  const lengths = streamOf(seed, `lengths of ${text} for target ${turn}`);
  for (let dueMs = -Infinity; ;) {
    const nextMs = skippedMs + starts.next().value;
    if (dueMs >= fromMs)
      yield {
        dueMs,
        delayMs: cycle.random ? 0 : delayOf(dueMs + forMs),
        // A pause that is left out uses up its length too, so that all cases of a sweep get the same ones.
        lengthMs: cycle.hasRandomLength ? drawGapMs(forMs, lengths) : forMs,
        restMs: nextMs - dueMs - forMs,
        retryMs: everyMs / attemptsPerPeriod,
        latestMs: nextMs,
      };
    dueMs = nextMs;
  }
}

/**
 * Repeats a file for ever. If `fromMs` joins the schedule during a pause, the remainder of that pause comes first.
 * @param electionLimitMs How long a pause waits for a leader. Unlike a periodic one, it is not left out for the next.
 */
export function* planFile(
  load: Load,
  { seed, turn, turns, fromMs }: Turn,
  heartbeatMs: number,
  electionLimitMs: number,
): Generator<PlannedPause, never> {
  const { file } = load;
  invariant(file !== undefined && 'startsMs' in file, 'a resolved case has the pauses of its files');
  const { startsMs, lengthsMs, count, durationMs } = file as ReadPauseFile;
  const random = streamOf(seed, `replay of ${canonicalText(load)} for target ${turn}`);
  const offsetMs = turns === 1 ? 0 : drawBetween(random, 0, durationMs);
  const startOf = (at: number): number =>
    Math.floor(at / count) * durationMs + (startsMs[at % count] as number) - offsetMs;
  const lengthOf = (at: number): number => lengthsMs[at % count] as number;
  // A whole run takes no remainder, because it has that pause at its end.
  const isAhead = (at: number): boolean => startOf(at) + (fromMs > 0 ? lengthOf(at) : 0) > fromMs;
  let burstDelayMs = 0;
  for (let at = firstWhere(isAhead, count * (Math.ceil(fromMs / durationMs) + 2)); ; at += 1) {
    const dueMs = Math.max(fromMs, startOf(at));
    const nextMs = startOf(at + 1);
    const lengthMs = lengthOf(at) - (dueMs - startOf(at));
    const restMs = nextMs - dueMs - lengthMs;
    yield {
      dueMs,
      delayMs: burstDelayMs + drawBetween(random, 0, jitterMs),
      lengthMs,
      restMs,
      retryMs: Math.min(electionLimitMs, Math.max(heartbeatMs, nextMs - dueMs)) / attemptsPerPeriod,
      latestMs: dueMs + electionLimitMs,
    };
    // Rounded starts would lock onto the heartbeats too. The pauses of a burst share a delay, and so keep their rests.
    if (restMs >= minRestHeartbeats * heartbeatMs) burstDelayMs = drawBetween(random, 0, heartbeatMs);
  }
}

/** Finds by bisection the first index at which a condition holds. It must hold from there up to `last`. */
function firstWhere(holds: (at: number) => boolean, last: number): number {
  let low = 0;
  let high = last;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
