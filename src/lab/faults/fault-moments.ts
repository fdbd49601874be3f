/**
 * Chooses when the faults of a run are injected under a periodic load, for `bench` and `stress`, and for clusters and
 * systems alike. It does no I/O, and all times are in ms on the caller's clock.
 */
import { seedOf } from '../../base/random-streams.js';
import { declaredLoads } from '../contention/contentions.js';
import { createRandom, drawBetween } from '../../raft/random.js';
import { isLoadedBench, type Cell } from '../model/cell.js';
import type { CellResult } from '../result/result.js';
import { nextHeartbeatPhase } from './heartbeat-phase.js';

/** After this many dropped trials in a row, a fault does not wait, so that a load that deposes every leader gets a result. */
const maxDropsInRow = 3;

/**
 * Faults that keep a rate cover the period in rounds of at least this many. A smaller round leaves too little choice to
 * keep the rate, and a short run would not complete a larger one.
 */
const minRoundSize = 6;

/** The moments of this many trials always span a whole period, and so a pause. */
const trialsPerPeriod = 3;

/**
 * The moments of one run. Their phases in the load's period follow from the seed, and not from when the members are
 * ready, because members become ready just when a pause ends.
 */
export class FaultMoments {
  readonly #periodMs: number;
  readonly #everyMs: number;
  #share: number;
  /** The phases that the current round has yet to use, as times since `#originMs`. */
  #phasesMs: number[] = [];
  #originMs: number | null = null;
  /** When the next fault should come to keep the rate, as a time since `#originMs`. */
  #dueMs: number;
  #hasSample = false;
  #dropsInRow = 0;

  /** @param everyMs The mean interval between two faults, or 0 if they keep no rate. */
  constructor(cell: Pick<Cell, 'contention'>, seed: number, everyMs = 0) {
    const random = createRandom(seedOf(seed, 'fault moments'));
    this.#periodMs = loadPeriodsOf(cell).fixedMs;
    this.#everyMs = everyMs;
    this.#share = drawBetween(random, 0, 1);
    this.#dueMs = everyMs * drawBetween(random, 0, 1);
  }

  /**
   * Returns the moment of the next fault, or null if the fault need not wait. From this call until the fault, the caller
   * must not wait for any member, because a paused member would move the fault to the end of its pause.
   * @param readyMs The earliest possible moment.
   * @param endMs The end of the run. A run without a sample gets a moment before it.
   */
  choose(readyMs: number, endMs: number = Infinity): number | null {
    const periodMs = this.#periodMs;
    if (periodMs === 0 || this.#dropsInRow >= maxDropsInRow) return null;
    const originMs = (this.#originMs ??= readyMs);
    if (this.#phasesMs.length === 0) this.#phasesMs = this.#nextRound();
    const dueMs = originMs + this.#dueMs;
    const fromMs = Math.max(readyMs, dueMs - Math.min(periodMs, this.#everyMs) / 2);
    const waitsMs = this.#phasesMs.map((phaseMs) => modulo(originMs + phaseMs - fromMs, periodMs));
    const waitMs = waitsMs.reduce((a, b) => Math.min(a, b));
    this.#phasesMs.splice(waitsMs.indexOf(waitMs), 1);
    this.#dueMs += this.#everyMs;
    const momentMs = fromMs + waitMs;
    return this.#hasSample ? momentMs : readyMs + ((momentMs - readyMs) % Math.max(1, endMs - readyMs));
  }

  /** Records whether a trial gave a sample, or was dropped because the leader had changed. */
  record(isSample: boolean): void {
    this.#hasSample ||= isSample;
    this.#dropsInRow = isSample ? 0 : this.#dropsInRow + 1;
  }

  /** Returns evenly spaced phases, which fall between those of the earlier rounds. */
  #nextRound(): number[] {
    const perPeriod = this.#periodMs / this.#everyMs;
    const size = this.#everyMs === 0 ? 1 : Math.round(perPeriod * Math.ceil(minRoundSize / perPeriod));
    this.#share = nextHeartbeatPhase(this.#share);
    return Array.from({ length: size }, (_, at) => ((at + this.#share) * this.#periodMs) / size);
  }
}

/**
 * Yields how long each trial of a benchmark's turn waits before its members settle. A load that follows the leader
 * needs this: it restarts its cycle at each new leader, and would depose most leaders that wait after they have settled.
 * The first wait is a whole period if the turn could otherwise end without a pause that verifies the load.
 */
export function* waitsBeforeSettling(cell: Cell, seed: number, elections: number): Generator<number, never> {
  const [{ fixedMs, followingMs }, random] = [loadPeriodsOf(cell), createRandom(seedOf(seed, 'load phase'))];
  yield Math.max(followingMs, elections < trialsPerPeriod ? fixedMs : 0);
  for (;;) yield followingMs * drawBetween(random, 0, 1);
}

/** Returns how this release times the faults of a case, or undefined if no load affects that. */
export function faultTimingOf(cell: Cell): CellResult['faultTiming'] {
  if (cell.fault === null) return undefined;
  const { fixedMs, followingMs } = loadPeriodsOf(cell);
  if (fixedMs > 0) return 'spread';
  return followingMs > 0 && isLoadedBench(cell) ? 'afterFirstPause' : undefined;
}

/** Returns the longest period of the loads that stay in place, and of those that follow the leader. 0 means none. */
export function loadPeriodsOf({ contention }: Pick<Cell, 'contention'>): {
  readonly fixedMs: number;
  readonly followingMs: number;
} {
  const loads = declaredLoads(contention ?? 'none');
  const longestMs = (follows: boolean): number =>
    Math.max(
      0,
      ...loads.map(({ periodMs = 0, followsLeader }) => (followsLeader === follows ? periodMs : 0)),
    );
  return { fixedMs: longestMs(false), followingMs: longestMs(true) };
}

function modulo(value: number, divisor: number): number {
  return ((value % divisor) + divisor) % divisor;
}
