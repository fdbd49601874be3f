/**
 * Opens a simulated sweep with what its runs without a fault show: the threshold of a sweep of loads, or else the trade
 * between latency and false elections, and the fastest stable setting.
 */
import { inTwoLines } from '../../base/text/two-lines.js';
import { replaysFile } from '../../lab/contention/loads.js';
import type { Result } from '../../lab/result/result.js';
import { summarizeCell } from '../../lab/result/summary.js';
import { onPage, say, type Block } from '../blocks.js';
import { hasRate, isWatched, type Watched } from '../false-election-rate.js';
import { judge, type Contended } from '../stress/cases.js';
import { confirmation } from '../stress/confirmation.js';
import { laddersOf } from '../stress/ladder.js';
import { describeAdvice, describeConditions, timeoutAdvice } from '../stress/timeout-advice.js';
import { thresholdLines, verdictBlocks } from '../stress/verdict.js';
import { fastestStable } from './fastest-stable.js';
import type { ComparedSweep } from '../../lab/sweep/pairs.js';
import { describeTrade } from './trade.js';

interface SimulatedVerdict {
  /** The headline, its subtitle and what follows them. */
  readonly opening: readonly Block[];
  /** The command that confirms a threshold or a stable setting. */
  readonly ending: readonly Block[];
}

/**
 * @param latency The headline on latency, which stays first if the runs without a fault add nothing.
 * @param subtitle The sentence on the injected faults.
 */
export function simulatedVerdict(
  sweep: ComparedSweep,
  result: Result,
  latency: readonly Block[],
  subtitle: Block,
): SimulatedVerdict {
  const { cells, comparisons } = sweep;
  const unchanged = latency.toSpliced(1, 0, subtitle);
  if (!cells.some(hasRate)) return { opening: unchanged, ending: [] };
  const judged = new Map(cells.filter(isWatched).map((each) => [each, judgeWithoutTrials(each)]));
  const cases = [...judged.values()];
  const ladders = laddersOf(cases, result.machine.cores);
  const thresholds = thresholdLines(ladders).map(({ text }) => text);
  // Below another headline, the one on latency needs no shortening.
  const [first, ...others] = latency
    .slice(-comparisons.length)
    .map((block) => (block.type === 'sentence' ? say(block.pageText ?? block.text) : block));
  const rest = [...(first === undefined ? [] : [first]), ...onPage(...others)];
  if (thresholds.length > 0 && ladders[0]?.cases.length === cases.length)
    return {
      opening: [...verdictBlocks(cases, null, result, []), ...rest, subtitle],
      ending: confirmation({ ...result, cells }, []),
    };

  const trades = describeTrade(sweep);
  const { best, notes } = fastestStable(sweep, judged);
  const advice = cells.some(({ cell }) => replaysFile(cell)) ? timeoutAdvice(cases, result.complete) : [];
  const remarks = [...describeAdvice(advice, cases), ...describeConditions(advice), ...notes];
  const details = [remarks.join(' '), thresholds.join('\n')]
    .filter((text) => text !== '')
    .map((text): Block => ({ ...say(text), isAttached: true }));
  const hasClaim = best !== null || thresholds.length > 0 || advice.length > 0;
  const ending = hasClaim ? confirmation({ ...result, cells }, advice) : [];
  if (trades.length === 0 && best === null) return { opening: [...unchanged, ...details], ending };
  const sentence = best && `Fastest stable setting${best.time}: ${best.name}, with a p50 of ${best.p50}.`;
  const complete =
    trades.length === 0
      ? [sentence ?? '']
      : trades.map((trade) => trade + (best === null ? '' : ` Fastest stable: ${best.name}.`));
  const unnamed =
    trades.length === 0 ? 'At least one setting is stable.' : 'A faster case has more false elections.';
  const headline = inTwoLines(...complete, ...trades, unnamed);
  const omitted = complete.includes(headline) ? [] : [headline === unnamed ? trades[0] : null, sentence];
  return {
    opening: [
      say(headline, 'answer'),
      subtitle,
      ...omitted.flatMap((text) => (text ? say(text) : [])),
      ...details,
      ...rest,
    ],
    ending,
  };
}

/** Judges the run without a fault as `stress` does. What the trials found says nothing about that run. */
function judgeWithoutTrials(measured: Watched): Contended {
  const run = { ...measured, cell: { ...measured.cell, fault: null }, elections: [] };
  return judge({ ...run, summary: summarizeCell(run) });
}
