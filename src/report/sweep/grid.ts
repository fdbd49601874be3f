/** Decides which cases of a sweep are compared with each other: those that differ in one option. */
import type { CellResult } from '../../lab/result/format/result.js';
import {
  subjectOptions,
  type SweepComparison,
  type SweepGrid,
  type SweptOption,
} from '../../lab/sweep/grid.js';
import { isComparable } from '../../lab/sweep/exclusions.js';
import {
  countCombinations,
  independentOptions,
  phraseOf,
  sampleOptions,
  sweptOptions,
  valuesOf,
} from './swept-options.js';

/** Stands for all options of cases that form no grid. */
const caseName: SweptOption = {
  name: 'name',
  words: 'case',
  unit: '',
  label: 'case',
  valueIn: ({ cell }) => cell.name,
  describe: ({ cell }) => `"${cell.name}"`,
};

/** @param planned All cases, including those without data, so that a failed case does not break the grid. */
export function sweepGridOf(planned: readonly CellResult[]): SweepGrid {
  const all = inListedOrder(sweptOptions(planned), planned);
  const options = independentOptions(all, planned);
  const subjects = subjectOptions.flatMap((subject) => options.filter(({ name }) => name === subject));
  const others = options.filter((option) => !subjects.includes(option) && !sampleOptions.has(option.name));
  const comparisons = [...subjects, ...others].flatMap(
    (option) => comparisonAlong(option, options, planned) ?? [],
  );
  const dependent = all.filter((option) => !options.includes(option) && !sampleOptions.has(option.name));
  if (comparisons.length > 0) return { options, dependent, comparisons };
  const byName = comparisonAlong(caseName, [caseName], planned);
  return { options: [caseName], dependent: [], comparisons: byName === null ? [] : [byName] };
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
  const settingOf = (measured: CellResult): string =>
    options.flatMap((other) => (other === option ? [] : phraseOf(other, measured))).join(', ');
  const values = valuesOf(option, cells);
  const isGrid =
    countCombinations(options, cells) === cells.length &&
    new Set(cells.map(settingOf)).size * values.length === cells.length;
  if (!isGrid || cells.length === 0) return null;
  const isLoad = option.name === 'contention';
  const usable = valuesOf(option, cells.filter(isComparable));
  const value = [...(isLoad ? ['none'] : []), ...values].find((each) => usable.includes(each)) ?? values[0];
  const references = cells.filter((each) => option.valueIn(each) === value);
  const bySetting = new Map(references.map((each) => [settingOf(each), each]));
  return {
    option,
    isLoad,
    reference: phraseOf(option, references[0] as CellResult),
    referenceOf: (measured) => {
      const reference = bySetting.get(settingOf(measured));
      // A load on single nodes moves them into processes, which has a cost of its own.
      const hasOtherLoad = reference?.cell.contention !== measured.cell.contention;
      return hasOtherLoad && reference?.cell.cluster.placement !== measured.cell.cluster.placement
        ? undefined
        : reference;
    },
    settingOf,
  };
}
