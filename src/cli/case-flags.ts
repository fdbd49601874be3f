/** Parses the flags of a benchmark case that have a notation of their own, such as `uniform:30:40`. */
import type { Delay } from '../base/options/delay.js';
import { refuseOption } from '../base/options/option-table.js';
import { parseMs } from '../base/options/units.js';
import type { Options } from './command.js';
import { parseAssignments, parseRange } from './flag-values.js';

const parsers = new Map<string, (option: string, word: unknown) => unknown>([
  ['linkDelay', delayFrom],
  ['storeDelay', delayFrom],
  ['linkLoss', lossFrom],
  ['regions', regionsFrom],
  ['regionDelay', regionDelayFrom],
]);

/**
 * Converts the options of one case into those that a script would pass.
 * @throws {ElectorateError} `invalidOption`
 */
export function parseCaseFlags(options: Options): Options {
  return Object.fromEntries(
    Object.entries(options).map(([name, value]) => [name, parsers.get(name)?.(name, value) ?? value]),
  );
}

/** Parses a delay: a number of milliseconds, or a distribution such as `uniform:30:40`. */
function delayFrom(option: string, word: unknown): Delay {
  if (typeof word === 'number') return { type: 'fixed', ms: word };
  const [, name, ...numbers] =
    /^([a-z-]+):(\d+(?:\.\d+)?):(\d+(?:\.\d+)?)$/u.exec(String(word).toLowerCase()) ?? [];
  const [first = 0, second = 0] = numbers.map(Number);
  if (name === 'uniform') return { type: 'uniform', minMs: first, maxMs: second };
  if (name === 'long-tailed' || name === 'longtailed')
    return { type: 'longTailed', minMs: first, maxMs: second };
  if (name === 'lognormal') return { type: 'lognormal', medianMs: first, sigma: second };
  const range = parseRange(String(word));
  if (range !== null)
    refuseOption(
      option,
      word,
      `to be a number or a distribution (for this range, write uniform:${range.minMs}:${range.maxMs})`,
    );
  const forms = 'uniform:30:40, long-tailed:1:50 or lognormal:0.5:1 (median and sigma)';
  return refuseOption(option, word, `to be a number of milliseconds or a distribution: ${forms}`);
}

/** Parses a percentage such as `1%`, or a fraction below 1. A bare 1 or 10 could mean either, and is refused. */
function lossFrom(option: string, word: unknown): number {
  if (typeof word === 'number' && word >= 0 && word < 1) return word;
  const [, percent] = /^(\d+(?:\.\d*)?|\.\d+) ?%$/u.exec(String(word).trim()) ?? [];
  // Shifting the exponent gives exactly the number that a script would write. Dividing by 100 may not.
  if (Number(percent) < 100) return Number(`${percent}e-2`);
  const example = typeof word === 'number' && word >= 1 && word < 100 ? word : 1;
  return refuseOption(
    option,
    word,
    `to be a percentage below 100% with its sign, such as ${example}%, or a fraction below 1`,
  );
}

/** Parses regions with counts, as in `eu=2,us=1`, or with ids, as in `eu=n1+n2,us=n3`. */
function regionsFrom(option: string, word: unknown): Options {
  const regions =
    parseAssignments(option, String(word)) ??
    refuseOption(option, word, 'to give each region its nodes, as in eu=2,us=2,asia=1 or eu=n1+n2,us=n3');
  return Object.fromEntries(
    regions.map(([name, nodes]) => [
      name,
      /^\d+$/u.test(nodes) ? Number(nodes) : nodes.split('+').map((id) => id.trim()),
    ]),
  );
}

/** Parses one delay for all pairs of regions, or one for each, as in `eu-us=40,eu-asia=uniform:100:120`. */
function regionDelayFrom(option: string, word: unknown): Delay | Options {
  if (!String(word).includes('=')) return delayFrom(option, word);
  const pairs =
    parseAssignments(option, String(word).replaceAll(/[–−‑]/gu, '-')) ??
    refuseOption(option, word, 'to give each pair of regions a delay, as in eu-us=40,eu-asia=110,us-asia=70');
  return Object.fromEntries(pairs.map(([pair, delay]) => [pair, delayFrom(option, parseMs(delay) ?? delay)]));
}
