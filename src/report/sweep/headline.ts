/** Words what a sweep shows, whatever its options and its figure. */
import { latencyInMs, listed, percent } from '../../base/text/format.js';
import { inTwoLines } from '../../base/text/two-lines.js';
import { firstPhaseName } from '../../lab/faults/losses.js';
import type { Difference } from '../../lab/result/difference.js';
import { latencySummary } from '../../lab/result/latency.js';
import type { CellResult } from '../../lab/result/result.js';
import { median } from '../../lab/result/statistics.js';
import { say, type Block } from '../blocks.js';
import { describeExcluded, exclusionsOf } from './exclusions.js';
import { isComparable } from './grid.js';
import { formatRange, formatRatio, tieShare, type SweepFigure } from './medians.js';
import {
  effectsOf,
  minCampaignShare,
  type ComparedSweep,
  type Effect,
  type Pair,
  type PairedComparison,
} from './pairs.js';
import { largestGrowth } from './phase-growth.js';
import { valuesOf } from './swept-options.js';

/** Returns the headline for the first comparison of a sweep, and a sentence for each other one. */
export function sweepHeadline(sweep: ComparedSweep): Block[] {
  return sweep.comparisons.flatMap((comparison, at) => {
    const effects = effectsOf(comparison);
    const [largest] = effects;
    const {
      wordings,
      unnamed,
      phase = '',
    } = largest === undefined
      ? describeNoEffect(sweep, comparison)
      : describeEffect(sweep, comparison, largest, effects);
    const excluded = describeExcluded(sweep.cells.map((each) => exclusionsOf(each, comparison.isLoad)));
    const sentence = say(`By ${comparison.option.words}: ${wordings[0]}${excluded}.`);
    if (at > 0) return sentence;
    const headlines = [...wordings, unnamed].map((text) => `${sweep.figure.name}: ${text}${excluded}.`);
    const headline = inTwoLines(...headlines);
    const omitted = headline.includes(phase) ? [] : [say(`The ${phase}.`)];
    return [
      say(headline, 'answer'),
      ...(headlines.indexOf(headline) === wordings.length ? [sentence] : omitted),
      ...(largest !== undefined && isOfCampaign(largest)
        ? [say(describeWholeLatency(largest, comparison))]
        : []),
    ];
  });
}

interface Claim {
  /** From the most detailed to the shortest. */
  readonly wordings: readonly string[];
  /** The headline if the names of the cases are too long for one. The first wording then follows it. */
  readonly unnamed: string;
  /** The clause about the phase, without its article. It follows the headline if it does not fit. */
  readonly phase?: string;
}

/** Describes the value with the largest effect, over the settings at which it shows. The larger case comes first. */
function describeEffect(
  sweep: ComparedSweep,
  comparison: PairedComparison,
  largest: Effect,
  effects: readonly Effect[],
): Claim {
  const { option, settingOf } = comparison;
  const { format, label, excess } = sweep.figure;
  const [high, low] = largerFirst(largest);
  if (sizeOf(largest.shown) === Infinity)
    return {
      wordings: [`most faults get no leader with ${high.cell.name}`],
      unnamed: 'most faults of at least one case get no leader',
    };
  const alike = effectsBetween(high, low, effects, comparison).filter(
    (each) => isOfCampaign(each) === isOfCampaign(largest),
  );
  const sizes = formatRange(
    alike.map(({ shown }) => sizeOf(shown)),
    format,
  );
  const amount = alike.length === 1 ? `${sizes}${formatInterval(largest.shown, sweep.figure)}` : sizes;
  const claim = `${option.describe(high)} ${excess[0]} ${amount} ${excess[1]} than ${option.describe(low)}`;
  const settings = new Set(sweep.cells.map(settingOf)).size;
  const scope =
    alike.length === settings
      ? ''
      : alike.length === 1
        ? ` with ${settingOf(largest.measured)}`
        : ` at ${alike.length} of ${settings} settings`;
  const part = isOfCampaign(largest) ? ' in the campaign' : '';
  const detail = isOfCampaign(largest)
    ? alike.every(detectsFailure)
      ? ', after failure detection'
      : ''
    : alike.length === 1
      ? ` (${label} ${format(Math.min(largest.shown.a, largest.shown.b))})`
      : `, a ratio of ${formatRange(
          alike.map(({ shown: { a, b } }) => Math.max(a / b, b / a)),
          (ratio) => formatRatio(ratio, 1) || '∞',
        )}`;
  const [phase, caveats] = [describePhase(alike), describeCaveats(sweep, comparison, largest, effects)];
  const growth = phase && `; the ${phase}`;
  return {
    phase,
    wordings: [detail + growth, growth, ''].map((end) => `${claim}${scope}${part}${end}${caveats}`),
    unnamed: `two cases differ by ${amount}${part}`,
  };
}

