/** Parses `--fail-above`, and refuses a limit on a figure that the command will not measure. */
import { checkValue, refuseOption } from '../options/option-table.js';
import type { Limit } from '../report/limits.js';
import type { Options } from './command.js';
import { parseFlagValue } from './flag-values.js';

const forms =
  '200ms (the p50), p99=200ms, max=1s, mean=150ms, client-wait=500ms, false-elections=0 or false-elections=2/min';

/**
 * Parses a comma-separated list of limits.
 * @param cases The options of each case, as a script would pass them.
 * @throws {ElectorateError} `invalidOption`
 */
export function parseLimits(text: string, command: string, cases: readonly Options[]): Limit[] {
  if (/\d,\d{3}(?!\d)/u.test(text))
    refuseOption('failAbove', text, 'to have one limit for each figure, and numbers without a comma');
  const words = text.split(',').map((word) => word.trim());
  const limits = words.map(parseLimit);
  const kinds = limits.map((limit) => JSON.stringify({ ...limit, max: undefined }));
  if (new Set(kinds).size < kinds.length)
    refuseOption('failAbove', text, 'to have one limit for each figure, such as p50=150ms,p99=200ms');
  for (const [at, limit] of limits.entries()) {
    const [rule] = cases.flatMap((options) => brokenRule(limit, command, options) ?? []);
    if (rule !== undefined) refuseOption('failAbove', words[at], rule);
  }
  return limits;
}

function parseLimit(word: string): Limit {
  const [, given = 'p50', value = ''] = /^(?:([^=]*?)\s*=\s*)?(.*)$/su.exec(word.toLowerCase()) ?? [];
  const name = given === 'median' ? 'p50' : given.replaceAll(/[-_ ]/gu, '');
  if (name === 'falseelections') {
    const [, count, per] = /^(\d+(?:\.\d+)?)(?:\s*\/\s*(m|min|minute|h|hour))?$/u.exec(value) ?? [];
    if (count === undefined) refuseOption('failAbove', word, `to be a limit such as ${forms}`);
    return {
      figure: 'falseElections',
      isRate: per !== undefined,
      max: Number(count) / (per?.startsWith('h') ? 60 : 1),
    };
  }
  const percentile = Number(/^p(\d+(?:\.\d+)?)$/u.exec(name)?.[1]);
  const share = name === 'max' ? 1 : name === 'mean' ? null : percentile / 100;
  const isKnown = name === 'clientwait' || share === null || (share > 0 && share <= 1);
  // This kind of value is returned unchanged if it is not a number.
  const ms = parseFlagValue('<ms>', { type: 'custom', default: null, about: '' }, value);
  if (!isKnown || typeof ms !== 'number') refuseOption('failAbove', word, `to be a limit such as ${forms}`);
  const max = checkValue('failAbove', { type: 'number', above: 0 }, ms);
  return name === 'clientwait' ? { figure: 'clientWait', max } : { figure: 'latency', name, share, max };
}

/** Returns the rule that a limit breaks if this case does not measure its figure, or null. */
function brokenRule(limit: Limit, command: string, options: Options): string | null {
  const { writes, fault, clients, engine, system } = options;
  const isStress = command === 'stress';
  if (writes === true)
    return 'to be omitted with `writes`, which measures throughput instead of election latency';
  switch (limit.figure) {
    case 'latency':
      return isStress && fault === undefined
        ? 'to be a limit such as false-elections=0 or client-wait=500ms, because election latency needs `fault`'
        : null;
    case 'clientWait':
      return system === undefined && (clients ?? (isStress ? 1 : 0)) === 0
        ? 'to limit the client wait only with `clients` of 1 or more'
        : null;
    case 'falseElections':
      if (engine === 'simulation' || system !== undefined)
        return 'to limit false elections only on threads and without `system`, where they are counted';
      return limit.isRate && !isStress
        ? 'to be a count such as false-elections=0 (only `electorate stress` has a rate)'
        : null;
  }
}
