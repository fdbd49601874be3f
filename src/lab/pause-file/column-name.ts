/** Reads what the name of a column states: its role and its unit. */
import { unitMsOf } from './values.js';

/** A name, which may end in a unit of time. */
export interface ColumnName {
  readonly text: string;
  /** The words before the unit, in lower case and separated by spaces. */
  readonly stem: string;
  readonly unitMs: number | undefined;
  /** What the name stands for, if it is a known one. An `end` is the time at which a pause ends. */
  readonly role: 'start' | 'length' | 'end' | undefined;
}

const startStems = new Set(['start', 'time', 'timestamp', 'ts', 'uptime']);
const endStem =
  /\b(?:end(?:s|ed)?|stop(?:ped at)?|finish(?:ed)?)(?:time|ts)?\b(?!.*\b(?:duration|pause|world)$)/u;
const knownName = /^(start|timestamp|time|ts|uptime|duration|pause)((?:\W|_)*(?:in[ _])?)(\p{L}*)[)\]]?$/iu;

/** Parses names such as `duration`, `gc_pause_us`, `lagMs` and `Stall time (s)`. */
export function parseName(text: string): ColumnName {
  const { stem, unitMs } = splitUnit(text);
  let role: ColumnName['role'];
  if (startStems.has(stem)) role = 'start';
  else if (stem === 'duration' || (stem === 'pause' && unitMs !== undefined)) role = 'length';
  else if (endStem.test(stem)) role = 'end';
  return { text, stem, unitMs, role };
}

/** Whether the text is a name for the starts or the lengths. */
export function isKnownName(text: string): boolean {
  return ['start', 'length'].includes(parseName(text).role ?? '');
}

/** Whether two of the names are known or have a unit, as those of a start and a length do. */
export function namesTwoTimes(names: readonly string[]): boolean {
  return names.filter((name) => isKnownName(name) || parseName(name).unitMs !== undefined).length > 1;
}

function splitUnit(text: string): Pick<ColumnName, 'stem' | 'unitMs'> {
  const [, stem = '', gap = '', suffix = ''] = knownName.exec(text.replace(/[µμ]/u, 'u')) ?? [];
  // The last letter of `pauses` or `timed` is no unit.
  const isInflection = gap === '' && suffix.length === 1;
  const knownUnitMs = isInflection || gap.includes('\uFFFD') ? undefined : unitMsOf(suffix);
  if (knownUnitMs !== undefined) return { stem: stem.toLowerCase(), unitMs: knownUnitMs };

  const words = text
    .replaceAll(/(?<=[a-z\d])(?=[A-Zµμ])/gu, ' ')
    .toLowerCase()
    .replace(/(milli|micro|nano|centi|deci)[ _-](?=sec)/u, '$1')
    .split(/[\s_.:()[\]-]+/u)
    .filter((word) => word !== '');
  const unitMs = finalUnitOf(words);
  if (unitMs !== undefined) words.pop();
  return { stem: words.join(' '), unitMs };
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
