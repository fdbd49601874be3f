/** Collects the values of the two columns of a table of pauses. Some values depend on those that follow them. */
import { defaultUnitsMs } from './header.js';
import { quoted, UnreadablePauses } from './unreadable.js';
import { parseAmount, parseTimestamp, unitSymbolOf, type Mark } from './values.js';

/** The rows in which one mark is ambiguous, and the first of their values. */
interface AmbiguousRows {
  readonly rows: number[];
  readonly text: string;
  readonly offset: number;
}

type Clock = 'utc' | 'local' | 'elapsed';

const startForms = {
  utc: 'a timestamp with a zone',
  local: 'a timestamp without a zone',
  elapsed: 'a number',
};
/** No Unix time in seconds is this large, but every one in milliseconds since 1974 is. */
const maxBareSeconds = 1e11;

/** Collects the numbers of one column. Whether `1.500` is 1.5 or 1500 follows from the other values. */
export class AmountColumn {
  /** The marks that some value has clearly shown to be a decimal mark. */
  readonly decimalMarks: Set<Mark> = new Set();
  /** Whether some value has no unit of its own. */
  hasBareNumber = false;
  readonly #valuesMs: number[] = [];
  readonly #unitMs: number;
  readonly #usedUnitsMs = new Set<number>();
  readonly #ambiguous = new Map<Mark, AmbiguousRows>();

  /** @param unitMs The unit of a value that names none. */
  constructor(unitMs: number) {
    this.#unitMs = unitMs;
  }

  /** Adds a value, and returns it in ms. Returns null if the text is no number. */
  add(text: string, offset: number): number | null {
    const amount = parseAmount(text);
    if (amount === null) return null;
    const { value, unitMs = this.#unitMs, decimalMark, isAmbiguous } = amount;
    if (decimalMark !== undefined) {
      if (isAmbiguous) this.#addAmbiguousRow(decimalMark, text, offset);
      else this.decimalMarks.add(decimalMark);
    }
    if (amount.unitMs === undefined) this.hasBareNumber = true;
    this.#usedUnitsMs.add(unitMs);
    const valueMs = value * unitMs;
    this.#valuesMs.push(valueMs);
    return valueMs;
  }

  /** The symbol of the unit that all values have, or null if they differ. */
  get unit(): string | null {
    if (this.#usedUnitsMs.size > 1) return null;
    const [unitMs = this.#unitMs] = this.#usedUnitsMs;
    return unitSymbolOf(unitMs);
  }

  /** Whether every value is ambiguous with this mark, as in a column with a fixed number of three decimals. */
  hasOnly(mark: Mark): boolean {
    return this.#ambiguous.get(mark)?.rows.length === this.#valuesMs.length;
  }

  /**
   * Returns the values in ms. Call it once.
   * @param otherMarks The decimal marks of the other column, which hold if this column shows none clearly.
   * @param defaultMark The decimal mark if neither column shows one clearly.
   * @throws {UnreadablePauses}
   */
  finish(otherMarks: ReadonlySet<Mark>, defaultMark: Mark): number[] {
    const knownMarks = this.decimalMarks.size > 0 ? this.decimalMarks : otherMarks;
    for (const [mark, { rows, text, offset }] of this.#ambiguous) {
      if (knownMarks.has(mark)) continue;
      if (knownMarks.size === 0) {
        if (mark === defaultMark) continue;
        const asThousands = text.replace(mark, '');
        const asDecimal = text.replace(mark, defaultMark);
        throw new UnreadablePauses(
          `${quoted(text)} is ambiguous; write ${asThousands} or ${asDecimal}`,
          offset,
        );
      }
      for (const row of rows) this.#valuesMs[row] = 1000 * (this.#valuesMs[row] as number);
    }
    return this.#valuesMs;
  }

  /** Call it before the value of the row is added. */
  #addAmbiguousRow(mark: Mark, text: string, offset: number): void {
    let ambiguous = this.#ambiguous.get(mark);
    if (ambiguous === undefined) {
      ambiguous = { rows: [], text, offset };
      this.#ambiguous.set(mark, ambiguous);
    }
    ambiguous.rows.push(this.#valuesMs.length);
  }
}

/** Collects the starts, which must all have one form: two forms would have no common origin. */
export class StartColumn {
  /** The starts that are numbers. */
  readonly amounts: AmountColumn;
  readonly #timestampsMs: number[] = [];
  readonly #hasUnit: boolean;
  #clock: Clock | null = null;

  /** @param unitMs The unit that the header names. */
  constructor(unitMs: number | undefined) {
    this.amounts = new AmountColumn(unitMs ?? defaultUnitsMs.start);
    this.#hasUnit = unitMs !== undefined;
  }

  /** The form of the starts. */
  get clock(): Clock {
    return this.#clock ?? 'elapsed';
  }

  /** @throws {UnreadablePauses} */
  add(text: string, offset: number): void {
    const timestamp = parseTimestamp(text);
    let clock: Clock = 'elapsed';
    if (timestamp === null) {
      this.#addNumber(text, offset);
    } else {
      this.#timestampsMs.push(timestamp.ms);
      clock = timestamp.hasZone ? 'utc' : 'local';
    }
    this.#clock ??= clock;
    if (clock !== this.#clock)
      throw badStart(
        text,
        `is ${startForms[clock]}, but the first start is ${startForms[this.#clock]}`,
        offset,
      );
  }

  /** Returns the starts in ms, like {@link AmountColumn.finish}. */
  finish(otherMarks: ReadonlySet<Mark>, defaultMark: Mark): number[] {
    return this.clock === 'elapsed' ? this.amounts.finish(otherMarks, defaultMark) : this.#timestampsMs;
  }

  #addNumber(text: string, offset: number): void {
    const ms = this.amounts.add(text, offset);
    if (ms === null)
      throw badStart(
        text,
        'is ambiguous or invalid; write seconds, or an ISO 8601 timestamp such as 2027-04-03T10:15:00Z',
        offset,
      );
    if (!this.#hasUnit && ms >= 1000 * maxBareSeconds)
      throw badStart(
        text,
        'is too large for seconds; name its unit in a header such as start_ms,duration_ms',
        offset,
      );
  }
}

function badStart(text: string, cause: string, offset: number): UnreadablePauses {
  return new UnreadablePauses(`the start ${quoted(text)} ${cause}`, offset);
}
