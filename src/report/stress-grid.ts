/**
 * The part of the `stress` report for a list of option values: a grid of false elections, and the smallest
 * election timeout that held under each load.
 */
import { listed } from '../text/format.js';
import type { Block } from './blocks.js';
import { closestCall, formatRate, worstFirst, type Contended } from './stress-cases.js';
import { counted, optionWords } from './words.js';

type Value = string | number | boolean | null;

/** The cases of a stress test, by load and by the value of one option. */
export interface Grid {
  readonly option: string;
  readonly values: readonly Value[];
  readonly rows: readonly Row[];
}

interface Row {
  /** The contention, followed by any further options that vary. */
  readonly label: string;
  readonly contention: string;
  /** The case for each value. It is undefined if the experiment ended before it, or does not have it. */
  readonly cases: readonly (Contended | undefined)[];
}

const timeoutOption = 'electionTimeoutMs';

/**
 * Arranges the cases with the election timeout, or else the first varied option, as the columns. Returns null
 * if only the contention varies, or if the cases do not form a grid.
 */
export function gridOf(cases: readonly Contended[]): Grid | null {
  const options = Object.keys(cases[0]?.of.cell.varied ?? {}).filter((name) => name !== 'contention');
  const option = options.includes(timeoutOption) ? timeoutOption : options[0];
  if (option === undefined) return null;
  const values = [...new Set(cases.map((each) => valueOf(each, option)))].toSorted(numbersFirst);
  // An option that follows from the column, such as a heartbeat for each timeout, needs no rows of its own.
  const others = options.filter(
    (other) =>
      new Set(cases.map((each) => `${valueOf(each, option)} ${valueOf(each, other)}`)).size > values.length,
  );
  const labelOf = (each: Contended): string =>
    [
      each.contention,
      ...others.map((other) => `${optionWords(other).words} ${textOf(valueOf(each, other))}`),
    ].join(', ');
  const rows = [...new Map(cases.map((each) => [labelOf(each), each.contention]))].map(
    ([label, contention]) => {
      const own = cases.filter((each) => labelOf(each) === label);
      return {
        label,
        contention,
        cases: values.map((value) => own.find((each) => valueOf(each, option) === value)),
      };
    },
  );
  const placed = rows.flatMap((row) => row.cases).filter((each) => each !== undefined).length;
  // A sweep of timeouts alone keeps its grid if it ended early.
  const isSparse =
    (option !== timeoutOption || others.length > 0) && 3 * placed < 2 * rows.length * values.length;
  return placed < cases.length || isSparse ? null : { option, values, rows };
}

function valueOf({ of }: Contended, option: string): Value {
  return of.cell.varied?.[option] ?? null;
}

function numbersFirst(a: Value, b: Value): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  return Number(typeof b === 'number') - Number(typeof a === 'number');
}

function textOf(value: Value): string {
  return typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value ?? 'none');
}

/** Names a case by its row and its column, such as `quota:50, 25 ms`. */
export function shortNameOf(each: Contended, { option, rows }: Grid): string {
  const value = valueOf(each, option);
  const unit = typeof value === 'number' && option.endsWith('Ms') ? ' ms' : '';
  return `${rows.find(({ cases }) => cases.includes(each))?.label}, ${textOf(value)}${unit}`;
}

export function gridChart({ option, values, rows }: Grid): Block {
  const verdicts = new Set(rows.flatMap(({ cases }) => cases.map((each) => each?.verdict ?? 'unmeasured')));
  const notes = [
    'A false election is an election with no fault injected.',
    ...(verdicts.has('ineffective') ? ['0*: none, but the load did not take effect.'] : []),
    ...(verdicts.has('unmeasured') ? ['–: a run was skipped, failed or is missing.'] : []),
  ];
  return {
    type: 'grid',
    title: 'False elections per minute',
    note: notes.join(' '),
    x: `${optionWords(option).words}${option.endsWith('Ms') ? ' in ms' : ''}`,
    y: 'Contention',
    columns: values.map(textOf),
    rows: rows.map(({ label, cases }) => ({ label, tiles: cases.map(tileOf) })),
  };
}

