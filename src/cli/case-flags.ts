/** Parses the flags of a benchmark case that have a notation of their own, such as `uniform:30:40`. */
import type { Delay } from '../options/delay.js';
import { refuseOption } from '../options/option-table.js';
import type { Options } from './command.js';

/**
 * Converts the options of one case into those that a script would pass.
 * @throws {ElectorateError} `invalidOption`
 */
export function parseCaseFlags(options: Options): Options {
  return Object.fromEntries(
    Object.entries(options).map(([name, value]) => [
      name,
      name.endsWith('Delay') ? delayFrom(name, value) : value,
    ]),
  );
}

/** Parses a delay: a number of milliseconds, or a distribution such as `uniform:30:40`. */
function delayFrom(option: string, word: unknown): Delay {
  if (typeof word === 'number') return { type: 'fixed', ms: word };
  const [, name, ...numbers] =
    /^([a-z-]+):(\d+(?:\.\d+)?):(\d+(?:\.\d+)?)$/u.exec(String(word).toLowerCase()) ?? [];
  const [first = 0, second = 0] = numbers.map(Number);
  if (name === 'uniform') return { type: 'uniform', minMs: first, maxMs: second };
  if (name === 'long-tailed') return { type: 'longTailed', minMs: first, maxMs: second };
  if (name === 'lognormal') return { type: 'lognormal', medianMs: first, sigma: second };
  const forms = 'uniform:30:40, long-tailed:1:50 or lognormal:0.5:1 (median and sigma)';
  return refuseOption(option, word, `to be a number of milliseconds or a distribution: ${forms}`);
}
