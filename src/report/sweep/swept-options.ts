/** Finds the options that the cases of a sweep differ in, and words their values. */
import type { Cell } from '../../lab/model/cell.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { subjectOptions, type SweptOption } from '../../lab/sweep/grid.js';
import { formatValue, jitterShareOf, optionWords, percent } from '../words.js';

/** These options change the sample, and not what is measured. */
export const sampleOptions: ReadonlySet<string> = new Set(['seed', 'elections', 'runs']);

/** Returns the options that have more than one value among these cases. */
export function sweptOptions(cells: readonly CellResult[]): SweptOption[] {
  // `bench --system` does not record the system among the varied options.
  const names = new Set(['system', ...Object.keys(cells[0]?.cell.varied ?? {})]);
  // The design determines the profile.
  if (names.has('design')) names.delete('profile');
  return [...names]
    .map((name) => {
      if (name === 'system') return optionOf(name, ({ system }) => system?.name ?? null);
      const option = optionOf(name, ({ varied }) => varied?.[name] ?? null);
      if (name !== 'electionJitterMs') return option;
      // A jitter that grows with the swept timeout is one setting.
      const share = optionOf('electionJitter', ({ cluster }) => percent(jitterShareOf(cluster)));
      return valuesOf(share, cells).length < valuesOf(option, cells).length ? share : option;
    })
    .filter((option) => valuesOf(option, cells).length > 1);
}

/**
 * Leaves out each option that follows from the others, such as a heartbeat of a tenth of the timeout. Of two that follow
 * from each other, the size, the timeout or else the earlier one stays.
 * @param kept An option that stays in any case, as the subjects do.
 */
export function independentOptions(
  options: readonly SweptOption[],
  cells: readonly CellResult[],
  kept?: string,
): SweptOption[] {
  const combinations = countCombinations(options, cells);
  let independent = [...options];
  for (const option of options.toReversed().toSorted((a, b) => weightOf(a) - weightOf(b))) {
    if (option.name === kept || subjectOptions.includes(option.name)) continue;
    const others = independent.filter((each) => each !== option);
    if (countCombinations(others, cells) === combinations) independent = others;
  }
  return independent;
}

/** Of two options that follow from each other, the one with the greater weight stays. */
function weightOf({ name }: SweptOption): number {
  return sampleOptions.has(name) ? -2 : ['electionTimeoutMs', 'nodes'].indexOf(name);
}

/** Counts the combinations of these options that the cases have. */
export function countCombinations(options: readonly SweptOption[], cells: readonly CellResult[]): number {
  return new Set(cells.map((each) => JSON.stringify(options.map(({ valueIn }) => valueIn(each))))).size;
}

/** Returns the distinct values of an option, in the order of the cases. */
export function valuesOf({ valueIn }: SweptOption, cells: readonly CellResult[]): (string | number)[] {
  return [...new Set(cells.map(valueIn))];
}

/** Words the values that a case has for all options but one, such as `etcd, nodes 3`. */
export function describeOthers(
  measured: CellResult,
  options: readonly SweptOption[],
  except: string,
): string {
  return options.flatMap(({ name, describe }) => (name === except ? [] : describe(measured))).join(', ');
}

/** Words the value of a case so that it can follow "with", such as `nodes=9`, `etcd` or `no load`. */
export function phraseOf(
  { name, words, unit, describe, valueIn }: SweptOption,
  measured: CellResult,
): string {
  if (name === 'contention') return valueIn(measured) === 'none' ? 'no load' : String(valueIn(measured));
  if (name === 'system' || name === 'name') return describe(measured);
  return `${words.replaceAll(' ', '-')}=${withUnit(valueIn(measured), unit)}`;
}

function withUnit(value: string | number, unit: string): string {
  return typeof value === 'number' && unit !== '' ? `${value} ${unit}` : String(value);
}

function optionOf(name: string, read: (cell: Cell) => string | number | boolean | null): SweptOption {
  const { words, unit, factor } = optionWords(name);
  const valueIn = ({ cell }: CellResult): string | number => {
    // A case that sets no delay or loss has none.
    const value = read(cell) ?? (/Delay$|Loss$/u.test(name) && unit !== '' ? 0 : null);
    return typeof value === 'number' ? Number((factor * value).toPrecision(12)) : formatValue(value);
  };
  const describe = (measured: CellResult): string => {
    const value = valueIn(measured);
    return name === 'system' ? String(value) : `${words} ${withUnit(value, unit)}`;
  };
  return { name, words, unit, label: unit === '' ? words : `${words}, ${unit}`, valueIn, describe };
}
