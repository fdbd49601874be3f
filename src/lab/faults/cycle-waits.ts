/**
 * Spreads the faults over the cycle of a service, such as the renewals of its lease. That cycle often begins with the
 * last failover, so equal rests would put every fault at the same point of it. It does no I/O.
 */
import { streamOf } from '../../base/random-streams.js';
import { drawBetween, type RandomState } from '../../raft/random.js';
import { isBuiltIn, type Cell } from '../model/cell.js';
import { nextHeartbeatPhase } from './heartbeat-phase.js';

/**
 * The cycle is unknown, so the waits span this many of the longest failover. One is too few for followers that poll for
 * a lock in step: their failover is only the remainder of a cycle, so no wait would ever reach the next one.
 */
const failoversPerSpan = 2;

/**
 * Each wait moves by up to this random share of the span. Evenly spread waits alone fall on nearly one point of a cycle
 * that fits 8, 13 or 21 times into the span.
 */
const jitterShare = 1 / 8;

/**
 * Whether a case needs these waits. The cycle of a built-in system is its heartbeat, which the rests cover.
 * @param system The value of `--system`, or the name of the adapter.
 */
export function needsCycleWaits(system: string, cell: Cell): boolean {
  return cell.fault !== null && !isBuiltIn(system);
}

/** The waits before the faults of one turn. They are all 0 unless the case has `spreadsFaults`. */
export class CycleWaits {
  readonly #isEnabled: boolean;
  readonly #random: RandomState;
  #share: number;
  #longestFailoverMs: number;

  /** @param longestFailoverMs The longest election latency of the case's earlier turns. */
  constructor({ system }: Pick<Cell, 'system'>, seed: number, longestFailoverMs = 0) {
    this.#isEnabled = system?.spreadsFaults === true;
    this.#random = streamOf(seed, 'cycle waits');
    this.#share = drawBetween(this.#random, 0, 1);
    this.#longestFailoverMs = longestFailoverMs;
  }

  /** Returns how long the next fault waits in addition to its rest, in ms. */
  next(): number {
    if (!this.#isEnabled) return 0;
    this.#share = nextHeartbeatPhase(this.#share);
    const share = (this.#share + drawBetween(this.#random, 0, jitterShare)) % 1;
    return share * failoversPerSpan * this.#longestFailoverMs;
  }

  /** Records the election latency after a fault. It is null if no leader followed, which says nothing about the cycle. */
  record(electedMs: number | null): void {
    this.#longestFailoverMs = Math.max(this.#longestFailoverMs, electedMs ?? 0);
  }
}
