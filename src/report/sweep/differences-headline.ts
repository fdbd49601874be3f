/** Words what a load costs, or how systems or settings differ, between cases that are otherwise equal. */
import type { CellResult } from '../../lab/result/result.js';
import { median } from '../../lab/result/statistics.js';
import { inMs, listed } from '../../base/text/format.js';
import { inTwoLines } from '../../base/text/two-lines.js';
import { say, type Block } from '../blocks.js';
import { percent, phaseWords } from '../words.js';
import { describeExcluded, exclusionsOf } from './exclusions.js';
import { isComparable, type SweepComparison, type SweepGrid } from './grid.js';
import { formatRange, formatRatio, tieShare, type SweepFigure } from './medians.js';
import { largestGrowth, pairsOf, type Pair } from './pairs.js';
import { valuesOf } from './swept-options.js';

/** Returns the headline for the first comparison of a grid, and a sentence for each other one. */
export function differencesHeadline(
  cells: readonly CellResult[],
  { comparisons }: SweepGrid,
  figure: SweepFigure,
): Block[] {
  return comparisons.map((comparison, at) => {
    const excluded = describeExcluded(
      cells.map((each) => exclusionsOf(each, comparison.isLoad)),
      'compared',
    );
    const subject = at === 0 ? figure.name : `By ${comparison.option.words}`;
    const wordings = describeComparison(cells, comparison, figure).map(
      (text) => `${subject}: ${text}${excluded}.`,
    );
    return at === 0 ? say(inTwoLines(...wordings), 'answer') : say(wordings[0] ?? '');
  });
}

/** Returns several wordings, from the longest to the shortest. They are about the value that differs most. */
function describeComparison(
  cells: readonly CellResult[],
  comparison: SweepComparison,
  figure: SweepFigure,
): string[] {
  const { option, isLoad, settingOf } = comparison;
  const distance = ({ a, b }: Pair): number => (a === b ? 0 : Math.abs(isLoad ? b - a : Math.log(b / a)));
  const pairs = pairsOf(cells, comparison, figure);
  const byDistance = pairs.toSorted((a, b) => distance(b) - distance(a));
  const largest = byDistance.find(isDifferent);
  if (largest === undefined) return [describeNoDifference(cells, pairs, comparison, figure)];
  const hasSameValue = ({ measured }: Pair): boolean =>
    option.valueIn(measured) === option.valueIn(largest.measured);
  const shown = pairs.filter(isDifferent).filter(hasSameValue);
  const settings = new Set(cells.map(settingOf)).size;
  const scope = shown.length < settings ? ` (shown for ${shown.length} of ${settings} settings)` : '';
  const wordings = Number.isFinite(largest.difference)
    ? (isLoad ? describeCost : describeRatio)(shown, comparison, figure, scope)
    : [
        `most faults get no leader with ${(largest.difference > 0 ? largest.measured : largest.reference).cell.name}`,
        'most faults of at least one case get no leader',
      ];
  // The reader must not take this value for the heaviest load, or the reference for the best system.
  const others = byDistance.filter((pair) => !hasSameValue(pair));
  const uncertain = others.find((pair) => pair.verdict === 'unknown' && distance(pair) > distance(largest));
  const opposite = others.find((pair) => isDifferent(pair) && pair.difference * largest.difference < 0);
  const remark = uncertain
    ? `; ${option.describe(uncertain.measured)} may differ more, but has too few samples`
    : opposite
      ? `; ${option.describe(opposite.measured)} reaches ${formatRatio(opposite.b, opposite.a) || '∞'} times`
      : '';
  return wordings.map((text) => text + remark);
}

function isDifferent({ verdict }: Pair): boolean {
  return verdict === 'different';
}