function tileOf(
  each: Contended | undefined,
): Extract<Block, { type: 'grid' }>['rows'][number]['tiles'][number] {
  if (each === undefined) return { value: null, text: '–', about: 'not measured' };
  const { name, verdict, minutes, suspicions, of } = each;
  const { falseElections } = of.summary;
  if (verdict === 'unmeasured') return { value: null, text: '–', about: `${name}: a run is missing` };
  if (verdict === 'ineffective')
    return { value: null, text: '0*', about: `${name}: the load did not take effect` };
  if (verdict === 'broke' && falseElections === 0)
    return of.summary.unelected > 0
      ? { value: null, text: 'no leader', about: `${name}: no leader was elected after a fault` }
      : { value: null, text: 'unsafe', about: `${name}: two leaders in one term` };
  const value = falseElections === 0 ? 0 : falseElections / minutes;
  const about = `${name}: ${counted(falseElections, 'false election')} in ${formatRate(60 * minutes)} s`;
  return { value, text: formatRate(value), about, election: suspicions.toSorted(worstFirst)[0] };
}

/** What the fixed election timeouts of one row show. */
interface Finding {
  readonly row: Row;
  /** The smallest timeout that held, as did all larger ones. */
  readonly heldMs: number | null;
  /** The cases of that timeout and the larger ones. */
  readonly held: readonly Contended[];
  /** The smallest timeout from which on every run was measured and had no false election, load or not. */
  readonly quietMs: number | null;
  readonly smallestMs: number;
  readonly largestMs: number;
  /** The verdict of the largest timeout. */
  readonly last: Contended['verdict'];
}

/**
 * Names the smallest timeout that held under each load, in one sentence and in a table. Returns null unless
 * the columns are election timeouts.
 * @param isComplete Whether a case that is absent was never planned. Otherwise it counts as not measured.
 */
export function smallestTimeouts(
  { option, values, rows }: Grid,
  isComplete: boolean,
): { readonly headline: string; readonly table: Block } | null {
  if (option !== timeoutOption) return null;
  const findings = rows.flatMap((row): Finding[] => {
    const tried = values.flatMap((ms, at) =>
      typeof ms === 'number' && (row.cases[at] !== undefined || !isComplete)
        ? [{ ms, verdict: row.cases[at]?.verdict ?? 'unmeasured' }]
        : [],
    );
    const from = (...passing: Contended['verdict'][]): number | null =>
      tried[tried.findLastIndex(({ verdict }) => !passing.includes(verdict)) + 1]?.ms ?? null;
    const largest = tried.at(-1);
    if (largest === undefined) return [];
    const heldMs = from('held');
    return [
      {
        row,
        heldMs,
        held: row.cases.flatMap((each, at) => {
          const ms = values[at];
          return each !== undefined && typeof ms === 'number' && ms >= (heldMs ?? Infinity) ? [each] : [];
        }),
        quietMs: from('held', 'ineffective'),
        smallestMs: tried[0]?.ms ?? largest.ms,
        largestMs: largest.ms,
        last: largest.verdict,
      },
    ];
  });
  if (findings.length === 0) return null;
  const loaded = findings.filter(({ row }) => row.contention !== 'none');
  const named = loaded.length > 0 ? loaded : findings;
  return {
    headline: `${headlineOf(named)}${marginNote(named)}`,
    table: {
      type: 'table',
      head: ['Contention', 'smallest election timeout that held'],
      rows: findings.map((finding) => [finding.row.label, `${answerOf(finding)}${marginOf(finding)}`]),
      note: 'A timeout held if its load took effect and there was neither a false election nor a fault without a leader, with it and with every larger fixed timeout.',
    },
  };
}

