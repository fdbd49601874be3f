/** Words the trade between election latency and false elections in a simulated sweep. */
import { maxBurdenMs } from '../../base/limits.js';
import { inMs } from '../../base/text/format.js';
import { faults } from '../../lab/model/faults.js';
import { falseElectionsOf } from '../../lab/result/figures/false-elections.js';
import { inObservedTime } from '../../lab/result/figures/observed-time.js';
import type { CellResult } from '../../lab/result/format/result.js';
import type { SweptOption } from '../../lab/sweep/grid.js';
import type { ComparedSweep } from '../../lab/sweep/pairs.js';
import { findTrade } from '../../lab/sweep/trade.js';
import { say, type Block } from '../blocks.js';
import { hasLoad, hasRate, hoursOf, isUntestedZero, rateOf } from '../false-election-rate.js';
import { digits } from '../words.js';
import { phraseOf } from './swept-options.js';

/** Describes the trade of a sweep, in one sentence. Returns none if it has no trade. */
export function describeTrade(sweep: ComparedSweep): string[] {
  const { cells, options } = sweep;
  const rated = cells
    .filter(hasRate)
    .map((of) => ({ of, perHour: rateOf(of), hours: hoursOf(of), isUntestedZero: isUntestedZero(of) }));
  const trade = findTrade(sweep, rated);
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
  return [`${gain}${latencies}${cost}${counts}.`];
}

/** Names a case briefly, as in `etcd at T=150 ms`, because a headline has up to three names. */
export function nameOf(measured: CellResult, options: readonly SweptOption[]): string {
  const parts = options.map((option, at) => {
    const value = option.valueIn(measured);
    const separator = at === 0 ? '' : ', ';
    if (option.name === 'design') return separator + value;
    if (option.name !== 'electionTimeoutMs') return separator + phraseOf(option, measured);
    return `${at === 0 ? 'timeout' : ' at T'}=${value}${typeof value === 'number' ? ' ms' : ''}`;
  });
  return parts.join('');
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
