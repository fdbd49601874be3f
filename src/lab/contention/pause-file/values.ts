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
  const symbols = ['ns', 'µs', 'ms', 's', 'min', 'h', 'd'];
  return symbols.find((symbol) => unitMsOf(symbol) === unitMs) ?? null;
}

const isoTimestamp =
  /^(\d{4})-?(\d\d)-?(\d\d)[T ](\d\d?):?(\d\d)(?::?(\d\d)(?:[.,](\d+))?)? ?(Z|UTC|GMT|([+-])(\d\d):?(\d\d)?)?$/iu;

/** Parses an ISO 8601 timestamp, or returns null. Without a zone it counts as UTC, because only differences matter. */
export function parseTimestamp(text: string): { readonly ms: number; readonly hasZone: boolean } | null {
  const match = isoTimestamp.exec(text);
  if (match === null) return null;
  const [, year, month, day, hour, minute, second = '0', fraction = '0', zone] = match;
  const monthIndex = Number(month) - 1;
  const midnight = new Date(Date.UTC(Number(year), monthIndex, Number(day)));
  if (midnight.getUTCMonth() !== monthIndex) return null;
  if (Number(hour) > 24 || Number(minute) > 59 || Number(second) > 60) return null;
  const utcMinutes = 60 * Number(hour) + Number(minute) - zoneMinutesOf(match);
  const utcSeconds = 60 * utcMinutes + Number(second) + Number(`0.${fraction}`);
  return { ms: midnight.getTime() + 1000 * utcSeconds, hasZone: zone !== undefined };
}

/** Returns how far the zone of a timestamp is ahead of UTC. */
function zoneMinutesOf(match: RegExpExecArray): number {
  const [sign, hours = '0', minutes = '0'] = match.slice(-3);
  const distanceMinutes = 60 * Number(hours) + Number(minutes);
  return sign === '-' ? -distanceMinutes : distanceMinutes;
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

const maxAmountLength = 64;

/** The plain digits come before the grouped ones, so a single mark is first taken for the decimal mark. */
const amountPattern =
  /^([-+−]?)(?=[.,]?\d)(\d*|\d{1,3}([.,'’\s])\d{3}(?:\3\d{3})*)(?:([.,])(\d*))?(e[-+]?\d+)?\s?([\p{L}\uFFFD]*)$/iu;

/** Parses a number with an optional unit of time, or returns null. */
export function parseAmount(text: string): Amount | null {
  if (text.length > maxAmountLength) return null;
  const match = amountPattern.exec(text);
  if (match === null) return null;
  const [, sign, whole = '', groupMark, decimalMark, fraction = '', exponent = '', unit = ''] = match;
  const unitMs = unitMsOf(unit);
  if (unit !== '' && unitMs === undefined) return null;
  const digits = groupMark === undefined ? whole : whole.replaceAll(groupMark, '');
  const size = Number(`${digits}.${fraction}${exponent}`);
  if (!Number.isFinite(size)) return null;
  if (groupMark !== undefined && groupMark === decimalMark) return null;
  const isPositive = sign === '' || sign === '+';
  const mayBeFirstGroup = /^[1-9]\d{0,2}$/u.test(whole);
  return {
    value: isPositive ? size : -size,
    unitMs,
    decimalMark: (decimalMark as Mark | undefined) ?? decimalMarksByGroupMark.get(groupMark),
    isAmbiguous: fraction.length === 3 && exponent === '' && mayBeFirstGroup,
  };
}
