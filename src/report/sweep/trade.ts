/** Words the trade between election latency and false elections in a simulated sweep. */
import { maxBurdenMs } from '../../base/limits.js';
import { inMs } from '../../base/text/format.js';
import { faults } from '../../lab/model/faults.js';
import { allowForBursts } from '../../lab/result/bursts.js';
import { differenceOfRates } from '../../lab/result/difference.js';
import { burstsIn } from '../../lab/result/case-bursts.js';
import { falseElectionsOf } from '../../lab/result/false-elections.js';
import { latenciesOf, latencySummary } from '../../lab/result/latency.js';
import { inObservedTime } from '../../lab/result/observed-time.js';
import type { CellResult } from '../../lab/result/result.js';
import { say, type Block } from '../blocks.js';
import { hasLoad, hasRate, hoursOf, isUntestedZero, rateOf } from '../false-election-rate.js';
import { digits } from '../words.js';
import { isComparable } from './exclusions.js';
import { compareMedians } from './medians.js';
import { pairsLevel, type ComparedSweep } from './pairs.js';
import { phraseOf, type SweptOption } from './swept-options.js';

/**
 * Describes the fastest case that has significantly more false elections than a significantly slower one. It prefers
 * a slower case that differs only in the sweep's leading option.
 * @returns Wordings from the longest to the shortest, or none.
 */
export function describeTrade({ cells, comparisons, options, figure }: ComparedSweep): string[] {
  const byLatency = cells
    .filter(hasRate)
    .filter(isComparable)
    .map((of) => ({ of, p50: latencySummary(of)?.p50 ?? Infinity }))
    .filter(({ p50 }) => p50 < Infinity)
    .toSorted((a, b) => a.p50 - b.p50);
  const pairs = byLatency.flatMap((fast, at) =>
    byLatency
      .slice(at + 1)
      .filter(({ of }) => !isUntestedZero(of))
      .filter(
        ({ of: { cell } }) =>
          cell.contention === fast.of.cell.contention && cell.fault === fast.of.cell.fault,
      )
      .map((slow) => {
        const along = comparisons.findIndex(({ settingOf }) => settingOf(fast.of) === settingOf(slow.of));
        return { fast, slow, rank: along === -1 ? comparisons.length : along };
      }),
  );
  // Bonferroni correction: the headline may report any pair.
  const level = 1 - (1 - pairsLevel) / pairs.length;
  const trade = pairs
    .toSorted((a, b) => a.fast.p50 - b.fast.p50 || a.rank - b.rank)
    .find(({ slow: { of: a }, fast: { of: b } }) => {
      const { interval } = allowForBursts(
        differenceOfRates([rateOf(a)], [rateOf(b)], [hoursOf(a), hoursOf(b)], level),
        { time: hoursOf(a), bursts: burstsIn(a) },
        { time: hoursOf(b), bursts: burstsIn(b) },
        level,
      );
      return (
        (interval?.[0] ?? 0) > 0 &&
        compareMedians(latenciesOf(a), latenciesOf(b), level, figure).verdict === 'different'
      );
    });
  if (trade === undefined) return [];
  const { fast, slow } = trade;
  const shared = options.filter(({ valueIn }) => valueIn(fast.of) === valueIn(slow.of));
  const own = options.filter((option) => !shared.includes(option));
  const scope = shared.length === 0 ? 'Election latency:' : `With ${nameOf(fast.of, shared)},`;
  const gain = `${scope} ${nameOf(fast.of, own)} is faster than ${nameOf(slow.of, own)}`;
  const latencies = ` (p50 ${digits(fast.p50)} against ${inMs(slow.p50)})`;
  const cost = ', but has more false elections';
  const fastTime = inObservedTime([fast.of]);
  const slowTime = inObservedTime([slow.of]);
  const counts = ` (${falseElectionsOf(fast.of).count}${fastTime === slowTime ? '' : fastTime} against ${falseElectionsOf(slow.of).count}${slowTime})`;
  return [`${gain}${latencies}${cost}${counts}.`, `${gain}${cost}${counts}.`, `${gain}${cost}.`];
}

/** Names a case briefly, because a headline has up to three names. */
export function nameOf(measured: CellResult, options: readonly SweptOption[]): string {
  return options
    .map((option) => phraseOf(option, measured).replace(/^design=|^election-(?=timeout)/u, ''))
    .join(', ')
    .replace(', timeout=', ' at T=');
}

/** Names the flag that adds false elections to a sweep of designs without a load. */
export function tradeHint({ cells, options }: ComparedSweep): Block[] {
  // The latency of a cold start or a transfer does not come from suspecting a leader.
  const detectsFailure = cells.some(
    ({ cell: { fault } }) => fault !== null && !['none', 'givesWay'].includes(faults[fault].leader),
  );
  if (!detectsFailure || cells.some(hasLoad) || !options.some(({ name }) => name === 'design')) return [];
  // Pauses that are much shorter than the timeout would cost no design a leader, and so hide the trade.
  const timeoutMs = Math.min(...cells.map(({ cell }) => cell.cluster.electionTimeoutMs));
  const periodMs = Math.min(maxBurdenMs, Number(((1000 * timeoutMs) / 150).toPrecision(1)));
  const load = `--contention hog:~${(80 * periodMs) / 1000}/~${periodMs}@all`;
  const text = cells.every(({ cell }) => cell.engine === 'simulation')
    ? `For false elections under pauses, add \`${load}\`.`
    : `For false elections, use \`--engine simulation ${load}\`.`;
  return [{ ...say(text, 'quiet'), isAttached: true }];
}
