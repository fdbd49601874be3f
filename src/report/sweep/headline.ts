/** Words what a sweep shows, whatever its options and its figure. */
import { counted, listed, percent } from '../../base/text/format.js';
import type { Difference } from '../../lab/result/statistics/difference.js';
import { falseElectionsOf } from '../../lab/result/figures/false-elections.js';
import { inObservedTime } from '../../lab/result/figures/observed-time.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { median } from '../../lab/result/statistics/statistics.js';
import { lossNoun } from '../../lab/verdict/words.js';
import { say, type Block } from '../blocks.js';
import { isComparable, isExcluded } from '../../lab/sweep/exclusions.js';
import { tieShare } from '../../lab/sweep/medians.js';
import {
  effectsOf,
  isOfCampaign,
  isOpen,
  isOutweighed,
  leadingEffectOf,
  type ComparedSweep,
  type Effect,
  type Pair,
  type PairedComparison,
} from '../../lab/sweep/pairs.js';
import { phraseOf, valuesOf } from './swept-options.js';
import { formatTails } from './tail-figures.js';
import { isTailExceededBy, type TailDifference } from '../../lab/result/figures/tails.js';
import { hasKeptLeader } from '../../lab/result/figures/kept-leader.js';
import { formatRunLengths, hasRate, isUntestedZero } from '../false-election-rate.js';
import { formatRange, formatRatio } from '../words.js';

/** Returns the headline for the first comparison of a sweep, and a sentence for each other one. */
export function sweepHeadline(sweep: ComparedSweep): Block[] {
  return sweep.comparisons.map((comparison, at) => {
    const largest = leadingEffectOf(comparison);
    const claim =
      largest === undefined
        ? describeNoEffect(sweep, comparison)
        : describeEffect(sweep, comparison, largest);
    if (at > 0) return say(`By ${comparison.option.words}: ${claim}.`);
    return say(`${sweep.figure.name}: ${claim}${describeDefects(sweep)}.`, 'answer');
  });
}

/** Returns the clauses on false elections and on excluded cases. The table says which cases had false elections. */
export function describeDefects({ cells }: ComparedSweep): string {
  const unstable = cells.filter((each) => falseElectionsOf(each).count > 0);
  const [worst] = unstable.toSorted((a, b) => falseElectionsOf(b).count - falseElectionsOf(a).count);
  const elections = worst === undefined ? 0 : falseElectionsOf(worst).count;
  const areEqual = cells.every((each) => falseElectionsOf(each).count === elections);
  const scope = unstable.length < 2 ? '' : areEqual ? ' per case' : ' in the worst case';
  // Polling can miss a system's change of leader.
  const bound = cells.some(({ cell }) => cell.system) ? 'at least ' : '';
  const kept = cells.filter(hasKeptLeader).length;
  const excluded = cells.filter(isExcluded).length - kept;
  const rated = cells.filter(hasRate).filter((each) => !isUntestedZero(each));
  const losses = unstable.every(hasRate)
    ? `${formatRange(
        rated.map((each) => falseElectionsOf(each).count),
        String,
      )} false elections in ${formatRunLengths(rated)}`
    : `${bound}${counted(elections, lossNoun(cells))}${inObservedTime(worst === undefined ? [] : [worst])}${scope}`;
  return (
    (elections === 0 ? '' : `; ${losses}`) +
    (kept === 0 ? '' : `; the leader stays in ${counted(kept, 'case')}`) +
    (excluded === 0
      ? ''
      : `; ${counted(excluded, 'unsound case')} ${excluded === 1 ? 'is' : 'are'} not compared`)
  );
}