/** Names the closest call among the timeouts that the headline presents as having held. */
function marginNote(findings: readonly Finding[]): string {
  // With more than two loads, the headline names only the timeout that held under all of them.
  const fromMs = findings.length > 2 ? Math.max(...findings.map(({ heldMs }) => heldMs ?? 0)) : 0;
  const call = closestCall(findings.flatMap(({ held }) => held).filter((each) => timeoutOf(each) >= fromMs));
  const row = findings.find(({ held }) => call !== null && held.includes(call.of))?.row;
  if (call === null || row === undefined) return '';
  return ` ${timeoutOf(call.of)} ms held only narrowly ${placeOf(row)}: ${call.text}.`;
}

function marginOf({ held, heldMs }: Finding): string {
  const call = closestCall(held);
  if (call === null) return '';
  return `; ${call.text}${timeoutOf(call.of) === heldMs ? '' : ` at ${timeoutOf(call.of)} ms`}`;
}

function timeoutOf(each: Contended): number {
  return Number(valueOf(each, timeoutOption));
}

function lackOfEffect({ cases }: Row): string {
  const isPartly = cases.some((each) => each?.runs.some(({ exerted }) => exerted));
  return `the load ${isPartly ? 'did not always take' : 'never took'} effect`;
}

function answerOf({ row, heldMs, quietMs, smallestMs, largestMs, last }: Finding): string {
  if (heldMs === smallestMs) return `${heldMs} ms, the smallest tested`;
  const quiet = `no false elections from ${quietMs} ms up, but ${lackOfEffect(row)}`;
  if (heldMs !== null) return quietMs === heldMs ? `${heldMs} ms` : `${heldMs} ms; ${quiet}`;
  if (last === 'broke') return `none, up to ${largestMs} ms`;
  return last === 'ineffective' ? `unknown: ${quiet}` : `unknown: ${largestMs} ms was not fully measured`;
}

function headlineOf(findings: readonly Finding[]): string {
  if (findings.length === 2 && findings.every(({ heldMs }) => heldMs !== null))
    return `The smallest election timeout that held is ${listed(findings.map(({ row, heldMs }) => `${heldMs} ms ${placeOf(row)}`))}.`;
  if (findings.length <= 2) return findings.map(sentenceOf).join(' ');
  const held = findings.flatMap(({ heldMs }) => heldMs ?? []);
  const broke = findings.filter(({ last }) => last === 'broke');
  const unknown = findings.length - held.length - broke.length;
  const all = held.length === findings.length ? `all ${held.length}` : `${held.length} of ${findings.length}`;
  const names = broke.length > 2 ? `${broke.length} loads` : listed(broke.map(({ row }) => row.label));
  return [
    ...(broke.length === 0 ? [] : [`No election timeout held under ${names}.`]),
    ...(held.length === 0
      ? []
      : [`The smallest election timeout that held under ${all} loads is ${Math.max(...held)} ms.`]),
    ...(unknown === 0 ? [] : [`${counted(unknown, 'load')} could not be fully tested.`]),
  ].join(' ');
}

function placeOf({ label, contention }: Row): string {
  return contention === 'none' ? label.replace('none', 'without contention') : `under ${label}`;
}

function sentenceOf({ row, heldMs, quietMs, smallestMs, largestMs, last }: Finding): string {
  const where = placeOf(row);
  if (heldMs !== null)
    return `The smallest election timeout that held ${where} is ${heldMs} ms${heldMs === smallestMs ? ', the smallest tested' : ''}.`;
  if (last === 'broke') return `No election timeout up to ${largestMs} ms held ${where}.`;
  if (last === 'unmeasured') return `No election timeout is confirmed ${where}, because runs are missing.`;
  return `No false elections ${where} from ${quietMs} ms up, but ${lackOfEffect(row)}, so no timeout is confirmed.`;
}
