/** Finds the best and the worst cases of a sweep. Cases that the data cannot tell apart are tied. */
import { comparisonLevel } from '../lab/comparison/compare.js';
import { differenceOf } from '../lab/result/difference.js';
import { median } from '../lab/result/statistics.js';
import type { MatchedRule } from '../lab/verdict/findings.js';
import { counted, listed } from '../text/format.js';
import { say, type Block } from './blocks.js';
import { headlineBlocks } from './shared.js';

/** One case, with the samples of the figure by which it is ranked. */
interface Entry {
  readonly name: string;
  readonly samples: readonly number[];
  /** The findings that keep the case out of the ranking. */
  readonly findings: readonly MatchedRule[];
}

/** The figure by which cases are ranked. */
interface Figure {
  readonly name: string;
  readonly better: 'lower' | 'higher';
  /** Formats a median with its unit. Cases whose medians look equal are tied too. */
  readonly format: (median: number) => string;
  /** The word before a median, such as `p50`. */
  readonly label: string;
}

/** The fewest samples per case that can show a difference. */
const minSamples = 3;
const maxNames = 3;
/** Medians that are further apart than this factor are no tie, even if their samples are too few to show it. */
const maxTieRatio = 1.1;

/** Returns the headline of a sweep with at least two cases. Only those without findings are ranked. */
export function rankingHeadline(entries: readonly Entry[], figure: Figure): Block[] {
  const { name, label, format } = figure;
  const ranked = entries.filter(({ findings }) => findings.length === 0);
  const excluded = entries.length - ranked.length;
  const quality = missingQuality(entries.flatMap(({ findings }) => findings));
  const rest =
    excluded === 0
      ? ''
      : `; ${counted(excluded, `un${quality} case`)} ${excluded === 1 ? 'is' : 'are'} not ranked`;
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

/** Names what the cases with these findings are not. */
export function missingQuality(findings: readonly MatchedRule[]): 'stable' | 'sound' {
  return findings.every(({ type }) => type === 'unstable') ? 'stable' : 'sound';
}

/** Formats the ratio of two medians, or returns an empty string if it is not finite. */
export function formatRatio(value: number, base: number): string {
  return Number.isFinite(value / base) && Number.isFinite(base) ? (value / base).toFixed(2) : '';
}

function rangeOf(entries: readonly Entry[], { label, format }: Figure): string {
  const medians = entries.map(({ samples }) => median(samples));
  return `${label} ${[...new Set([Math.min(...medians), Math.max(...medians)].map(format))].join(' to ')}`;
}

/** Returns a phrase such as `best p50 136 ms (tie of a and b), worst p50 256 ms (c), a ratio of 1.88`, and one without names. */
function describeRanking(
  entries: readonly Entry[],
  figure: Figure,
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
  const isTie = (a: Ranked, b: Ranked): boolean =>
    format(a.median) === format(b.median) || !differ(a, b, level);
  const first = sorted.filter((entry) => isTie(best, entry));
  if (first.includes(worst) && areFarApart(best, worst)) return { full: unranked };
  if (first.includes(worst))
    return { full: `${range}, a tie of ${entries.length === 2 ? 'both' : `all ${entries.length}`} cases` };
  const last = sorted.filter((entry) => !first.includes(entry) && isTie(entry, worst));
  const [ofBest, ofWorst] = [first, last].map((tied) => namesOf(tied, entries));
  const ratio = formatRatio(Math.max(best.median, worst.median), Math.min(best.median, worst.median));
  const [top, bottom] = [best, worst].map((entry) => `${label} ${format(entry.median)}`);
  const end = ratio && `, a ratio of ${ratio}`;
  return {
    full: `best ${top} (${ofBest}), worst ${bottom} (${ofWorst})${end}`,
    brief: `best ${top}, worst ${bottom}${end}`,
    omitted: `Best: ${ofBest}. Worst: ${ofWorst}.`,
  };
}

/**
 * Medians need more samples than means to show a difference, so the geometric means decide where the medians cannot. The cases of
 * a sweep are interleaved, so the drift of the machine does not widen the interval.
 */
function differ({ samples: a }: Entry, { samples: b }: Entry, level: number): boolean {
  const { difference, interval } = differenceOf(a, b, 0.5, level);
  if (interval === null && !Number.isFinite(difference)) return true;
  const [from, to] = interval ??
    differenceOf(a.map(Math.log), b.map(Math.log), 'mean', level).interval ?? [0, 0];
  return from > 0 || to < 0;
}

function areFarApart(a: { readonly median: number }, b: typeof a): boolean {
  return Math.max(a.median, b.median) > maxTieRatio * Math.min(a.median, b.median);
}

/** Lists a few names in the order of the sweep. Of more, it gives the count and the options that they share. */
function namesOf(tied: readonly (Entry & { readonly median: number })[], all: readonly Entry[]): string {
  const names = all.flatMap(({ name, samples }) =>
    tied.some((each) => each.samples === samples) ? name : [],
  );
  if (names.length === 1) return names.join();
  const word = tied.some((a) => tied.some((b) => areFarApart(a, b))) ? 'one' : 'tie';
  if (names.length <= maxNames)
    return `${word} of ${names.some((name) => name.includes(',')) ? names.join('; ') : listed(names)}`;
  const [parts = [], ...others] = names.map((name) => name.split(', '));
  const common = parts.filter((part) => others.every((each) => each.includes(part)));
  return `${word} of ${names.length} cases${common.length === 0 ? '' : ` with ${listed(common)}`}`;
}
