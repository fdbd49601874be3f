/**
 * Parses flag values. Accepts units, any letter case, and the typographic dashes that come from pasting
 * documentation.
 */
import { ElectorateError } from '../base/errors.js';
import { refuseOption, type OptionSpec } from '../base/options/option-table.js';
import { parseMs, parseQuantity, timeUnits, type Units } from '../base/options/units.js';
import { isJitterShare } from './jitter-flag.js';

/**
 * The accepted units and their conversion factors, keyed by the flag's placeholder, such as `ms` in
 * `--duration <ms>`.
 */
const unitsOf: Readonly<Record<string, Units>> = {
  ms: timeUnits,
  delay: timeUnits,
  seconds: { ms: 0.001, s: 1, m: 60, min: 60, h: 3_600 },
  percent: { '%': 1 },
  factor: { x: 1 },
  times: { x: 1 },
};

/**
 * Converts a flag's text to the value that a script would pass. Invalid text is returned unchanged if the
 * option's own validation gives a better error.
 *
 * @param flag The flag with its placeholder, e.g. `--duration <ms>`.
 * @throws {ElectorateError} `invalidOption` if a number or an on/off value is malformed.
 */
export function parseFlagValue(flag: string, spec: OptionSpec, text: string): unknown {
  const typed = text.trim().replaceAll(/[–−‑]/gu, '-');
  switch (spec.type) {
    case 'number':
    case 'count':
      if (isJitterShare(flag, typed)) return typed;
      if ('or' in spec && /^[a-z]/iu.test(typed)) return typed.toLowerCase();
      if (fitsAsSeconds(flag, spec, typed) && Number(typed) < (spec.min ?? 0)) {
        throw new ElectorateError(
          'invalidOption',
          `Expected \`${flag}\` to be at least ${spec.min}, got ${typed}. A number without a unit is in ` +
            `milliseconds: for seconds, write ${typed}s`,
        );
      }
      return parseNumber(flag, typed) ?? refuseNumber(flag, text);
    case 'switch':
      if (/^(?:on|true|yes)$/iu.test(typed)) return true;
      return /^(?:off|false|no)$/iu.test(typed) ? false : refuseOption(flag, text, 'to be on or off');
    case 'list':
      return typed.split(',').map((word) => knownWord(spec.of, word.trim()));
    case 'choice':
      return knownWord(spec.of, typed);
    case 'custom':
      if (placeholderOf(flag) === 'priorities') return parsePriorities(flag, text);
      return parseNumber(flag, typed) ?? text;
    case 'path':
    case 'text':
    case 'group':
      return text;
  }
}

/** Whether the text is a bare number for the length of a run, and would be valid as seconds. */
function fitsAsSeconds(flag: string, spec: OptionSpec, typed: string): boolean {
  if (spec.type !== 'number' || !/^--(?:duration|watch) <ms>$/u.test(flag)) return false;
  const ms = 1000 * (parseQuantity(typed, {}) ?? Number.NaN);
  return ms >= (spec.min ?? 0) && ms <= (spec.max ?? Infinity);
}

/** Splits assignments such as `n1=2,n2=1`, or returns null if the text has another form. */
export function parseAssignments(option: string, text: string): [name: string, value: string][] | null {
  const parts = text.split(',').map((part) => part.split('=').map((word) => word.trim()));
  if (parts.some((words) => words.length !== 2 || words.includes(''))) return null;
  const names = parts.map(([name]) => name);
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined) refuseOption(option, text, `to name ${twice} only once`);
  return parts as [string, string][];
}

function parsePriorities(flag: string, text: string): Record<string, unknown> {
  const assignments =
    parseAssignments(flag, text) ?? refuseOption(flag, text, 'to give nodes a number each, as in n1=2,n2=1');
  return Object.fromEntries(assignments.map(([id, word]) => [id, parseNumber(flag, word) ?? word]));
}

/** Parses a range of times such as `150-300` or `30..40ms`, or returns null. */
export function parseRange(text: string): { readonly minMs: number; readonly maxMs: number } | null {
  const [, low, lowUnit, high, unit] =
    /^([\d.]+?) ?([a-z]*) ?(?:[-–−‑:]|\.\.) ?([\d.]+) ?([a-z]*)$/iu.exec(text.trim()) ?? [];
  const minMs = parseMs(`${low}${lowUnit || unit}`);
  const maxMs = parseMs(`${high}${unit}`);
  return minMs === null || maxMs === null || maxMs < minMs ? null : { minMs, maxMs };
}

/** Returns null if the text is not a number, or has a unit that this flag does not accept. */
function parseNumber(flag: string, text: string): number | null {
  return parseQuantity(text, unitsOf[placeholderOf(flag)] ?? {});
}

function refuseNumber(flag: string, text: string): never {
  const range = parseRange(text);
  if (range !== null && flag.startsWith('--election-timeout ')) {
    const flags = `--election-timeout ${range.minMs} --election-jitter ${range.maxMs - range.minMs}`;
    refuseOption(
      flag,
      text,
      `to be one number (for this range, write ${flags}; the Raft paper's rules are --design vanilla)`,
    );
  }
  if (range !== null)
    refuseOption(flag, text, 'to be a number and not a range (bench and stress take a list, such as 3,5,7)');
  const units = Object.keys(unitsOf[placeholderOf(flag)] ?? {}).join(', ');
  const rule = units === '' ? 'to be a number' : `to be a number with an optional unit (${units})`;
  return refuseOption(flag, text, /\d,\d/u.test(text) ? 'to be a number without a comma' : rule);
}

function placeholderOf(flag: string): string {
  return /<(.*)>/u.exec(flag)?.[1] ?? '';
}

/**
 * Returns the canonical spelling of a choice, matched case-insensitively. An unknown word is returned
 * unchanged.
 */
function knownWord(words: readonly string[] | undefined, typed: string): string {
  return words?.find((word) => word.toLowerCase() === typed.toLowerCase()) ?? typed;
}
