/** Finds the best and the worst cases of a sweep. It serves sweeps of one option, and cases that form no grid. */
import { comparisonLevel } from '../../lab/comparison/compare.js';
import type { CellResult } from '../../lab/result/result.js';
import { median } from '../../lab/result/statistics.js';
import type { MatchedRule } from '../../lab/verdict/findings.js';
import { listed } from '../../base/text/format.js';
import { say, type Block } from '../blocks.js';
import { headlineBlocks } from '../shared.js';
import { compareMedians, formatRange, formatRatio, minSamples, type SweepFigure } from './medians.js';
import { describeExcluded, exclusionsOf, missingQuality } from './exclusions.js';

/** One case, with the samples of the figure by which it is ranked. */
interface Entry {
  readonly name: string;
  readonly samples: readonly number[];
  /** The findings that keep the case out of the ranking. */
  readonly findings: readonly MatchedRule[];
}

const maxNames = 3;

/** Returns the headline of a sweep with at least two cases. Only those without findings are ranked. */
export function rankingHeadline(
  cells: readonly CellResult[],
  figure: SweepFigure,
  isAboutLoad = false,
): Block[] {
  const entries = cells.map((each) => ({
    name: each.cell.name,
    samples: figure.samplesOf(each),
    findings: exclusionsOf(each, isAboutLoad),
  }));
  const { name, label, format } = figure;
  const ranked = entries.filter(({ findings }) => findings.length === 0);
  const quality = missingQuality(entries.flatMap(({ findings }) => findings));
  const rest = describeExcluded(
    entries.map(({ findings }) => findings),
    'ranked',
  );
  const [first, second] = ranked;
  if (first === undefined)
    return [say(`${name}: ${rangeOf(entries, figure)}, but every case is un${quality}.`, 'answer')];
  const only = `${label} ${format(median(first.samples))} in the only ${quality} case`;
  const {
    full,
    brief = full,
    omitted = '',
  } = second === undefined
    ? {
        full: `${only} (${first.name})`,
        brief: only,
        omitted: `${quality === 'stable' ? 'Stable' : 'Sound'}: ${first.name}.`,
      }
    : describeRanking(ranked, figure);
  return headlineBlocks(`${name}: ${full}${rest}.`, `${name}: ${brief}${rest}.`, omitted);
}

function rangeOf(entries: readonly Entry[], { label, format }: SweepFigure): string {
  return `${label} ${formatRange(
    entries.map(({ samples }) => median(samples)),
    format,
  )}`;
}

/** Returns a phrase such as `best p50 136 ms (tie of a and b), worst p50 256 ms (c), a ratio of 1.88`, and one without names. */
function describeRanking(
  entries: readonly Entry[],
  figure: SweepFigure,
): { full: string; brief?: string; omitted?: string } {
  const { better, format, label } = figure;
  const sorted = entries
    .map((entry) => ({ ...entry, median: median(entry.samples) }))
    .toSorted((a, b) => (better === 'lower' ? a.median - b.median : b.median - a.median));
  type Ranked = (typeof sorted)[number];
  const [best, worst] = [sorted[0], sorted.at(-1)] as [Ranked, Ranked];
  const range = rangeOf(entries, figure);
  const unranked = `${range}, from too few samples to rank the ${entries.length} cases`;
  if (entries.some(({ samples }) => samples.length < minSamples)) return { full: unranked };
  // The best of many equal cases would otherwise often differ from the worst by chance.
  const level = 1 - (1 - comparisonLevel) / (entries.length - 1);
  const groupOf = (end: Ranked, candidates: readonly Ranked[]): Group => {
    const verdicts = candidates.map((entry) =>
      entry === end ? 'tie' : compareMedians(end.samples, entry.samples, level, figure).verdict,
    );
    return {
      members: candidates.filter((_, at) => verdicts[at] !== 'different'),
      isTie: !verdicts.includes('unknown'),
    };
  };
  const first = groupOf(best, sorted);
  if (first.isTie && first.members.length === entries.length)
    return { full: `${range}, a tie of ${entries.length === 2 ? 'both' : `all ${entries.length}`} cases` };
  if (first.members.includes(worst)) return { full: unranked };
  const last = groupOf(
    worst,
    sorted.filter((entry) => !first.members.includes(entry)),
  );
  const [ofBest, ofWorst] = [first, last].map((group) => namesOf(group, entries));
  const ratio = formatRatio(Math.max(best.median, worst.median), Math.min(best.median, worst.median));
  const [top, bottom] = [best, worst].map((entry) => `${label} ${format(entry.median)}`);
  const end = ratio && `, a ratio of ${ratio}`;
  return {
    full: `best ${top} (${ofBest}), worst ${bottom} (${ofWorst})${end}`,
    brief: `best ${top}, worst ${bottom}${end}`,
    omitted: `Best: ${ofBest}. Worst: ${ofWorst}.`,
  };
}

/** The cases that the data cannot tell from the best one, or from the worst. */
interface Group {
  readonly members: readonly Entry[];
  /** Whether the samples suffice to show that they are about equal. */
  readonly isTie: boolean;
}

/** Lists a few names in the order of the sweep. Of more, it gives the count and the options that they share. */
function namesOf({ members, isTie }: Group, all: readonly Entry[]): string {
  const names = all.flatMap(({ name, samples }) =>
    members.some((each) => each.samples === samples) ? name : [],
  );
  if (names.length === 1) return names.join();
  const word = isTie ? 'tie' : 'one';
  if (names.length <= maxNames)
    return `${word} of ${names.some((name) => name.includes(',')) ? names.join('; ') : listed(names)}`;
  const [parts = [], ...others] = names.map((name) => name.split(', '));
  const common = parts.filter((part) => others.every((each) => each.includes(part)));
  return `${word} of ${names.length} cases${common.length === 0 ? '' : ` with ${listed(common)}`}`;
}
