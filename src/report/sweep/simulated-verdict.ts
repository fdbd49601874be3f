/**
 * Opens a simulated sweep with what its runs without a fault show: the threshold of a sweep of loads, or else the trade
 * between latency and false elections, and the fastest stable setting.
 */
import { inMs } from '../../base/text/format.js';
import { replaysFile } from '../../lab/load/loads.js';
import { inObservedTime } from '../../lab/result/figures/observed-time.js';
import type { Result } from '../../lab/result/format/result.js';
import { fastestStable } from '../../lab/sweep/fastest-stable.js';
import type { ComparedSweep } from '../../lab/sweep/pairs.js';
import { withoutTrials } from '../../lab/verdict/case-verdict.js';
import { whyNoMargin } from '../../lab/verdict/outcome-words.js';
import { stressVerdictOf } from '../../lab/verdict/stress-verdict.js';
import { onPage, say, type Block } from '../blocks.js';
import { hasRate } from '../false-election-rate.js';
import { confirmation } from '../stress/confirmation.js';
import { describeTimeouts } from '../stress/timeout-advice.js';
import { describeThresholds } from '../stress/verdict.js';
import { describeTrade, nameOf } from './trade.js';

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
  const { cells, options } = sweep;
  const unchanged = latency.toSpliced(1, 0, subtitle);
  if (!cells.some(hasRate)) return { opening: unchanged, ending: [] };
  const runs = { ...result, cells: cells.map(withoutTrials) };
  const verdict = stressVerdictOf(runs);
  const thresholds = describeThresholds(verdict);
  const settingOptions = options.filter(({ name }) => name !== 'contention');
  const { best, withoutMargin } = fastestStable(sweep);

  const answer = describeTrade(sweep);
  const details: string[] = [];
  const hasFile = cells.some(({ cell }) => replaysFile(cell));
  // The longest pause of a file decides the timeout, and an opening names only one.
  if (best !== null && !(hasFile && options.some(({ name }) => name === 'electionTimeoutMs'))) {
    const name = `${nameOf(best.slowest, settingOptions)}${best.isClear ? '' : ' (no clear lead)'}`;
    answer.push(
      `Fastest stable setting${inObservedTime([best.slowest])}: ${name}, with a p50 of ${inMs(best.p50)}.`,
    );
  }
  if (withoutMargin !== null)
    details.push(
      `No margin with ${nameOf(withoutMargin.measured, settingOptions)}: ${whyNoMargin(withoutMargin)}.`,
    );
  // Without a trade or a threshold, the latency alone would favor a setting that failed.
  const hasOnlyFailures =
    verdict.cases[verdict.cellIndex ?? -1]?.reason === 'unstable' && answer.length + thresholds.length === 0;
  const namesTimeout = hasFile || hasOnlyFailures;
  if (namesTimeout) {
    const advice = describeTimeouts(runs, verdict);
    details.push([...advice.answer, ...advice.remarks].join(' '), ...advice.others);
  }
  if (settingOptions.length === 0) answer.push(...thresholds);
  else details.push(...thresholds);

  const hasClaim = best !== null || thresholds.length > 0 || namesTimeout;
  const ending = hasClaim ? confirmation(runs, namesTimeout ? verdict.timeouts : []) : [];
  const attached = details
    .filter((text) => text !== '')
    .map((text): Block => ({ ...say(text), isAttached: true }));
  if (answer.length === 0) {
    const opening = hasOnlyFailures && settingOptions.length > 0 ? withFailure(unchanged) : unchanged;
    return { opening: [...opening, ...attached], ending };
  }
  // Below another headline, the one on latency is a plain sentence.
  const rest = latency.map((block): Block =>
    block.type === 'sentence' ? { ...block, ...say(block.text) } : block,
  );
  const opening = [
    say(answer.join(' '), 'answer'),
    subtitle,
    ...attached,
    ...rest.slice(0, 1),
    ...onPage(...rest.slice(1)),
  ];
  return { opening, ending };
}

/** Adds to the headline on latency that no setting kept its leaders. */
function withFailure(opening: readonly Block[]): Block[] {
  return opening.map((block, at) =>
    at === 0 && block.type === 'sentence' ? { ...block, text: `${block.text} Every setting failed.` } : block,
  );
}
