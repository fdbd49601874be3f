/** Decides which cases of a sweep are compared with each other: those that differ in one option. */
import { latencySummary } from '../../lab/result/latency.js';
import type { CellResult } from '../../lab/result/result.js';
import { exclusionsOf } from './exclusions.js';
import { describeOthers, sampleOptions, sweptOptions, valuesOf, type SweptOption } from './swept-options.js';

/** How the cases of a sweep relate to each other. */
export interface SweepGrid {
  /** The swept options, in the order in which they were listed. */
  readonly options: readonly SweptOption[];
  /** The first comparison gives the headline. There is none if the cases are ranked instead. */
  readonly comparisons: readonly SweepComparison[];
}

/** A comparison along one option. */
export interface SweepComparison {
  readonly option: SweptOption;
  readonly isLoad: boolean;
  /** The value that the others are compared with, as a phrase such as `profile standard`. */
  readonly reference: string;
  /** Returns the case that has the reference value and otherwise equal options. That case may lack data. */
  readonly referenceOf: (measured: CellResult) => CellResult | undefined;
  /** Words the other options of a case. The text is empty if only one option is swept. */
  readonly settingOf: (measured: CellResult) => string;
}

/** A sweep is about these options wherever they stand in its command. */
const subjects = ['contention', 'system', 'profile'];

/** @param planned All cases, including those without data, so that a failed case does not break the grid. */
export function sweepGridOf(planned: readonly CellResult[]): SweepGrid {
  const options = inListedOrder(tellingOptions(planned), planned);
  const named = subjects.flatMap((subject) => options.filter(({ name }) => name === subject));
  const others = options.filter(({ name }) => !subjects.includes(name) && !sampleOptions.has(name));
  const comparisons = [...named, ...others]
    .flatMap((option) => comparisonAlong(option, options, planned) ?? [])
    // A ranking along the only option compares like with like already, but does not say what a load costs.
    .filter(({ isLoad }) => isLoad || options.length > 1);
  return { options, comparisons };
}

/** Whether a case has samples, and no finding excludes it. */
export function isComparable(measured: CellResult, isAboutLoad: boolean): boolean {
  const hasSamples = measured.throughput.length > 0 || latencySummary(measured) !== null;
  return hasSamples && exclusionsOf(measured, isAboutLoad).length === 0;
}

/** Leaves out the seed and the size of the sample, unless only they tell two cases apart. */
function tellingOptions(cells: readonly CellResult[]): SweptOption[] {
  const all = sweptOptions(cells);
  const essential = all.filter(({ name }) => !sampleOptions.has(name));
  return areDistinct(cells, essential) ? essential : all;
}

function areDistinct(cells: readonly CellResult[], options: readonly SweptOption[]): boolean {
  const keys = cells.map((each) => JSON.stringify(options.map(({ valueIn }) => valueIn(each))));
  return new Set(keys).size === cells.length;
}

/** The option that was listed first changes least often from one case to the next. */
function inListedOrder(options: readonly SweptOption[], cells: readonly CellResult[]): SweptOption[] {
  const changes = ({ valueIn }: SweptOption): number =>
    cells.map(valueIn).filter((value, at, values) => value !== values[at - 1]).length;
  return options.toSorted((a, b) => changes(a) - changes(b));
}

/** Returns null unless each setting of the other options has exactly one case for each value of this one. */
function comparisonAlong(
  option: SweptOption,
  options: readonly SweptOption[],
  cells: readonly CellResult[],
): SweepComparison | null {
  const settingOf = (measured: CellResult): string => describeOthers(measured, options, option.name);
  const values = valuesOf(option, cells);
  const isGrid =
    areDistinct(cells, options) && new Set(cells.map(settingOf)).size * values.length === cells.length;
  if (!isGrid) return null;
  const isLoad = option.name === 'contention';
  const usable = valuesOf(
    option,
    cells.filter((each) => isComparable(each, isLoad)),
  );
  const value = [...(isLoad ? ['none'] : []), ...values].find((each) => usable.includes(each)) ?? values[0];
  const references = cells.filter((each) => option.valueIn(each) === value);
  const bySetting = new Map(references.map((each) => [settingOf(each), each]));
  return {
    option,
    isLoad,
    reference: option.describe(references[0] as CellResult),
    referenceOf: (measured) => {
      const reference = bySetting.get(settingOf(measured));
      // A load on single nodes moves them into processes, which has a cost of its own.
      return isLoad && reference?.cell.cluster.placement !== measured.cell.cluster.placement
        ? undefined
        : reference;
    },
    settingOf,
  };
}
