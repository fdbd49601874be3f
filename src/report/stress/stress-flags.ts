/** Turns the options of simulated cases back into the flags of `stress`. */
import { isDeepStrictEqual } from 'node:util';
import {
  clusterOptionTable,
  optionsWhere,
  resolveClusterOptions,
} from '../../base/options/cluster-options.js';
import { fixedDelay } from '../../base/options/delay.js';
import { designOf } from '../../base/options/designs.js';
import { optionLines } from '../../base/options/option-table.js';
import { shellWord } from '../../base/text/shell-word.js';
import { caseDefaults } from '../../lab/model/case-defaults.js';
import type { Cell } from '../../lab/model/cell.js';
import { designDefaults } from '../../lab/result/case-design.js';

/** One option of a case. */
interface Flag {
  readonly option: string;
  /** What precedes the value, such as `--nodes ` or `--rule lease=`. Null if `stress` has no flag for the option. */
  readonly prefix: string | null;
  /** Null if the option cannot be given for this case. */
  readonly value: string | null;
  readonly isDefault: boolean;
}

const plain = resolveClusterOptions({ electionTimeoutMs: 'adaptive' });
const defaultTimeoutMs = resolveClusterOptions().electionTimeoutMs;

/** These options have a form of their own in {@link flagsOf}, or cannot affect a simulation. */
const special = new Set([
  'nodes',
  'learners',
  'design',
  'profile',
  'electionTimeoutMs',
  'seed',
  ...optionsWhere('simulatedCase', false),
  ...optionsWhere('simulatedCase', 'warn'),
]);

/** Names an option of these cases that `stress` has no flag for, or returns null. */
export function optionWithoutFlag(cells: readonly Cell[]): string | null {
  return (
    cells.flatMap(flagsOf).find(({ prefix, isDefault }) => prefix === null && !isDefault)?.option ?? null
  );
}

/**
 * Returns the flags of one command whose lists give exactly the settings of these cases. If the settings are not all
 * combinations of their values, each gets a command of its own.
 */
export function stressFlags(cells: readonly Cell[]): string[] {
  const all = cells.map(flagsOf);
  const needed = (all[0] ?? []).filter((_, at) => all.some((flags) => flags[at]?.isDefault === false));
  const settings = all.map((flags) =>
    needed.map(({ option }) => flags.find((flag) => flag.option === option)?.value ?? null),
  );
  const lists = needed.map((_, at) => [...new Set(settings.map((values) => values[at] ?? null))]);
  const combinations = lists.reduce((product, { length }) => product * length, 1);
  const areListable = lists.every(
    (values) => values.length === 1 || values.every((value) => value && !value.includes('=')),
  );
  if (areListable && combinations === new Set(settings.map(String)).size)
    return [needed.map((flag, at) => wordsOf({ ...flag, value: lists[at]?.join(',') ?? '' })).join(' ')];
  return [
    ...new Set(all.map((flags) => flags.flatMap((flag) => (flag.isDefault ? [] : wordsOf(flag))).join(' '))),
  ];
}

function wordsOf({ prefix, value }: Flag): string {
  const [flag = '', start = ''] = (prefix ?? '').split(' ');
  return value === '' ? flag : `${flag} ${shellWord(start + String(value))}`;
}

/** Returns the same options in the same order for every case. */
function flagsOf(cell: Cell): Flag[] {
  const { cluster, clients } = cell;
  const { voters, adaptiveTimeout, electionTimeoutMs } = cluster;
  const ofDesign = designDefaults(cluster);
  // A benchmark turns the exit notice off unless it is asked for.
  const defaults = {
    ...plain,
    ...ofDesign,
    rules: { ...ofDesign.rules, exitNotice: false },
    adaptiveTimeout: plain.adaptiveTimeout,
  };
  const others = optionLines(clusterOptionTable)
    .filter(({ option, spec }) => spec.type !== 'group' && !special.has(option.split('.')[0] ?? ''))
    .map(({ option, spec }) => {
      const [value, byDefault] = [cluster, defaults].map((options) =>
        option.split('.').reduce<unknown>((group, name) => Object(group)[name], options),
      );
      const [group, rule] = option.split('.');
      if (group === 'rules') return flagOf(option, `--rule ${rule}=`, value, byDefault);
      const own = flagOf(option, spec.flag?.split(' ')[0] ?? null, value, byDefault);
      return spec.flag?.includes('<') === false ? { ...own, value: value ? '' : null } : own;
    });
  const { stressClients, simulatedMs } = caseDefaults;
  const numbered = voters.map((_, at) => `n${at + 1}`);
  return [
    flagOf('design', '--design', designOf(cluster), 'standard'),
    flagOf(
      'electionTimeoutMs',
      '--election-timeout',
      adaptiveTimeout ? 'adaptive' : electionTimeoutMs,
      defaultTimeoutMs,
    ),
    flagOf('size', '--nodes', voters.length, plain.voters.length),
    flagOf('nodes', null, [...voters], numbered),
    ...others,
    flagOf('clients', '--clients', clients?.count ?? 0, stressClients.count),
    flagOf('clientIntervalMs', '--client-interval', clients?.intervalMs, stressClients.intervalMs),
    flagOf('linkDelay', null, cell.linkDelay, fixedDelay(simulatedMs.linkDelay)),
    flagOf('storeDelay', null, cell.storeDelay, fixedDelay(simulatedMs.storeDelay)),
    flagOf('linkLoss', null, cell.linkLoss, 0),
    flagOf('regions', null, cell.regions, undefined),
    flagOf('seed', '--seed', cluster.seed, undefined),
  ];
}

function textOf(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (typeof value !== 'object' || value === null) return String(value);
  return Object.entries(value)
    .map(([name, part]) => `${name}=${String(part)}`)
    .join(',');
}

function flagOf(option: string, name: string | null, value: unknown, byDefault: unknown): Flag {
  return {
    option,
    prefix: name === null || name.endsWith('=') ? name : `${name} `,
    value: value === undefined || value === null ? null : textOf(value),
    isDefault: value === undefined || isDeepStrictEqual(value, byDefault),
  };
}