/** @param pairs The significant differences that one value makes. There is at least one. */
function describeRatio(
  pairs: readonly Pair[],
  { option, reference, settingOf }: SweepComparison,
  { label }: SweepFigure,
  scope: string,
): string[] {
  const { measured } = pairs[0] as Pair;
  const ratios = formatRange(
    pairs.map(({ a, b }) => b / a),
    (ratio) => formatRatio(ratio, 1) || '∞',
  );
  const claim = `${option.describe(measured)} has ${ratios} times the ${label} of ${reference}`;
  return [
    ...(pairs.length === 1 ? [`${claim} with ${settingOf(measured)}${scope}`] : []),
    `${claim}${scope || ' at equal settings'}`,
    `${claim}${scope}`,
    `${option.words} changes the ${label} by a factor of ${ratios}${scope}`,
  ];
}

/** @param pairs The significant differences that one load makes. There is at least one. */
function describeCost(
  pairs: readonly Pair[],
  { option, settingOf }: SweepComparison,
  { label, format }: SweepFigure,
  scope: string,
): string[] {
  const first = pairs[0] as Pair;
  const [load, reference] = [first.measured, first.reference].map(option.valueIn);
  const base = reference === 'none' ? `the idle ${label}` : `the ${label} under ${reference}`;
  const costs = pairs.map(({ difference }) => difference);
  const rises = costs.every((cost) => cost > 0);
  const verb = rises ? 'raises' : 'changes';
  const amount = (cost: number): string => `${rises ? '' : cost < 0 ? '−' : '+'}${format(Math.abs(cost))}`;
  const [least, most] = [Math.min(...costs), Math.max(...costs)].map(amount);
  const range = `by ${least === most ? least : `between ${least} and ${most}`}${scope}`;
  // Only the first setting names the option: `60 ms with nodes 3 and 70 ms with 5`.
  const [optionName = ''] = /^[a-z ]+ (?=\d[^,]*$)/u.exec(settingOf(first.measured)) ?? [];
  const bySetting = pairs.map(
    ({ difference, measured }, at) =>
      `${amount(difference)} with ${settingOf(measured).replace(at === 0 ? '' : optionName, '')}`,
  );
  const detail =
    settingOf(first.measured) === '' ? `of ${format(first.a)} ${range}` : `by ${listed(bySetting)}${scope}`;
  const { phase, means } = describePhase(rises ? pairs : []);
  return [
    ...[detail + phase + means, detail + phase, range + phase, range].map(
      (end) => `${load} ${verb} ${base} ${end}`,
    ),
    `a load ${verb} the ${label} ${range}`,
  ];
}

/** Returns a clause that names the phase that grew most, and one with its means. Either can be empty. */
function describePhase(pairs: readonly Pair[]): { readonly phase: string; readonly means: string } {
  const growths = pairs.flatMap((pair) => largestGrowth(pair) ?? []);
  const [first] = growths;
  if (first === undefined) return { phase: '', means: '' };
  const names = [...new Set(growths.flatMap(({ phases }) => phases))].map((phase) => phaseWords[phase]);
  const scope = growths.length < pairs.length ? ` in ${growths.length} of these cases` : '';
  return {
    phase: `; the ${names.join(' or ')} phase grows most${scope}`,
    means:
      pairs.length === 1 && names.length === 1 ? `, from a mean of ${inMs(first.a)} to ${inMs(first.b)}` : '',
  };
}

function describeNoDifference(
  cells: readonly CellResult[],
  pairs: readonly Pair[],
  comparison: SweepComparison,
  { label, format, samplesOf }: SweepFigure,
): string {
  const { option, isLoad, reference, settingOf } = comparison;
  const medians = cells.filter((each) => isComparable(each, isLoad)).map((each) => median(samplesOf(each)));
  if (medians.length === 0) return 'no case can be compared';
  const range = `${label} ${formatRange(medians, format)}`;
  const subject = isLoad ? 'load' : option.words;
  if (pairs.length === 0) return `${range}, but no two of these cases differ only in ${subject}`;
  if (pairs.some(({ verdict }) => verdict === 'unknown'))
    return `${range}, from too few samples to show an effect of the ${subject}`;
  const possible = new Set(cells.map(settingOf)).size * (valuesOf(option, cells).length - 1);
  return pairs.length < possible
    ? `${range}, with a tie in ${pairs.length} of ${possible} comparisons with ${reference}`
    : `${range}, and cases that differ only in ${subject} are tied within ${percent(tieShare)}`;
}
