/** Parses the values of a file of pauses: timestamps, and numbers with a unit and either decimal mark. */
import { timeUnits } from '../../../base/options/units.js';
import { quoted, UnreadablePauses } from './unreadable.js';

const unitsMs = new Map([
  ...Object.entries(timeUnits),
  ...Object.entries({
    'ns nsec nano nanos nanosecond nanoseconds': 1e-6,
    // The micro sign of a file in Windows-1252 is decoded as the replacement character.
    'us µs μs \uFFFDs usec usecs micro micros microsecond microseconds': 1e-3,
    'msec msecs milli millis millisecond milliseconds': 1,
    'sec secs second seconds sek sekunden secondes segundos': 1000,
    'mins minute minutes': 60_000,
    'hour hours': 3_600_000,
    'day days': 86_400_000,
  }).flatMap(([words, ms]) => words.split(' ').map((word) => [word, ms] as const)),
]);

const symbolsByMs = new Map(
  ['ns', 'µs', 'ms', 's', 'min', 'h', 'd'].map((symbol) => [unitMsOf(symbol), symbol]),
);

/** Returns the length of a unit in ms, or undefined if the word is no unit of time. */
export function unitMsOf(word: string): number | undefined {
  return unitsMs.get(word.toLowerCase());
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

type Mark = '.' | ',';

interface Amount {
  readonly value: number;
  readonly unitMs: number | undefined;
  readonly decimalMark: Mark | undefined;
  /** Whether the decimal mark could also separate thousands, as in `1,500`. */
  readonly isAmbiguous: boolean;
}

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
    decimalMark: decimalMark as Mark | undefined,
    isAmbiguous: fraction.length === 3 && exponent === '' && /^[1-9]\d{0,2}$/u.test(whole),
  };
}

/** Collects the numbers of one column. Whether `1.500` is 1.5 or 1500 follows from the column's other values. */
export class AmountColumn {
  readonly #valuesMs: number[] = [];
  readonly #unitMs: number;
  readonly #usedUnitsMs = new Set<number>();
  /** The marks that some value has clearly used as a decimal mark. */
  readonly #decimalMarks = new Set<Mark>();
  /** The rows that are ambiguous with each mark, and the first of their values. */
  readonly #ambiguous = new Map<
    Mark,
    { readonly rows: number[]; readonly text: string; readonly offset: number }
  >();

  /** @param unitMs The unit of a value that names none. */
  constructor(unitMs: number) {
    this.#unitMs = unitMs;
  }

  /** Adds a value, and returns it in ms. Returns null if the text is no number. */
  add(text: string, offset: number): number | null {
    const amount = parseAmount(text);
    if (amount === null) return null;
    const { value, unitMs = this.#unitMs, decimalMark, isAmbiguous } = amount;
    if (decimalMark !== undefined && isAmbiguous) {
      if (!this.#ambiguous.has(decimalMark)) this.#ambiguous.set(decimalMark, { rows: [], text, offset });
      this.#ambiguous.get(decimalMark)?.rows.push(this.#valuesMs.length);
    } else if (decimalMark !== undefined) this.#decimalMarks.add(decimalMark);
    this.#usedUnitsMs.add(unitMs);
    this.#valuesMs.push(value * unitMs);
    return value * unitMs;
  }

  /** The symbol of the unit that all values have, or null if they differ. */
  get unit(): string | null {
    const [unitMs = this.#unitMs, otherUnitMs] = this.#usedUnitsMs;
    if (otherUnitMs !== undefined) return null;
    return symbolsByMs.get(unitMs) ?? null;
  }

  /** Whether every value is ambiguous with this mark, as in a column with a fixed number of three decimals. */
  hasOnly(mark: Mark): boolean {
    return this.#ambiguous.get(mark)?.rows.length === this.#valuesMs.length;
  }

  /**
   * Returns the values in ms. Call it once.
   * @param usualMark The decimal mark of a column in which no value shows one clearly.
   * @throws {UnreadablePauses}
   */
  finish(usualMark: Mark): number[] {
    const known = this.#decimalMarks;
    for (const [mark, { rows, text, offset }] of this.#ambiguous) {
      if (known.has(mark) || (known.size === 0 && mark === usualMark)) continue;
      if (known.size === 0)
        throw new UnreadablePauses(
          `${quoted(text)} is ambiguous; write ${text.replace(mark, '')} or ${text.replace(mark, usualMark)}`,
          offset,
        );
      for (const row of rows) this.#valuesMs[row] = 1000 * (this.#valuesMs[row] as number);
    }
    return this.#valuesMs;
  }
}