/** Describes the value with the largest effect, over the settings at which it shows. The larger case comes first. */
function describeEffect(sweep: ComparedSweep, comparison: PairedComparison, largest: Effect): string {
  const { option, settingOf } = comparison;
  const { format, digits, excess, label } = sweep.figure;
  const [high, low] = largerFirst(largest).map((each) => phraseOf(option, each));
  if (sizeOf(largest.shown) === Infinity) {
    const setting = settingOf(largest.measured);
    return `most faults get no leader with ${high}${setting && `, ${setting}`}`;
  }
  const effectsBetween = (...phrases: unknown[]): Effect[] =>
    effectsOf(comparison)
      .filter((effect) => isOfCampaign(effect) === isOfCampaign(largest))
      .filter((effect) => largerFirst(effect).every((each, at) => phraseOf(option, each) === phrases[at]));
  const alike = effectsBetween(high, low);
  const isSingle = alike.length === 1;
  const sizes = alike.map(({ shown }) => sizeOf(shown));
  const bounds = largest.shown.interval?.map(Math.abs).toSorted((a, b) => a - b);
  const interval = isSingle && bounds ? ` (CI ${bounds.map((bound) => digits(bound)).join(' to ')})` : '';
  const scope = describeScope(
    sweep,
    comparison,
    alike.map(({ measured }) => measured),
  );
  const tail = describeTail(sweep, comparison, largest);
  const subject = tail === '' ? excess[0] : `the ${label} is`;
  const amount = `${isOfCampaign(largest) ? 'the campaign takes' : subject} ${formatRange(sizes, format)}`;
  const cases = ` ${excess[1]} with ${high} than with ${low}${scope}`;
  const ratios = alike.map(({ shown: { a, b } }) => Math.max(a / b, b / a));
  const ratio =
    isSingle || isOfCampaign(largest)
      ? ''
      : `, a ratio of ${formatRange(ratios, (each) => formatRatio(each, 1) || '∞')}`;
  const gains = alike.filter(isOutweighed).map(({ whole }) => sizeOf(whole));
  const where = gains.length < alike.length ? ` at ${counted(gains.length, 'setting')}` : '';
  const opposite =
    gains.length === 0 ? '' : `, but the whole election seems ${formatRange(gains, format)} shorter${where}`;
  const caveats = describeCaveats(sweep, comparison, largest, effectsBetween(low, high)[0]);
  return amount + interval + cases + ratio + opposite + tail + caveats;
}

/** Names the settings of these cases, unless they cover all. */
function describeScope(
  { cells }: ComparedSweep,
  { settingOf }: PairedComparison,
  cases: readonly CellResult[],
): string {
  const settings = [...new Set(cases.map(settingOf))];
  const all = new Set(cells.map(settingOf)).size;
  if (settings.length === all) return '';
  return settings.length === 1 ? ` given ${settings[0]}` : ` at ${settings.length} of ${all} settings`;
}

/** Returns the clause on the tails that follows the medians, if any. It prefers a tail that points against `effect`. */
function describeTail(sweep: ComparedSweep, comparison: PairedComparison, effect?: Effect): string {
  const { option, tails, settingOf } = comparison;
  const nameOf = (each: CellResult): string => phraseOf(option, each);
  const tailsBetween = (long?: string, short?: string): typeof tails =>
    tails.filter(({ longer, shorter }) => nameOf(longer) === long && nameOf(shorter) === short);
  const [high, low] = effect === undefined ? [] : largerFirst(effect).map(nameOf);
  const [opposite] = tailsBetween(low, high);
  // Beside the slowest case, the tail of a faster one would read as the longest of all.
  const isExceeded = (tail: TailDifference): boolean =>
    sweep.cells.some(
      (each) =>
        nameOf(each) === high &&
        settingOf(each) === settingOf(tail.longer) &&
        isComparable(each) &&
        isTailExceededBy(tail, each),
    );
  const tail = opposite ?? tails.find((each) => !isExceeded(each));
  if (tail === undefined) return '';
  const long = nameOf(tail.longer);
  const short = nameOf(tail.shorter);
  const alike = tailsBetween(long, short).map(({ longer }) => longer);
  const scope = describeScope(sweep, comparison, alike);
  const setting = new Set(alike).size > 1 ? ` given ${settingOf(tail.longer)}` : '';
  const figures = `${scope} (${formatTails(tail, opposite?.shorter ?? tail.longer)}${setting})`;
  if (opposite !== undefined) return `, but the tail is shorter${figures}`;
  if (long === high && short === low) return `, and the tail grows more${figures}`;
  const joint = effect === undefined ? ', but' : ';';
  return `${joint} the tail is longer with ${long} than with ${short}${figures}`;
}

