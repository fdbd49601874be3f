/** Parses `--fail-above`, and refuses a limit on a figure that the command will not measure. */
import { checkValue, refuseOption } from '../../base/options/option-table.js';
import { parseMs } from '../../base/options/units.js';
import { isStressCase, type Cell } from '../model/cell.js';
import { runFigures, type RunFigure } from '../result/figures/run-figures.js';

/** The highest value of a figure that each case may have. */
export type Limit = { readonly max: number } & (
  | {
      readonly figure: 'latency';
      /** The statistic as the user wrote it, such as `p99`, and its percentile as a fraction. Null is the mean. */
      readonly name: string;
      readonly share: number | null;
      /** Set if the limit covers only the campaign. */
      readonly isCampaign?: true;
    }
  /** A figure of each run, so that the worst run decides. Of a benchmark, the client wait is the outage of each fault. */
  | ({ readonly figure: 'ofRuns'; readonly of: RunFigure } & NonNullable<RunFigure['limit']>)
  /**
   * A count over all runs of a case with their recoveries, or a rate under the load. `max` is then per minute, and `per`
   * is the unit that the user wrote. A simulation takes both from its run without a fault.
   */
  | { readonly figure: 'falseElections'; readonly per: 'minute' | 'hour' | null }
);

/** The options of a case, as a script would pass them. */
type Options = Readonly<Record<string, unknown>>;

const runLimits = runFigures.flatMap((of) => (of.limit === null ? [] : { of, ...of.limit }));
const forms = `200ms (the p50), p99=200ms, max=1s, mean=150ms, campaign=10ms, ${runLimits.map(({ word }) => `${word}=500ms`).join(', ')}, false-elections=0 or false-elections=2/min`;

/**
 * Parses the values of all `--fail-above` flags, each a comma-separated list of limits. Limits on different figures add
 * up. Of two flags that limit the same figure, the later one counts.
 * @param cases The options of each case, as a script would pass them.
 * @param option The name of the limits in an error.
 * @returns The limits, and a warning for each one that has no effect.
 * @throws {ElectorateError} `invalidOption`
 */
export function parseLimits(
  texts: readonly string[],
  command: string,
  cases: readonly Options[],
  option = 'failAbove',
): { limits: Limit[]; warnings: string[] } {
  const limits: Limit[] = [];
  const warnings: string[] = [];
  const isLimited = (kind: string): boolean => limits.some((limit) => kindOf(limit) === kind);
  const warn = (word: string): void =>
    void warnings.unshift(`--fail-above ${word} has no effect, because a later value limits the same figure`);
  for (const text of texts.toReversed()) {
    // A bare time that is overridden need not be a valid limit: a script may pass 0 as a placeholder.
    if (isLimited('p50') && text.split(',').every((word) => parseMs(word) !== null)) {
      warn(text);
      continue;
    }
    for (const { word, limit } of parseList(text, option).toReversed()) {
      // In a mixed result, a limit may fit the kind of the whole result or that of the case.
      const [rule] = cases
        .filter((options) => brokenRule(limit, command, options) !== null)
        .flatMap((options) => brokenRule(limit, String(options['command'] ?? command), options) ?? []);
      if (rule !== undefined) refuseOption(option, word, rule);
      if (isLimited(kindOf(limit))) warn(word);
      else limits.unshift(limit);
    }
  }
  return { limits, warnings };
}

/** Returns the options of a resolved case that decide which limits apply to it. */
export function optionsOf(cell: Cell): Options {
  return {
    command: isStressCase(cell) ? 'stress' : 'bench',
    writes: cell.writes !== null,
    fault: cell.fault ?? undefined,
    clients: cell.clients?.count ?? 0,
    engine: cell.engine,
    system: cell.system?.name,
    isWithoutWrites: cell.system?.writes === 'none',
  };
}

