/**
 * Compares the slowest elections of two cases. Split votes and lost messages delay some elections by a whole timeout,
 * and leave the median alone. No side effects.
 */
import { chanceAbove, differenceOf } from '../statistics/difference.js';
import { latenciesOf, measuredFaults } from './latency.js';
import type { CellResult } from '../format/result.js';
import { inOrder, median, minSamplesForP99, nearestRank } from '../statistics/statistics.js';

/** Two cases, of which one has significantly more slow elections. */
export interface TailDifference {
  readonly longer: CellResult;
  readonly shorter: CellResult;
  /** An election is slow above this latency. A fault without a leader is always slow. */
  readonly slowMs: number;
  /** The share of slow elections in each case. */
  readonly shares: readonly [longer: number, shorter: number];
}

/** An election is slow above this multiple of the other case's p90, which the jitter of the timeouts rarely reaches. */
const slowFactor = 1.25;

/** With fewer elections, the p90 is the maximum, and a case has no tail beyond it. */
const minElections = 10;

/** Very large samples make any difference significant, so the shares must also have this ratio. */
const minShareRatio = 1.25;

/** The test without the worst turn is less strict, because leaving that turn out also weakens a real tail. */
const riskWithoutWorstTurn = 0.025;

/** In a case with only one cluster, this share of the elections stands in for a turn. */
const turnShare = 0.2;

/**
 * Returns null unless Fisher's exact test shows that one case has more slow elections. A large shift of all elections
 * counts too. If the distributions cross, the slower elections decide.
 * @param risk The accepted probability of a false alarm, for both directions together.
 */
export function compareTails(a: CellResult, b: CellResult, risk: number): TailDifference | null {
  const found = [excessOf(a, b, risk / 2), excessOf(b, a, risk / 2)].filter((each) => each !== null);
  return found.toSorted((one, other) => other.slowMs - one.slowMs)[0] ?? null;
}

/**
 * Whether a tail stays longer after its case is scaled down to the median of the other. If so, neither a constant delay
 * nor a common factor explains it.
 * @param risk As for {@link compareTails}.
 */
export function outgrowsMedian({ longer, shorter }: TailDifference, risk: number): boolean {
  const scale = median(latenciesOf(longer)) / median(latenciesOf(shorter));
  return Number.isFinite(scale) && excessOf(longer, shorter, risk / 2, scale) !== null;
}

/** Whether a third case is slower still, at the percentile in the middle of the longer tail. */
export function isTailExceededBy({ longer, shares }: TailDifference, third: CellResult): boolean {
  const tailMs = (each: CellResult): number => nearestRank(inOrder(latenciesOf(each)), 1 - shares[0] / 2);
  return tailMs(third) > tailMs(longer);
}

/** Whether the intervals of the differences in the p90 and the p99 stay within this share of the values of `a`. */
export function areTailsWithin(share: number, a: CellResult, b: CellResult, level: number): boolean {
  const first = latenciesOf(a);
  const second = latenciesOf(b);
  if (Math.min(first.length, second.length) < minSamplesForP99) return false;
  return [0.9, 0.99].every((percentile) => {
    const { a: base, interval } = differenceOf(first, second, percentile, level);
    return interval?.every((bound) => Math.abs(bound) / base <= share);
  });
}

/** @param scale The latencies of `longer` are divided by this. */
function excessOf(longer: CellResult, shorter: CellResult, risk: number, scale = 1): TailDifference | null {
  const own = latenciesOf(longer);
  const other = latenciesOf(shorter);
  const elected = other.filter(Number.isFinite);
  if (Math.min(own.length, elected.length) < minElections) return null;
  const slowMs = slowFactor * nearestRank(inOrder(elected), 0.9);
  const countSlow = (latencies: readonly number[]): number =>
    latencies.filter((ms) => ms / scale > slowMs).length;
  const slow = countSlow(own);
  const otherSlow = other.filter((ms) => ms > slowMs).length;
  const shares = [slow / own.length, otherSlow / other.length] as const;
  // Fisher's test is the same hypergeometric tail as the test of ranks, counted from the slowest election.
  const chanceOf = (hits: number, count: number): number =>
    hits / count > minShareRatio * shares[1] ? chanceAbove([hits, otherSlow + 1], count, other.length) : 1;
  if (chanceOf(slow, own.length) > risk) return null;
  // One stall of the machine delays many elections in a row, so the result must hold without any one turn.
  const holds = turnsOf(longer).every(
    (turn) => chanceOf(slow - countSlow(turn), own.length - turn.length) <= riskWithoutWorstTurn,
  );
  return holds ? { longer, shorter, slowMs, shares } : null;
}

/** Returns the latencies of each stretch that one stall of the machine could have delayed. */
function turnsOf(measured: CellResult): number[][] {
  if (measured.cell.engine === 'simulation') return [];
  const latencies = latenciesOf(measured);
  const runs = measuredFaults(measured).map(({ run }) => run);
  const turns = [...new Set(runs)].map((run) => latencies.filter((_, at) => runs[at] === run));
  if (turns.length > 1) return turns;
  // A stall can begin at any time, so the stretches overlap, and one begins at each percent of the case.
  return Array.from({ length: 100 }, (_, percent) => {
    const from = Math.floor((percent * latencies.length) / 100);
    return latencies.slice(from, from + Math.ceil(turnShare * latencies.length));
  });
}
