/** Presents the verdict of a stress test: its outcome, the timeout to use, the threshold and the evidence. */
import { formatDuration, formatRate } from '../../base/text/format.js';
import { replaysFile } from '../../lab/load/loads.js';
import { falseElectionsOf } from '../../lab/result/figures/false-elections.js';
import { rateUnitOf } from '../../lab/result/figures/observed-time.js';
import type { Result } from '../../lab/result/format/result.js';
import type { StressVerdict, Threshold } from '../../lab/result/format/stress-verdict.js';
import { describeOutcome, withOptions } from '../../lab/verdict/outcome-words.js';
import { lossNoun } from '../../lab/verdict/words.js';
import { isSimulatedControl } from '../../lab/model/cell.js';
import { say, type Block } from '../blocks.js';
import { describeRecordedTime, describeShortRun, isTooShortForBound } from '../false-election-rate.js';
import { describeTimeouts } from './timeout-advice.js';

/** With more thresholds, only their charts and the table show them. */
const maxThresholds = 6;

/** @param latency Sentences on the election latency, which end the first paragraph. */
export function verdictBlocks(result: Result, verdict: StressVerdict, latency: readonly string[]): Block[] {
  const { answer, remarks, others } = describeTimeouts(result, verdict);
  const blocks: Block[] = [
    say(
      [describeOutcome(result, verdict), ...answer, ...describeScope(result, verdict), ...latency].join(' '),
      'answer',
    ),
  ];
  const lines = [...describeThresholds(verdict), ...others];
  if (lines.length > 0) blocks.push({ ...say(lines.join('\n')), isAttached: true });
  const notes = [...remarks, ...describeRecordedTime(result.cells)];
  notes.push(...describeEvidence(result, verdict));
  if (notes.length > 0) blocks.push(say(notes.join(' '), 'quiet'));
  return blocks;
}

/** Returns one sentence for each threshold. */
export function describeThresholds({ thresholds }: StressVerdict): string[] {
  if (thresholds.length > maxThresholds) return [];
  return thresholds.map((each) => `Threshold${withOptions(each.options)}: ${describeBounds(each)}.`);
}

function describeBounds({ held, failed, isOrdered }: Threshold): string {
  if (failed === null) return `not reached, held up to ${held}`;
  const failure = failed === 'none' ? 'without a load' : `under ${failed}`;
  if (held === null) return `failed even ${failure}`;
  if (isOrdered) return `held up to ${held}, and failed ${failure}`;
  return `none, because it failed ${failure} but held under ${held}`;
}

/** The first sentence names one load, although a test that passed says something about all. */
function describeScope({ cells }: Result, { passed, cases }: StressVerdict): string[] {
  const tested = cells.filter((_, at) => cases[at]?.outcome !== 'notTested');
  const loads = new Set(tested.map(({ cell }) => cell.contention));
  loads.delete('none');
  return passed && loads.size > 1 ? [`One tested setting held under each of ${loads.size} loads.`] : [];
}

/** Says which rate of false elections a test that held rules out. A file or a polled count bounds none. */
function describeEvidence({ cells }: Result, { outcome, cellIndex, cases }: StressVerdict): string[] {
  const measured = cells[cellIndex ?? -1];
  if (outcome !== 'held' || measured === undefined || cases[cellIndex ?? -1]?.limitation !== null) return [];
  const { counting, observedMs } = falseElectionsOf(measured);
  if (counting !== 'exact' || measured.cell.fault !== null || replaysFile(measured.cell)) return [];
  if (isSimulatedControl(measured.cell))
    return [
      'Without a load or anything random, each round of heartbeats repeats the last, so the run was brief.',
    ];
  const minutes = observedMs / 60_000;
  const event = lossNoun([measured]);
  if (isTooShortForBound(measured)) return [describeShortRun(minutes, event)];
  // By the rule of three, an event that did not occur in a time T has a rate below 3/T, with 95 % confidence.
  const unit = rateUnitOf(cells);
  const bound = `${formatRate((3 * unit.minutes) / minutes)} per ${unit.name}`;
  return [`With no ${event} in ${formatDuration(minutes)}, the rate is below ${bound} with 95 % confidence.`];
}
