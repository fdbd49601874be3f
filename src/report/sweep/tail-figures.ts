/** Chooses and formats the figures that show the tail of a case. */
import { formatRate, inMs } from '../../base/text/format.js';
import { latencySummary } from '../../lab/result/figures/latency.js';
import type { CellResult } from '../../lab/result/format/result.js';
import type { TailDifference } from '../../lab/result/figures/tails.js';
import { percentilesOf } from '../shared.js';
import { digits } from '../words.js';
import { hasKeptLeader } from '../../lab/result/figures/kept-leader.js';

/** Returns the smallest sample size. The single fault of a case that kept its leader costs the others no percentile. */
export function fewestFaults(cells: readonly CellResult[]): number {
  return Math.min(
    ...cells.filter((each) => !hasKeptLeader(each)).flatMap((each) => latencySummary(each)?.count ?? []),
  );
}

/** Returns the highest percentile that all cases support, or the maximum if that is the p50. */
export function tailStatisticOf(cells: readonly CellResult[]): 'p90' | 'p99' | 'max' {
  return percentilesOf(fewestFaults(cells)).findLast((name) => name !== 'p50') ?? 'max';
}

/** Formats both tails as in `p99 596 against 241 ms`, or as shares if that statistic does not show the difference. */
export function formatTails(tail: TailDifference, first: CellResult): string {
  const cells = [tail.longer, tail.shorter];
  const name = tailStatisticOf(cells);
  const [long = 0, short = 0] = cells.map((each) => latencySummary(each)?.[name]);
  if (long === Infinity || long <= Math.max(short, tail.slowMs)) return formatSlowShares(tail, first);
  return `${name} ${(first === tail.longer ? [long, short] : [short, long]).map(digits).join(' against ')} ms`;
}

/** Formats the shares of slow elections, as in `17 % against 0.2 % over 260 ms`. */
export function formatSlowShares({ longer, shares, slowMs }: TailDifference, first: CellResult): string {
  const ordered = first === longer ? shares : shares.toReversed();
  return `${ordered.map((share) => `${formatRate(100 * share)} %`).join(' against ')} over ${inMs(slowMs)}`;
}
