/** Arranges the cases of a `stress` sweep by load and option value, and charts their false elections. */
import { rateUnitOf, type RateUnit } from '../../lab/result/observed-time.js';
import { caseFindings } from '../../lab/verdict/findings.js';
import { reasonSuffix } from '../../lab/verdict/words.js';
import { formatRate } from '../../base/text/format.js';
import type { Block } from '../blocks.js';
import { areSystems, describeCount, worstFirst, type Contended } from './cases.js';
import { formatValue, optionWords } from '../words.js';

type Value = string | number | boolean | null;
type Tile = Extract<Block, { type: 'grid' }>['rows'][number]['tiles'][number];

/** The cases of a stress test, by load and by the value of one option. */
export interface Grid {
  readonly option: string;
  /** Whether the option configures the nodes. Others, such as the fault, are conditions of the test. */
  readonly isSetting: boolean;
  readonly values: readonly Value[];
  readonly rows: readonly Row[];
}

interface Row {
  /** The contention, followed by any further options that vary. */
  readonly label: string;
  readonly contention: string;
  /** Those of the further options that configure the nodes, with their values. */
  readonly variant: string;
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
  return { option, isSetting: configuresNodes(option, cases), values, rows };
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
  const settingOptions = rowOptions.filter((name) => configuresNodes(name, cases));
  const samples = new Map<string, Contended>();
  for (const judged of cases) samples.set(labelOf(judged, rowOptions), judged);
  return [...samples].map(([label, sample]) => {
    const inRow = cases.filter((each) => labelOf(each, rowOptions) === label);
    return {
      label,
      contention: sample.contention,
      variant: describeOptions(sample, settingOptions).join(', '),
      cases: values.map((value) => inRow.find((each) => valueOf(each, option) === value)),
    };
  });
}

function configuresNodes(option: string, cases: readonly Contended[]): boolean {
  const [group = ''] = option.split('.');
  const clusters = cases.map(({ of }) => of.cell.cluster);
  return clusters.some((cluster) => group in { ...cluster, ...cluster.rules });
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
export function describeValue(option: string, value: Value): string {
  if (option === 'system') return formatValue(value);
  const name = optionWords(option).words.replaceAll(' ', '-');
  return `${name}=${formatValue(value)}`;
}

export function gridChart({ option, values, rows }: Grid): Block {
  const all = casesIn(rows);
  const unit = rateUnitOf(all.map(({ of }) => of));
  const tiled = rows.map(({ label, cases }) => ({ label, tiles: cases.map((each) => tileOf(each, unit)) }));
  const allTiles = tiled.flatMap(({ tiles }) => tiles);
  return {
    type: 'grid',
    title: `${areSystems(all) ? 'Interruptions' : 'False elections'} per ${unit.name}`,
    note: chartNote(all, allTiles, unit),
    x: `${optionWords(option).words}${option.endsWith('Ms') ? ' in ms' : ''}`,
    y: 'Contention',
    columns: values.map(formatValue),
    rows: tiled,
  };
}

function tileOf(judged: Contended | undefined, unit: RateUnit): Tile {
  if (judged === undefined) return { value: null, text: '–', about: 'not measured' };
  const { name, verdict, failures, falseElections, counting, stoppedServing, severalLeaders } = judged;
  const withoutRate = (text: string, why: string): Tile => ({ value: null, text, about: `${name}: ${why}` });
  if (stoppedServing !== null) return withoutRate('stopped', stoppedServing);
  if (severalLeaders !== null) return withoutRate('2 leaders', severalLeaders);
  if (verdict === 'unmeasured')
    return withoutRate('–', `a run${counting === 'unknown' ? ' or its count' : ''} is missing`);
  const failure = verdict === 'broke' ? failures[0] : undefined;
  const finding = failure ?? caseFindings(judged.of).find(({ stress }) => stress === verdict);
  const reason = `the case ${finding?.what}${reasonSuffix(finding?.reason ?? null)}`;
  if (finding?.type === 'unsafe') return withoutRate('unsafe', reason);
  if (finding?.type === 'notTested' || finding?.type === 'allRejected')
    return withoutRate('untested', reason);
  if (verdict === 'ineffective') return withoutRate('0*', 'the load did not take effect');
  if (verdict === 'broke' && (failures.length > 0 || falseElections === 0))
    return withoutRate('broke', reason);
  return rateTile(judged, unit);
}

function rateTile(judged: Contended, unit: RateUnit): Tile {
  const { name, minutes, suspicions, falseElections, counting } = judged;
  const rate = falseElections === 0 ? 0 : (falseElections * unit.minutes) / minutes;
  const sign = counting === 'exact' ? '' : '≥';
  const count = falseElections === 0 ? '' : ` (${falseElections})`;
  return {
    value: rate,
    text: `${sign}${formatRate(rate)}${count}`,
    about: `${name}: ${describeCount([judged])}`,
    election: suspicions.toSorted(worstFirst)[0],
  };
}

/** Explains the signs that the tiles show. */
function chartNote(cases: readonly Contended[], tiles: readonly Tile[], unit: RateUnit): string {
  const failures = new Set<string>();
  for (const judged of cases) {
    const [failure] = judged.failures;
    if (failure !== undefined && tileOf(judged, unit).text === 'broke') failures.add(failure.what);
  }
  const texts = new Set(tiles.map(({ text }) => text));
  const notes: string[] = [];
  if (cases.some(({ falseElections }) => falseElections > 0)) notes.push('The count is in parentheses.');
  notes.push('A rate of 0 does not show that clients were served; the table does.');
  if (failures.size > 0) notes.push(`broke: the case ${[...failures].join(', or ')}.`);
  if (texts.has('0*')) notes.push('0*: none, but the load did not take effect.');
  if (texts.has('–')) notes.push('–: a run was skipped, failed or is missing.');
  return notes.join(' ');
}
