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
  const options = Object.keys(cases[0]?.of.cell.varied ?? {}).filter((name) => name !== 'contention');
  const option = options.includes(timeoutOption)
    ? timeoutOption
    : (options.find((name) => name !== 'system') ?? options[0]);
  if (option === undefined) return null;
  const values = [...new Set(cases.map((each) => valueOf(each, option)))].toSorted(numbersFirst);
  // An option that follows from the column, such as a heartbeat for each timeout, needs no rows of its own.
  const others = options.filter(
    (other) =>
      new Set(cases.map((each) => `${valueOf(each, option)} ${valueOf(each, other)}`)).size > values.length,
  );
  const isSetting = (name: string): boolean =>
    cases.some(
      ({ of: { cell } }) => (name.split('.')[0] ?? '') in { ...cell.cluster, ...cell.cluster.rules },
    );
  const labelOf = (each: Contended): string => [each.contention, ...describeOptions(each, others)].join(', ');
  const rows = [...new Map(cases.map((each) => [labelOf(each), each]))].map(([label, sample]) => {
    const own = cases.filter((each) => labelOf(each) === label);
    return {
      label,
      contention: sample.contention,
      variant: describeOptions(sample, others.filter(isSetting)).join(', '),
      cases: values.map((value) => own.find((each) => valueOf(each, option) === value)),
    };
  });
  const placed = rows.flatMap((row) => row.cases).filter((each) => each !== undefined).length;
  // A sweep of timeouts alone keeps its grid if it ended early.
  const isSparse =
    (option !== timeoutOption || others.length > 0) && 3 * placed < 2 * rows.length * values.length;
  return placed < cases.length || isSparse ? null : { option, isSetting: isSetting(option), values, rows };
}

function describeOptions(each: Contended, options: readonly string[]): string[] {
  return options.map((option) => describeValue(option, valueOf(each, option)));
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
  return option === 'system'
    ? formatValue(value)
    : `${optionWords(option).words.replaceAll(' ', '-')}=${formatValue(value)}`;
}

export function gridChart({ option, values, rows }: Grid): Block {
  const all = rows.flatMap(({ cases }) => cases.filter((each) => each !== undefined));
  const unit = rateUnitOf(all.map(({ of }) => of));
  const tiled = rows.map(({ label, cases }) => ({ label, tiles: cases.map((each) => tileOf(each, unit)) }));
  const texts = new Set(tiled.flatMap(({ tiles }) => tiles.map(({ text }) => text)));
  const isOutside = areSystems(all);
  const failures = new Set(
    all.filter((each) => tileOf(each, unit).text === 'broke').flatMap((each) => each.failures[0]?.what ?? []),
  );
  const notes = [
    ...(all.some(({ falseElections }) => falseElections > 0) ? ['The count is in parentheses.'] : []),
    'A rate of 0 does not show that clients were served; the table does.',
    ...(failures.size > 0 ? [`broke: the case ${[...failures].join(', or ')}.`] : []),
    ...(texts.has('0*') ? ['0*: none, but the load did not take effect.'] : []),
    ...(texts.has('–') ? ['–: a run was skipped, failed or is missing.'] : []),
  ];
  return {
    type: 'grid',
    title: `${isOutside ? 'Interruptions' : 'False elections'} per ${unit.name}`,
    note: notes.join(' '),
    x: `${optionWords(option).words}${option.endsWith('Ms') ? ' in ms' : ''}`,
    y: 'Contention',
    columns: values.map(formatValue),
    rows: tiled,
  };
}

function tileOf(each: Contended | undefined, unit: RateUnit): Tile {
  if (each === undefined) return { value: null, text: '–', about: 'not measured' };
  const { name, verdict, minutes, suspicions, falseElections, counting, stoppedServing } = each;
  const withoutRate = (text: string, why: string): Tile => ({ value: null, text, about: `${name}: ${why}` });
  if (stoppedServing !== null) return withoutRate('stopped', stoppedServing);
  if (each.severalLeaders !== null) return withoutRate('2 leaders', each.severalLeaders);
  if (verdict === 'unmeasured')
    return withoutRate('–', `a run${counting === 'unknown' ? ' or its count' : ''} is missing`);
  const finding =
    (verdict === 'broke' ? each.failures[0] : undefined) ??
    caseFindings(each.of).find(({ stress }) => stress === verdict);
  const tile = (text: string): Tile =>
    withoutRate(text, `the case ${finding?.what}${reasonSuffix(finding?.reason ?? null)}`);
  if (finding?.type === 'unsafe') return tile('unsafe');
  if (finding?.type === 'notTested' || finding?.type === 'allRejected') return tile('untested');
  if (verdict === 'ineffective') return withoutRate('0*', 'the load did not take effect');
  if (verdict === 'broke' && (each.failures.length > 0 || falseElections === 0)) return tile('broke');
  const value = falseElections === 0 ? 0 : (falseElections * unit.minutes) / minutes;
  const about = `${name}: ${describeCount([each])}`;
  return {
    value,
    text: `${counting === 'exact' ? '' : '≥'}${formatRate(value)}${falseElections === 0 ? '' : ` (${falseElections})`}`,
    about,
    election: suspicions.toSorted(worstFirst)[0],
  };
}
