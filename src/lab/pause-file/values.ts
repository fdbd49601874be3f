/** Parses the values of a table of pauses: timestamps, and numbers with a unit and either decimal mark. */
import { timeUnits } from '../../base/options/units.js';
import type { FileTime } from './listed-pauses.js';

const unitsMs = new Map(Object.entries(timeUnits));
for (const [names, ms] of Object.entries({
  'ns nsec nsecs nanos nanosecond nanoseconds': 1e-6,
  'us µs μs usec usecs µsec μsec micros microsecond microseconds': 1e-3,
  'msec msecs millis millisec millisecs millisecond milliseconds': 1,
  'sec secs second seconds': 1000,
  'mins minute minutes': 60_000,
  'hour hours': 3_600_000,
  'day days': 86_400_000,
})) {
  for (const name of names.split(' ')) unitsMs.set(name, ms);
}

/** Returns the length of a unit in ms, or undefined if the word is no unit of time. */
export function unitMsOf(word: string): number | undefined {
  return unitsMs.get(word.toLowerCase());
}

/** Returns the symbol of the unit that lasts this many ms, or null if there is none. */
export function unitSymbolOf(unitMs: number): string | null {
  const symbols = ['ns', 'µs', 'ms', 's', 'min', 'h', 'd'];
  return symbols.find((symbol) => unitMsOf(symbol) === unitMs) ?? null;
}

const isoTimestamp =
  /^(\d{4})[-/]?(\d\d)[-/]?(\d\d)[T ](\d\d?):?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)? ?(Z|UTC|GMT|([+-]\d\d):?(\d\d)?(?: [A-Z]{3,4})?)?$/iu;

/** Whether the text begins with a date in any notation, even one that `parseTimestamp` does not accept. */
export function isDate(text: string): boolean {
  return /^(?:\d{4}[-/]\d\d?[-/]\d|\d\d?[-/.]\d\d?[-/.]\d{4}|\d\d?\/\d\d?\/\d\d|\d{8}T\d)/u.test(text);
}

/** Parses an ISO 8601 timestamp, or returns null. Without a zone it counts as UTC, because only differences matter. */
export function parseTimestamp(text: string): FileTime | null {
  const match = isoTimestamp.exec(text);
  if (match === null) return null;
  const [, year, month, day, hour = '', minute, second = '00', fraction = '0', zone, hours, minutes = '00'] =
    match;
  const offset = hours === undefined ? 'Z' : `${hours}:${minutes}`;
  const ms = Date.parse(`${year}-${month}-${day}T${hour.padStart(2, '0')}:${minute}:${second}${offset}`);
  // `Date.parse` accepts February 30.
  if (Number.isNaN(ms) || new Date(`${year}-${month}-${day}`).getUTCDate() !== Number(day)) return null;
  return { ms: ms + 1000 * Number(`0.${fraction}`), clock: zone === undefined ? 'local' : 'utc' };
}

/** A number with an optional unit of time. */
export interface Amount {
  readonly digits: string;
  readonly value: number;
  readonly unitMs: number | undefined;
  /** The decimal mark that `value` assumes, or undefined if the number shows none. */
  readonly mark: string | undefined;
}

const plainAmount = /^([-+]?(?=[.,]?\d)\d*([.,])?\d*(?:[eE][-+]?\d+)?)\s?(\p{L}*)$/u;
const groupedAmount = /^([1-9]\d{0,2}([.,'’\s])\d{3}(?:\2\d{3})*(?:(?!\2)([.,])\d+)?)\s?(\p{L}*)$/u;
const otherMarks: Partial<Record<string, string>> = { '.': ',', ',': '.' };

/** Returns null if the text is no number, or has a unit that is no unit of time. */
export function parseAmount(text: string): Amount | null {
  const [, digits, mark, unit = ''] = plainAmount.exec(text) ?? [];
  if (digits === undefined) return parseGrouped(text);
  const value = Number(mark === ',' ? digits.replace(',', '.') : digits);
  const unitMs = unit === '' ? undefined : unitMsOf(unit);
  if (!Number.isFinite(value) || (unit !== '' && unitMs === undefined)) return null;
  return { digits, value, unitMs, mark };
}

function parseGrouped(text: string): Amount | null {
  const [, digits, separator = '', mark] = groupedAmount.exec(text) ?? [];
  if (digits === undefined) return null;
  const amount = parseAmount(text.replaceAll(separator, ''));
  return amount && { ...amount, digits, mark: mark ?? otherMarks[separator] };
}

/** Whether the mark in a number such as `1,500` may be a decimal mark or separate thousands. */
export function isAmbiguous({ digits }: Amount): boolean {
  return /^[1-9]\d{0,2}[.,]\d{3}$/u.test(digits);
}
