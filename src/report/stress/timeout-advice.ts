/** Words the stable timeout, the timeout to use and its price. */
import { isDeepStrictEqual } from 'node:util';
import type { ResolvedClusterOptions } from '../../base/options/cluster-options.js';
import { longestDelayMs } from '../../base/options/delay.js';
import { writeDeadlineMs } from '../../lab/client/scheduled-client.js';
import { loadsOf } from '../../lab/load/loads.js';
import type { Cell } from '../../lab/model/cell.js';
import { longestRoundTripMs } from '../../lab/model/network.js';
import { withDerived, withTimeout } from '../../lab/result/cases/case-design.js';
import type { Result } from '../../lab/result/format/result.js';
import type { StressVerdict, TimeoutToUse, TimeoutVerdict } from '../../lab/result/format/stress-verdict.js';
import { withOptions } from '../../lab/verdict/outcome-words.js';
import { chosenOptions } from '../../lab/verdict/timeout-to-use.js';

interface TimeoutSentences {
  /** On the variant that decides the verdict. They belong in the first paragraph. */
  readonly answer: string[];
  /** What qualifies that answer. */
  readonly remarks: string[];
  /** One line for each other variant. */
  readonly others: string[];
}

const basisNouns = { pause: 'pauses', links: 'round trips', gap: 'heartbeat gaps', stable: 'timeouts' };

export function describeTimeouts(result: Result, { timeouts, cellIndex }: StressVerdict): TimeoutSentences {
  const main = timeouts.find(({ cellIndexes }) => cellIndexes.includes(cellIndex ?? -1)) ?? timeouts[0];
  if (main === undefined) return { answer: [], remarks: [], others: [] };
  const agree = timeouts.every(({ stableMs, toUse }) =>
    isDeepStrictEqual([stableMs, toUse], [main.stableMs, main.toUse]),
  );
  const answer = describeVariant(result, main, agree ? '' : withOptions(main.options));
  const others: string[] = [];
  for (const variant of timeouts) {
    if (agree || variant === main) continue;
    const sentences = describeVariant(result, variant, withOptions(variant.options));
    if (sentences.length > 0) others.push(sentences.join(' '));
  }
  const advised = advisedTimeout(main);
  if (advised === null) return { answer, remarks: [], others };
  answer.splice(1, 0, describePrice(advised, cellsOf(result, main)));
  return { answer, remarks: describeConditions(result, main, advised), others };
}

/** Returns the options of a variant with its timeout to use, or null if a tested timeout is the one to use. */
export function advisedOptions(result: Result, variant: TimeoutVerdict): ResolvedClusterOptions | null {
  const advised = advisedTimeout(variant);
  if (advised === null) return null;
  const clusters = cellsOf(result, variant).map(({ cluster }) => cluster);
  const fixed = clusters.filter(({ adaptiveTimeout }) => !adaptiveTimeout);
  const chosen = chosenOptions(advised.isAdaptive ? clusters : fixed);
  if (!chosen.adaptiveTimeout) return withTimeout(chosen, advised.timeoutMs);
  const adaptiveTimeout = { ...chosen.adaptiveTimeout, minMs: advised.timeoutMs };
  return withDerived(chosen, { ...chosen, adaptiveTimeout });
}

function advisedTimeout({ toUse }: TimeoutVerdict): TimeoutToUse | null {
  return toUse?.basis === 'stable' ? null : toUse;
}

function cellsOf({ cells }: Result, { cellIndexes }: TimeoutVerdict): Cell[] {
  return cellIndexes.flatMap((at) => cells[at]?.cell ?? []);
}

