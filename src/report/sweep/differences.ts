/** Words what a load costs, or how systems or settings differ, between cases that are otherwise equal. */
import type { CellResult } from '../../lab/result/result.js';
import { median } from '../../lab/result/statistics.js';
import { counted, inMs, listed } from '../../text/format.js';
import { inTwoLines } from '../../text/two-lines.js';
import { say, type Block } from '../blocks.js';
import { digits, formatDifference, percent, phaseWords } from '../words.js';
import { withOptionColumns, type Comparison, type SweepGrid } from './grid.js';
import { formatRange, formatRatio, tieShare, type SweepFigure } from './medians.js';
import { exclusionsOf, mostGrownPhase, pairsLevel, pairsOf, type Pair } from './pairs.js';
import { describeExcluded } from './ranking.js';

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
  comparison: Comparison,
  figure: SweepFigure,
): string[] {
  const { option, isLoad, settingOf } = comparison;
  const pairs = pairsOf(cells, comparison, figure);
  const distance = ({ a, b }: Pair): number => Math.abs(isLoad ? b - a : Math.log(b / a));
  const different = pairs.filter(({ verdict }) => verdict === 'different');
  const [largest] = different.toSorted((a, b) => distance(b) - distance(a));
  if (largest === undefined) return [describeNoDifference(cells, pairs, comparison, figure)];
  const shown = different.filter(
    ({ measured }) => option.valueIn(measured) === option.valueIn(largest.measured),
  );
  const settings = new Set(cells.map(settingOf)).size;
  const scope = shown.length < settings ? ` (significant at ${shown.length} of ${settings} settings)` : '';
  if (isLoad) return describeCost(shown, comparison, figure, scope);
  const ratios = formatRange(
    shown.map(({ a, b }) => b / a),
    (ratio) => formatRatio(ratio, 1) || '∞',
  );
  const claim = `${option.describe(largest.measured)} has ${ratios} times the ${figure.label} of ${comparison.reference}`;
  return [
    ...(shown.length === 1 ? [`${claim} with ${settingOf(largest.measured)}${scope}`] : []),
    `${claim}${scope || ' at equal settings'}`,
    `${option.words} changes the ${figure.label} by a factor of ${ratios}${scope}`,
  ];
}

/** @param pairs The significant differences that one load makes. There is at least one. */
function describeCost(
  pairs: readonly Pair[],
  { option, settingOf }: Comparison,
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
  const grown = rises ? mostGrownPhase(pairs) : null;
  const phase = grown === null ? '' : `; the ${phaseWords[grown.phase]} phase grows most`;
  const [means] = grown?.means ?? [];
  // Only the first setting names the option: `60 ms with nodes 3 and 70 ms with 5`.
  const [optionName = ''] = /^[a-z ]+ (?=\d[^,]*$)/u.exec(settingOf(first.measured)) ?? [];
  const bySetting = pairs.map(
    ({ difference, measured }, at) =>
      `${amount(difference)} with ${settingOf(measured).replace(at === 0 ? '' : optionName, '')}`,
  );
  const [least, most] = [Math.min(...costs), Math.max(...costs)].map(amount);
  const range = `by ${least === most ? least : `between ${least} and ${most}`}${scope}`;
  const overall = range + phase;
  return [
    settingOf(first.measured) === ''
      ? `${load} ${verb} ${base} of ${format(first.a)} ${overall}${means ? `, from a mean of ${inMs(means.a)} to ${inMs(means.b)}` : ''}`
      : `${load} ${verb} ${base} by ${listed(bySetting)}${scope}${phase}`,
    `${load} ${verb} ${base} ${overall}`,
    `a load ${verb} the ${label} ${overall}`,
    `a load ${verb} the ${label} ${range}`,
  ];
}

function describeNoDifference(
  cells: readonly CellResult[],
  pairs: readonly Pair[],
  { option, isLoad }: Comparison,
  { label, format, samplesOf }: SweepFigure,
): string {
  const medians = cells
    .map((each) => samplesOf(each))
    .flatMap((samples) => (samples.length > 0 ? median(samples) : []));
  const range = `${label} ${formatRange(medians, format)}`;
  const subject = isLoad ? 'load' : option.words;
  if (pairs.length === 0) return `${range}, but no case can be compared with its reference`;
  return pairs.every(({ verdict }) => verdict === 'tie')
    ? `${range}, and cases that differ only in ${subject} are tied within ${percent(tieShare)}`
    : `${range}, from too few samples to show an effect of the ${subject}`;
}

/** Tabulates the differences behind the headline. */
export function differencesTable(
  cells: readonly CellResult[],
  grid: SweepGrid,
  figure: SweepFigure,
): Block[] {
  const [comparison] = grid.comparisons;
  if (comparison === undefined) return [];
  const pairs = pairsOf(cells, comparison, figure);
  if (pairs.every(({ interval }) => interval === null)) return [];
  const hasPhases = comparison.isLoad && pairs.some(({ measured }) => measured.summary.phases !== null);
  const notes = [
    `Against ${comparison.reference}${grid.options.length > 1 ? ' at equal settings' : ''}.`,
    `CI: the ${percent(pairsLevel)} confidence interval${pairs.length > 1 ? `, for ${counted(pairs.length, 'difference')} together` : ''}.`,
    ...(hasPhases ? ['Phases are means.'] : []),
  ];
  const table: Block = {
    type: 'table',
    head: [
      `${comparison.isLoad ? 'Cost of the load' : 'Difference'}, ${figure.unit}`,
      `${figure.label} (CI)`,
      ...(hasPhases ? ['phase that grew most'] : []),
    ],
    rows: pairs.map((pair) => [
      pair.measured.cell.name,
      formatDifference(pair),
      ...(hasPhases ? [describeGrowth(pair)] : []),
    ]),
    note: notes.join(' '),
  };
  return withOptionColumns([table], cells, grid);
}

function describeGrowth(pair: Pair): string {
  const grown = mostGrownPhase([pair]);
  const [means] = grown?.means ?? [];
  if (grown === null || means === undefined) return 'unclear';
  return `${phaseWords[grown.phase]} +${digits(means.difference)}`;
}
