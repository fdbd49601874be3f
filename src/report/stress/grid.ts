/** Arranges the cases of a `stress` sweep by load and option value, and charts their false elections. */
import { rateUnitOf, type RateUnit } from '../../lab/result/figures/observed-time.js';
import { holds } from '../../lab/verdict/case-verdict.js';
import { describeCase, outcomeTerms } from '../../lab/verdict/outcome-words.js';
import { formatRate } from '../../base/text/format.js';
import type { Block } from '../blocks.js';
import { areSystems, worstFirst, type Contended } from './cases.js';
import { formatValue, optionWords } from '../words.js';

type Value = string | number | boolean | null;
type Tile = Extract<Block, { type: 'grid' }>['rows'][number]['tiles'][number];

/** The cases of a stress test, by load and by the value of one option. */
export interface Grid {
  readonly option: string;
  readonly values: readonly Value[];
  readonly rows: readonly Row[];
}

interface Row {
  /** The contention, followed by any further options that vary. */
  readonly label: string;
  /** The case for each value. It is undefined if the experiment ended before it, or does not have it. */
  readonly cases: readonly (Contended | undefined)[];
}

/** The option that gets the columns whenever it is swept. */
export const timeoutOption = 'electionTimeoutMs';

/**
 * Arranges the cases with the election timeout, or else the first varied option, as the columns. Returns null
 * if only the contention varies, or if the cases do not form a grid.
 */
export function gridOf(cases: readonly Contended[]): Grid | null {
  const varied = cases[0]?.of.cell.varied ?? {};
  const options = Object.keys(varied).filter((name) => name !== 'contention');
  const option = columnOption(options);
  if (option === undefined) return null;
  const distinctValues = new Set(cases.map((each) => valueOf(each, option)));
  const values = [...distinctValues].toSorted(numbersFirst);
  // An option that follows from the column, such as a heartbeat for each timeout, needs no rows of its own.
  const rowOptions = options.filter((other) => countPairs(cases, option, other) > values.length);
  const rows = rowsOf(cases, option, values, rowOptions);
  const placed = casesIn(rows).length;
  if (placed < cases.length) return null;
  // A sweep of timeouts alone keeps its grid if it ended early.
  const sweepsOnlyTimeout = option === timeoutOption && rowOptions.length === 0;
  const isSparse = 3 * placed < 2 * rows.length * values.length;
  if (isSparse && !sweepsOnlyTimeout) return null;
  return { option, values, rows };
}

function columnOption(options: readonly string[]): string | undefined {
  if (options.includes(timeoutOption)) return timeoutOption;
  return options.find((name) => name !== 'system') ?? options[0];
}

/** Counts the combinations of values that two options have in these cases. */
function countPairs(cases: readonly Contended[], first: string, second: string): number {
  const pairs = cases.map((each) => `${valueOf(each, first)} ${valueOf(each, second)}`);
  return new Set(pairs).size;
}

function rowsOf(
  cases: readonly Contended[],
  option: string,
  values: readonly Value[],
  rowOptions: readonly string[],
): Row[] {
  const labels = new Set(cases.map((each) => labelOf(each, rowOptions)));
  return [...labels].map((label) => {
    const inRow = cases.filter((each) => labelOf(each, rowOptions) === label);
    return {
      label,
      cases: values.map((value) => inRow.find((each) => valueOf(each, option) === value)),
    };
  });
}

function labelOf(judged: Contended, rowOptions: readonly string[]): string {
  return [judged.contention, ...describeOptions(judged, rowOptions)].join(', ');
}

function casesIn(rows: readonly Row[]): Contended[] {
  return rows.flatMap(({ cases }) => cases).filter((each) => each !== undefined);
}

function describeOptions(judged: Contended, options: readonly string[]): string[] {
  return options.map((option) => describeValue(option, valueOf(judged, option)));
}

function valueOf({ of }: Contended, option: string): Value {
  return of.cell.varied?.[option] ?? null;
}

function numbersFirst(a: Value, b: Value): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return Number(typeof b === 'number') - Number(typeof a === 'number');
}

/** Names an option with its value, such as `nodes=3`. The name of a system stands alone. */
function describeValue(option: string, value: Value): string {
  if (option === 'system') return formatValue(value);
  const name = optionWords(option).words.replaceAll(' ', '-');
  return `${name}=${formatValue(value)}`;
}

export function gridChart({ option, values, rows }: Grid): Block {
  const all = casesIn(rows);
  const unit = rateUnitOf(all.map(({ of }) => of));
  const tiled = rows.map(({ label, cases }) => ({ label, tiles: cases.map((each) => tileOf(each, unit)) }));
  return {
    type: 'grid',
    title: `${areSystems(all) ? 'Interruptions' : 'False elections'} per ${unit.name}`,
    note: chartNote(all),
    x: `${optionWords(option).words}${option.endsWith('Ms') ? ' in ms' : ''}`,
    y: 'Contention',
    columns: values.map(formatValue),
    rows: tiled,
  };
}

function tileOf(judged: Contended | undefined, unit: RateUnit): Tile {
  if (judged === undefined) return { value: null, text: '–', about: 'not measured' };
  const { name, outcome, reason, minutes, suspicions, falseElections, counting } = judged;
  const about = `${name}: ${describeCase(judged.of)}`;
  // A rate would make a case look quiet that failed in another way.
  if (!holds(judged) && reason !== 'unstable')
    return { value: null, isFailed: outcome === 'failed', text: outcomeTerms[outcome], about };
  const rate = falseElections === 0 ? 0 : (falseElections * unit.minutes) / minutes;
  const sign = counting === 'exact' ? '' : '≥';
  const count = falseElections === 0 ? '' : ` (${falseElections})`;
  const [election] = suspicions.toSorted(worstFirst);
  return { value: rate, text: `${sign}${formatRate(rate)}${count}`, about, election };
}

function chartNote(cases: readonly Contended[]): string {
  const note = 'A rate of 0 does not show that clients were served; the table does.';
  return cases.some(({ falseElections }) => falseElections > 0)
    ? `The count is in parentheses. ${note}`
    : note;
}