/** Names at most one timeout. */
function describeVariant(result: Result, variant: TimeoutVerdict, scope: string): string[] {
  const advised = advisedTimeout(variant);
  const sentences = advised === null ? [] : [describeAdvice(advised, scope, cellsOf(result, variant))];
  // An injected fault hides false elections.
  const undisturbed = cellsOf(result, variant).filter(({ fault }) => fault === null);
  const tested = new Set(undisturbed.map(({ cluster }) => cluster.electionTimeoutMs));
  if (tested.size < 2) return sentences;
  const { stableMs } = variant;
  if (stableMs === null) sentences.push(`No tested timeout is stable${scope}.`);
  else if (advised === null) sentences.push(`The shortest stable timeout${scope} is ${inWholeMs(stableMs)}.`);
  return sentences;
}

function describeAdvice(advised: TimeoutToUse, scope: string, cells: readonly Cell[]): string {
  const { timeoutMs, basis, basisMs, isLowerBound, isAdaptive } = advised;
  const value = `${isLowerBound ? 'at least ' : ''}${inWholeMs(timeoutMs)}`;
  const timeout = isAdaptive ? `a lower bound of ${value} (\`--adaptive-min\`)` : `a timeout of ${value}`;
  const hasSlowStore = cells.some((cell) => longestWriteMs(cell) >= 1);
  const noun = basis === 'pause' && hasSlowStore ? 'pauses and disk writes' : basisNouns[basis];
  return `Use ${timeout}${scope} for ${noun} of up to ${inWholeMs(basisMs)}.`;
}

function describePrice({ timeoutMs, basis, failsWrites }: TimeoutToUse, cells: readonly Cell[]): string {
  // Without ranked successors, a random wait adds to the timeout.
  const isRanked = cells.every(({ cluster }) => cluster.rules.rankedSuccessors);
  // Over slow links or disks, the election itself takes a noticeable time.
  const votingMs = Math.max(...cells.map((cell) => 2 * longestRoundTripMs(cell) + longestWriteMs(cell)));
  const election = votingMs > timeoutMs / 20 ? `, plus up to ${inWholeMs(votingMs)} for the votes` : '';
  const failover = `A failover then takes about ${inWholeMs(timeoutMs)}${isRanked ? '' : ' or longer'}${election}`;
  if (failsWrites)
    return `${failover}, and writes fail, because a pause outlasts their deadline of ${writeDeadlineMs / 1000} s.`;
  return basis === 'pause' ? `${failover}, and writes wait out each pause.` : `${failover}.`;
}

function describeConditions(result: Result, variant: TimeoutVerdict, advised: TimeoutToUse): string[] {
  const cells = cellsOf(result, variant);
  const sentences: string[] = [];
  if (cells.flatMap(loadsOf).some(({ cycle }) => cycle?.hasRandomLength))
    sentences.push('The lengths are random, so longer pauses can follow.');
  const roundTripMs = Math.max(...cells.map(longestRoundTripMs));
  if (advised.basis === 'pause' && roundTripMs >= 1)
    sentences.push(`That timeout allows for round trips of up to ${inWholeMs(roundTripMs)}.`);
  if (cells.some(({ linkLoss = 0 }) => linkLoss > 0))
    sentences.push('Against lost messages, a shorter `--heartbeat` helps more than a longer timeout.');
  // A result does not say whether the user has set an interval that equals its default.
  const heartbeatMs = advisedOptions(result, variant)?.heartbeatMs ?? Infinity;
  if (cells.every(({ cluster }) => cluster.heartbeatMs > heartbeatMs))
    sentences.push(`That timeout assumes the default heartbeat interval, ${inWholeMs(heartbeatMs)}.`);
  const { stableMs } = variant;
  if (stableMs !== null && stableMs < advised.timeoutMs)
    sentences.push('A shorter timeout was stable, but leaves no room for a busy machine.');
  return sentences;
}

function longestWriteMs({ storeDelay }: Cell): number {
  return storeDelay === null ? 0 : longestDelayMs(storeDelay);
}

function inWholeMs(ms: number): string {
  return `${ms.toLocaleString('en', { maximumFractionDigits: ms < 10 ? 2 : 0 })} ms`;
}
