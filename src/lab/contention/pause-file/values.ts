/** Parses the values of a file of pauses: timestamps, and numbers with a unit and either decimal mark. */
import { timeUnits } from '../../../base/options/units.js';

/** The length of each unit in ms, by its further names. */
const unitsMsByNames = {
  'ns nsec nsecs nano nanos nanosec nanosecs nanosecond nanoseconds nanosekunden nanosecondes': 1e-6,
  // The micro sign of a file in Windows-1252 is decoded as the replacement character.
  'us µs μs \uFFFDs usec usecs µsec μsec micro micros microsec microsecs microsecond microseconds': 1e-3,
  'mikrosekunden microsecondes microsegundos': 1e-3,
  'msec msecs milli millis millisec millisecs millisecond milliseconds': 1,
  'millisekunden milliseconden millisecondes milisegundos': 1,
  'sec secs second seconds sek sekunde sekunden seconde seconden secondes secondi segundos': 1000,
  'mins minute minutes minuten': 60_000,
  'hour hours hrs stunden heures': 3_600_000,
  'day days': 86_400_000,
};

const unitsMs = new Map(Object.entries(timeUnits));
for (const [names, ms] of Object.entries(unitsMsByNames)) {
  for (const name of names.split(' ')) unitsMs.set(name, ms);
}

/** Returns the length of a unit in ms, or undefined if the word is no unit of time. */
export function unitMsOf(word: string): number | undefined {
  return unitsMs.get(word.toLowerCase());
}

/** Returns the symbol of the unit that lasts this many ms, or null if there is none. */
export function unitSymbolOf(unitMs: number): string | null {
  return ['ns', 'µs', 'ms', 's', 'min', 'h', 'd'].find((symbol) => unitMsOf(symbol) === unitMs) ?? null;
}

const isoTimestamp =
  /^(\d{4})-?(\d\d)-?(\d\d)[T ](\d\d?):?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)? ?(Z|UTC|GMT|([+-])(\d\d):?(\d\d)?)?$/iu;

/** Parses an ISO 8601 timestamp, or returns null. Without a zone it counts as UTC, because only differences matter. */
export function parseTimestamp(text: string): { readonly ms: number; readonly hasZone: boolean } | null {
  const match = isoTimestamp.exec(text);
  if (match === null) return null;
  const part = (at: number): number => Number(match[at] ?? 0);
  const midnight = new Date(Date.UTC(part(1), part(2) - 1, part(3)));
  if (midnight.getUTCMonth() !== part(2) - 1 || part(4) > 24 || part(5) > 59 || part(6) > 60) return null;
  const zoneMinutes = (match[9] === '-' ? -1 : 1) * (60 * part(10) + part(11));
  const seconds = 60 * (60 * part(4) + part(5) - zoneMinutes) + part(6) + Number(`0.${match[7] ?? 0}`);
  return { ms: midnight.getTime() + 1000 * seconds, hasZone: match[8] !== undefined };
}

/** A decimal mark. */
export type Mark = '.' | ',';

interface Amount {
  readonly value: number;
  readonly unitMs: number | undefined;
  /** The decimal mark that the number has, or that its groups of thousands imply. */
  readonly decimalMark: Mark | undefined;
  /** Whether the decimal mark could also separate thousands, as in `1,500`. */
  readonly isAmbiguous: boolean;
}

const decimalMarksByGroupMark = new Map<string | undefined, Mark>([
  ['.', ','],
  [',', '.'],
]);

/** The plain digits come before the grouped ones, so a single mark is first taken for the decimal mark. */
const amountPattern =
  /^([-+−]?)(?=[.,]?\d)(\d*|\d{1,3}([.,'’\s])\d{3}(?:\3\d{3})*)(?:([.,])(\d*))?(e[-+]?\d+)?\s?([\p{L}\uFFFD]*)$/iu;

/** Parses a number with an optional unit of time, or returns null. */
export function parseAmount(text: string): Amount | null {
  const match = text.length > 64 ? null : amountPattern.exec(text);
  if (match === null) return null;
  const [, sign, whole = '', groupMark, decimalMark, fraction = '', exponent = '', unit = ''] = match;
  const unitMs = unitMsOf(unit);
  const digits = groupMark === undefined ? whole : whole.replaceAll(groupMark, '');
  const size = Number(`${digits}.${fraction}${exponent}`);
  if ((unit !== '' && unitMs === undefined) || !Number.isFinite(size)) return null;
  if (groupMark !== undefined && groupMark === decimalMark) return null;
  return {
    value: sign === '' || sign === '+' ? size : -size,
    unitMs,
    decimalMark: (decimalMark as Mark | undefined) ?? decimalMarksByGroupMark.get(groupMark),
    isAmbiguous: fraction.length === 3 && exponent === '' && /^[1-9]\d{0,2}$/u.test(whole),
  };
}