/** Returns the clauses without which a reader would draw a wrong conclusion from the largest effect. */
function describeCaveats(
  { dependent }: ComparedSweep,
  { option, pairs, settingOf }: PairedComparison,
  largest: Effect,
  reversed: Effect | undefined,
): string {
  const hasOtherValue = ({ measured }: Pair): boolean =>
    option.valueIn(measured) !== option.valueIn(largest.measured);
  const clauses: string[] = [];
  const changed = dependent.filter(({ valueIn }) => valueIn(largest.measured) !== valueIn(largest.reference));
  if (changed.length > 0)
    clauses.push(
      `the ${listed(changed.map(({ words }) => words))} ${changed.length === 1 ? 'differs' : 'differ'} too`,
    );
  const uncertain = pairs.find((pair) => {
    const same = isOfCampaign(largest) ? pair.campaign : pair.whole;
    return hasOtherValue(pair) && same?.verdict === 'unknown' && sizeOf(same) > sizeOf(largest.shown);
  });
  if (uncertain !== undefined)
    clauses.push(`the effect of ${phraseOf(option, uncertain.measured)} is uncertain, and may be larger`);
  if (reversed !== undefined) clauses.push(`the order is reversed with ${settingOf(reversed.measured)}`);
  return clauses.map((clause) => `; ${clause}`).join('');
}

/** Returns the flag that gives a case more samples. */
function sampleFlagOf({ cell }: CellResult): string {
  if (cell.writes !== null) return '--runs';
  return cell.elections === null ? '--duration' : '--elections';
}

/** Describes cases whose medians show no difference. */
function describeNoEffect(sweep: ComparedSweep, comparison: PairedComparison): string {
  const { cells, figure, options } = sweep;
  const { option, isLoad, pairs, extremes, settingOf } = comparison;
  const comparable = cells.filter(isComparable);
  const [first] = comparable;
  const samples = (first === undefined ? cells : comparable)
    .map((each) => figure.samplesOf(each))
    .filter(({ length }) => length > 0);
  const range = `${figure.label} ${formatRange(
    samples.map((each) => median(each)),
    figure.format,
  )}`;
  const tail = describeTail(sweep, comparison);
  if (tail !== '' || first === undefined) return range + tail;
  const subject = isLoad ? 'load' : option.words;
  if (comparable.length === 1) return `${range} in the case "${first.cell.name}"`;
  if (pairs.length === 0)
    return `${range}, but no two of these cases differ only in ${option.name === 'name' ? 'load' : subject}`;
  if ([...pairs, ...extremes].some(isOpen)) {
    const scope = options.length > 1 ? ' over all cases' : '';
    const effect = options.length > 1 ? `an effect of the ${subject}` : 'a difference';
    return `${range}${scope}, from too few samples to show ${effect} (raise \`${sampleFlagOf(first)}\`)`;
  }
  const possible = new Set(cells.map(settingOf)).size * (valuesOf(option, cells).length - 1);
  const tie = [...pairs, ...extremes].some((pair) => pair.isMedianTieOnly) ? 'a tie of the medians' : 'a tie';
  if (pairs.length < possible) return `${range}, with ${tie} in ${pairs.length} of ${possible} comparisons`;
  const scope = options.length > 1 ? ` for the cases that differ only in ${subject}` : '';
  return `${range}, ${tie} within ${percent(tieShare)}${scope}`;
}

function largerFirst({ shown, measured, reference }: Effect): [CellResult, CellResult] {
  return shown.difference > 0 ? [measured, reference] : [reference, measured];
}

function sizeOf({ difference }: Difference): number {
  return Math.abs(difference);
}