/** Parses the value of one flag. It may repeat a limit, but not contradict it. */
function parseList(text: string, option: string): { word: string; limit: Limit }[] {
  const words = text.split(',').map((word) => word.trim());
  const isOneTime = words.every(
    (word) => parseMs(word) !== null && parseMs(word) === parseMs(words[0] ?? ''),
  );
  if (!isOneTime && /\d,\d{3}(?!\d)/u.test(text))
    refuseOption(option, text, 'to have one limit for each figure, and numbers without a comma');
  const parsed = words.map((word) => ({ word, limit: parseLimit(word, option) }));
  const maxima = new Map(parsed.map(({ limit }) => [kindOf(limit), limit.max]));
  if (parsed.some(({ limit }) => maxima.get(kindOf(limit)) !== limit.max))
    refuseOption(option, text, 'to have one limit for each figure, such as p50=150ms,p99=200ms');
  return parsed;
}

function kindOf(limit: Limit): string {
  if (limit.figure === 'latency') return limit.isCampaign ? 'campaign' : limit.name;
  if (limit.figure === 'ofRuns') return limit.word;
  return limit.per !== null ? 'falseElectionRate' : limit.figure;
}

function parseLimit(word: string, option: string): Limit {
  const [, given = 'p50', value = ''] = /^(?:([^=]*?)\s*=\s*)?(.*)$/su.exec(word.toLowerCase()) ?? [];
  const name = given === 'median' ? 'p50' : given.replaceAll(/[-_ ]/gu, '');
  if (name === 'falseelections' || name === 'interruptions') {
    const [, count, per] = /^(\d+(?:\.\d+)?)(?:\s*\/\s*(m|min|minute|h|hour))?$/u.exec(value) ?? [];
    if (count === undefined) refuseOption(option, word, `to be a limit such as ${forms}`);
    const unit = per === undefined ? null : per.startsWith('h') ? 'hour' : 'minute';
    return { figure: 'falseElections', per: unit, max: Number(count) / (unit === 'hour' ? 60 : 1) };
  }
  const percentile = Number(/^p(\d+(?:\.\d+)?)$/u.exec(name)?.[1]);
  const share = name === 'max' ? 1 : name === 'mean' ? null : percentile / 100;
  const ofRuns = runLimits.find((each) => each.word.replaceAll('-', '') === name);
  const isKnown = name === 'campaign' || ofRuns !== undefined || share === null || (share > 0 && share <= 1);
  const ms = parseMs(value);
  if (!isKnown || ms === null) refuseOption(option, word, `to be a limit such as ${forms}`);
  const max = checkValue(option, { type: 'number', above: 0 }, ms);
  if (name === 'campaign') return { figure: 'latency', name: 'p50', share: 0.5, isCampaign: true, max };
  return ofRuns === undefined
    ? { figure: 'latency', name, share, max }
    : { figure: 'ofRuns', ...ofRuns, max };
}

/** Returns the rule that a limit breaks if this case does not measure its figure, or null. */
function brokenRule(limit: Limit, command: string, options: Options): string | null {
  const { writes, fault, clients, engine, system } = options;
  const isStress = command === 'stress';
  if (writes === true && limit.figure !== 'falseElections')
    return 'to be a count such as false-elections=0 with `writes`, which measures no election latency';
  switch (limit.figure) {
    case 'latency':
      if (limit.isCampaign && system !== undefined)
        return 'to be a limit such as p50=500ms, because the campaign of a system is not visible from outside';
      return isStress && fault === undefined
        ? 'to be a limit such as false-elections=0 or write-p99=500ms, because election latency needs a run with `--fault`'
        : null;
    case 'ofRuns': {
      const subject = limit.writeShare === undefined ? 'client wait' : 'write latency';
      if (options['isWithoutWrites'] === true)
        return `to limit no ${subject}, because ${String(system)} takes no writes`;
      if (!isStress && limit.word !== 'client-wait')
        return `to be a limit such as client-wait=500ms (only \`electorate stress\` measures ${limit.word})`;
      return (isStress || system === undefined) && (clients ?? (isStress ? 1 : 0)) === 0
        ? `to limit the ${subject} only with \`clients\` of 1 or more`
        : null;
    }
    case 'falseElections':
      if (system !== undefined && !isStress)
        return 'to be a limit such as p50=500ms (only `electorate stress --system` counts interruptions)';
      return limit.per !== null && !isStress && engine !== 'simulation'
        ? 'to be a count such as false-elections=0 (only `electorate stress` and simulations have a rate)'
        : null;
  }
}