/** Returns the clauses without which a reader would draw a wrong conclusion from the largest effect. */
function describeCaveats(
  { dependent }: ComparedSweep,
  comparison: PairedComparison,
  largest: Effect,
  effects: readonly Effect[],
): string {
  const { option, pairs, settingOf } = comparison;
  const hasOtherValue = ({ measured }: Pair): boolean =>
    option.valueIn(measured) !== option.valueIn(largest.measured);
  const clauses: string[] = [];
  const changed = dependent.filter(({ valueIn }) => valueIn(largest.measured) !== valueIn(largest.reference));
  if (changed.length > 0)
    clauses.push(
      `${listed(changed.map(({ words }) => words))} ${changed.length === 1 ? 'differs' : 'differ'} too`,
    );
  const uncertain = pairs.find((pair) => {
    const same = isOfCampaign(largest) ? pair.campaign : pair.whole;
    return hasOtherValue(pair) && same?.verdict === 'unknown' && sizeOf(same) > sizeOf(largest.shown);
  });
  if (uncertain !== undefined)
    clauses.push(`${option.describe(uncertain.measured)} may differ more, but has too few samples`);
  const [high, low] = largerFirst(largest);
  const reversed = effectsBetween(low, high, effects, comparison).find(
    (each) => isOfCampaign(each) === isOfCampaign(largest),
  );
  if (reversed !== undefined) clauses.push(`the order is reversed with ${settingOf(reversed.measured)}`);
  return clauses.map((clause) => `; ${clause}`).join('');
}

function describePhase(effects: readonly Effect[]): string {
  const growths = effects.flatMap((effect) => largestGrowth(effect) ?? []);
  if (growths.length === 0) return '';
  const names = [...new Set(growths.flatMap((growth) => growth.names))];
  return `${names.join(' or ')} phase grows most${growths.length < effects.length ? ` in ${growths.length} of these cases` : ''}`;
}

/** Puts a difference in the campaign into proportion. The time before it stays visible, because a load can delay that too. */
function describeWholeLatency(effect: Effect, { settingOf }: PairedComparison): string {
  const cases = largerFirst(effect);
  const both = (msOf: (each: CellResult) => number | undefined): string =>
    cases.map((each) => latencyInMs(msOf(each) ?? Infinity)).join(' against ');
  const setting = settingOf(effect.measured);
  const first = detectsFailure(effect) ? 'failure detection' : 'the time before the campaign';
  return `The whole latency${setting && ` with ${setting}`} varies too much to show that: p50 ${both((each) => latencySummary(each)?.p50)}, of which ${first} is ${both(({ summary }) => summary.phases?.detect.p50)}.`;
}

function describeNoEffect(
  { cells, figure, options }: ComparedSweep,
  { option, isLoad, pairs, extremes, settingOf }: PairedComparison,
): Claim {
  const comparable = cells.filter((each) => isComparable(each, isLoad));
  const [first] = comparable;
  const samples = (first === undefined ? cells : comparable)
    .map((each) => figure.samplesOf(each))
    .filter(({ length }) => length > 0);
  const range = `${figure.label} ${formatRange(
    samples.map((each) => median(each)),
    figure.format,
  )}`;
  const claim = (end: string): Claim => ({ wordings: [range + end], unnamed: range });
  const subject = isLoad ? 'load' : option.words;
  if (first === undefined) return claim('');
  if (comparable.length === 1) return claim(` with ${first.cell.name}`);
  if (pairs.length === 0)
    return claim(`, but no two of these cases differ only in ${option.name === 'name' ? 'load' : subject}`);
  if ([...pairs, ...extremes].some(isOpen))
    return claim(
      `, from too few samples to show ${options.length > 1 ? `an effect of the ${subject}` : 'a difference'}`,
    );
  const possible = new Set(cells.map(settingOf)).size * (valuesOf(option, cells).length - 1);
  if (pairs.length < possible) return claim(`, with a tie in ${pairs.length} of ${possible} comparisons`);
  return claim(
    `, a tie within ${percent(tieShare)}${options.length > 1 ? ` of the cases that differ only in ${subject}` : ''}`,
  );
}

function formatInterval({ interval }: Difference, { digits }: SweepFigure): string {
  const bounds = interval?.map(Math.abs).toSorted((a, b) => a - b);
  return bounds === undefined ? '' : ` (CI ${bounds.map((bound) => digits(bound)).join(' to ')})`;
}

function largerFirst({ shown, measured, reference }: Effect): [CellResult, CellResult] {
  return shown.difference > 0 ? [measured, reference] : [reference, measured];
}

function sizeOf({ difference }: Difference): number {
  return Math.abs(difference);
}

/** Returns the effects in which the value of `high` exceeds that of `low`, at any setting. */
function effectsBetween(
  high: CellResult,
  low: CellResult,
  effects: readonly Effect[],
  { option }: PairedComparison,
): Effect[] {
  return effects.filter((effect) => {
    const [larger, smaller] = largerFirst(effect).map(option.valueIn);
    return larger === option.valueIn(high) && smaller === option.valueIn(low);
  });
}

/** Whether a pair without an effect may still differ, so that it is no tie. */
function isOpen({ whole, campaign }: Pair): boolean {
  return (
    whole.verdict === 'unknown' || (campaign !== null && sizeOf(campaign) > minCampaignShare * campaign.a)
  );
}

function isOfCampaign({ shown, campaign }: Effect): boolean {
  return shown === campaign;
}

function detectsFailure({ reference, measured }: Pair): boolean {
  return [reference, measured].every(({ cell }) => firstPhaseName(cell.fault) === 'failure detection');
}
