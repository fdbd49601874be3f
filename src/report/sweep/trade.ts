/** Words the trade between election latency and false elections in a simulated sweep. */
import { maxBurdenMs } from '../../base/limits.js';
import { formatRate, inMs } from '../../base/text/format.js';
import { inTwoLines } from '../../base/text/two-lines.js';
import { faults } from '../../lab/model/faults.js';
import { differenceOfRates } from '../../lab/result/difference.js';
import { latenciesOf, latencySummary } from '../../lab/result/latency.js';
import { inObservedTime } from '../../lab/result/observed-time.js';
import type { CellResult } from '../../lab/result/result.js';
import { caseFindings } from '../../lab/verdict/findings.js';
import { onPage, say, type Block } from '../blocks.js';
import { hasLoad, hasRate, hoursOf, isUntestedZero, rateOf, type Watched } from '../false-election-rate.js';
import { digits } from '../words.js';
import { isComparable } from './exclusions.js';
import { compareMedians } from './medians.js';
import { pairsLevel, type ComparedSweep } from './pairs.js';
import { phraseOf, type SweptOption } from './swept-options.js';

interface Rated {
  readonly of: Watched;
  readonly p50: number;
}

/** Puts the trade before the headline on latency, which stays as it is if the sweep shows no trade. */
export function withTradeFirst(sweep: ComparedSweep, latency: readonly Block[]): Block[] {
  const byLatency = sweep.cells
    .filter(hasRate)
    .filter(isComparable)
    .map((of) => ({ of, p50: latencySummary(of)?.p50 ?? Infinity }))
    .filter(({ p50 }) => p50 < Infinity)
    .toSorted((a, b) => a.p50 - b.p50);
  const trades = describeTrade(sweep, byLatency);
  const stable = describeFastestStable(sweep, byLatency);
  if (trades.length === 0 && stable === null) return [...latency];
  const sentence =
    stable && `Fastest without a false election${stable.time}: ${stable.name}, with a p50 of ${stable.p50}.`;
  const complete =
    trades.length === 0
      ? [sentence ?? '']
      : trades.map((trade) => trade + (stable === null ? '' : ` Fastest with none: ${stable.name}.`));
  const unnamed =
    trades.length === 0
      ? 'At least one case had no false election.'
      : 'A faster case has more false elections.';
  const headline = inTwoLines(...complete, ...trades, unnamed);
  const omitted = complete.includes(headline) ? [] : [headline === unnamed ? trades[0] : null, sentence];
  // A shortened headline is followed by its full wording, which is enough here.
  const [first, ...others] = latency
    .slice(-sweep.comparisons.length)
    .map((block) => (block.type === 'sentence' ? say(block.text) : block));
  return [
    say(headline, 'answer'),
    ...omitted.flatMap((text) => (text ? say(text) : [])),
    ...(first === undefined ? [] : [{ ...first, needsRoom: true } as const]),
    ...onPage(...others),
  ];
}

/**
 * Describes the fastest case that has significantly more false elections than a significantly slower one. It prefers
 * a slower case that differs only in the sweep's leading option.
 * @returns Wordings from the longest to the shortest, or none.
 */
function describeTrade(
  { comparisons, options, figure }: ComparedSweep,
  byLatency: readonly Rated[],
): string[] {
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
      const { interval } = differenceOfRates([rateOf(a)], [rateOf(b)], [hoursOf(a), hoursOf(b)], level);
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
  const rates = ` (${formatRate(rateOf(fast.of))} against ${formatRate(rateOf(slow.of))} per hour)`;
  return [`${gain}${latencies}${cost}${rates}.`, `${gain}${cost}.`];
}

/** Names the fastest case whose count of 0 says something about its timeout. */
function describeFastestStable(
  { cells, options, figure }: ComparedSweep,
  byLatency: readonly Rated[],
): { readonly name: string; readonly time: string; readonly p50: string } | null {
  const isTested = (measured: Watched): boolean =>
    hasLoad(measured)
      ? !isUntestedZero(measured) && caseFindings(measured, 'timeout').length === 0
      : !cells.some(hasLoad) && byLatency.some(({ of }) => rateOf(of) > 0);
  const isCutShort = ({ cell, stability }: Watched): boolean =>
    byLatency.some(
      ({ of }) =>
        of.cell.contention === cell.contention &&
        stability.durationMs < (cell.durationMs ?? of.stability.durationMs),
    );
  const [best, next] = byLatency.filter(({ of }) => rateOf(of) === 0 && isTested(of) && !isCutShort(of));
  if (best === undefined || byLatency.length < 2) return null;
  // One load can test some designs only. A slower one of those is not the fastest without a false election.
  const fastest = byLatency.find(
    ({ of }) => rateOf(of) === 0 && of.cell.contention === best.of.cell.contention && !isCutShort(of),
  );
  if (fastest !== best) return null;
  const isClear =
    next === undefined ||
    compareMedians(latenciesOf(best.of), latenciesOf(next.of), pairsLevel, figure).verdict === 'different';
  return {
    name: `${nameOf(best.of, options)}${isClear ? '' : ' (no clear lead)'}`,
    time: inObservedTime([best.of]),
    p50: inMs(best.p50),
  };
}

/** Names a case briefly, because a headline has up to three names. */
function nameOf(measured: CellResult, options: readonly SweptOption[]): string {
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
