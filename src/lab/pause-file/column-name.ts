/** Reads what the name of a column states: its role and its unit. */
import { unitMsOf } from './values.js';

/** A name, which may end in a unit of time. */
export interface ColumnName {
  readonly text: string;
  /** The words before the unit, in lower case and separated by spaces. */
  readonly stem: string;
  readonly unitMs: number | undefined;
}

const startStems = new Set(['start', 'time', 'timestamp', 'ts', 'uptime']);
const knownName = /^(start|timestamp|time|ts|uptime|duration|pause)((?:\W|_)*(?:in[ _])?)(\p{L}*)[)\]]?$/iu;

/** Parses names such as `duration`, `gc_pause_us`, `lagMs` and `Stall time (s)`. */
export function parseName(text: string): ColumnName {
  const [, stem = '', gap = '', suffix = ''] = knownName.exec(text.replace(/[µμ]/u, 'u')) ?? [];
  // The last letter of `pauses` or `timed` is no unit.
  const isInflection = gap === '' && suffix.length === 1;
  const knownUnitMs = isInflection || gap.includes('\uFFFD') ? undefined : unitMsOf(suffix);
  if (knownUnitMs !== undefined) return { text, stem: stem.toLowerCase(), unitMs: knownUnitMs };

  const words = text
    .replaceAll(/(?<=[a-z\d])(?=[A-Zµμ])/gu, ' ')
    .toLowerCase()
    .replace(/(milli|micro|nano|centi|deci)[ _-](?=sec)/u, '$1')
    .split(/[\s_.:()[\]-]+/u)
    .filter((word) => word !== '');
  const unitMs = finalUnitOf(words);
  if (unitMs !== undefined) words.pop();
  return { text, stem: words.join(' '), unitMs };
}

function finalUnitOf(words: readonly string[]): number | undefined {
  const last = words.at(-1) ?? '';
  // In a name that is not known, `min` may be a minimum, `m` megabytes and `d` anything.
  if (['min', 'm', 'h', 'd'].includes(last)) return undefined;
  // A rate, a threshold and a second unit leave the unit of the values open.
  const previous = words.at(-2) ?? '';
  if (/^(?:per|\/|\W*[\d/]+)$/u.test(previous) || unitMsOf(previous) !== undefined) return undefined;
  return unitMsOf(last);
}

/** Whether the name is one of those for the starts. */
export function namesStart({ stem }: ColumnName): boolean {
  return startStems.has(stem);
}

/** Whether the name is `duration`, or `pause` with a unit. */
export function namesLength({ stem, unitMs }: ColumnName): boolean {
  return stem === 'duration' || (stem === 'pause' && unitMs !== undefined);
}

/** Whether the text is a name for the starts or the lengths. */
export function isKnownName(text: string): boolean {
  return [namesStart, namesLength].some((names) => names(parseName(text)));
}

/** Whether the name is that of the time at which a pause ends, such as `end`, `stop_time` or `pauseEndMs`. */
export function namesEnd({ stem }: ColumnName): boolean {
  return /\b(?:end(?:s|ed)?|stop(?:ped at)?|finish(?:ed)?)(?:time|ts)?\b(?!.*\b(?:duration|pause|world)$)/u.test(
    stem,
  );
}
