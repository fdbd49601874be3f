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
import { isRecord } from '../../base/guards.js';
import { caseDefaults } from '../../lab/model/case-defaults.js';
import type { Cell } from '../../lab/model/cell.js';
import { hasLocalLinks } from '../../lab/model/network.js';
import { designDefaults } from '../../lab/result/cases/case-design.js';
import { scalarOf } from '../../lab/result/cases/varied.js';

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
  ...optionsWhere('simulatedCase', 'unused'),
]);

/** Names an option of these cases that `stress` has no flag for, or returns null. */
export function optionWithoutFlag(cells: readonly Cell[]): string | null {
  const flags = cells.flatMap(flagsOf);
  const missing = flags.find(({ prefix, isDefault }) => prefix === null && !isDefault);
  return missing?.option ?? null;
}

/**
 * Returns the flags of one command whose lists give exactly the settings of these cases. If the settings are not all
 * combinations of their values, each gets a command of its own.
 */
export function stressFlags(cells: readonly Cell[]): string[] {
  const flagsByCase = cells.map(flagsOf);
  const combined = combinedFlags(flagsByCase);
  if (combined !== null) return [combined];
  const separate = new Set<string>();
  for (const flags of flagsByCase) {
    const changed = flags.filter(({ isDefault }) => !isDefault);
    separate.add(changed.map(wordsOf).join(' '));
  }
  return [...separate];
}

/** Returns null if no lists of values give exactly the settings of the cases. */
function combinedFlags(flagsByCase: readonly (readonly Flag[])[]): string | null {
  const [firstFlags = []] = flagsByCase;
  const needed = firstFlags.filter((_, at) => flagsByCase.some((flags) => flags[at]?.isDefault === false));
  const words: string[] = [];
  let combinations = 1;
  for (const flag of needed) {
    const values = [...new Set(flagsByCase.map((flags) => valueOf(flag.option, flags)))];
    const isListable = values.length === 1 || values.every((value) => value && !value.includes('='));
    if (!isListable) return null;
    combinations *= values.length;
    words.push(wordsOf({ ...flag, value: values.join(',') }));
  }
  const settings = new Set<string>();
  for (const flags of flagsByCase) {
    const values = needed.map(({ option }) => valueOf(option, flags));
    settings.add(values.join(','));
  }
  return combinations === settings.size ? words.join(' ') : null;
}

function valueOf(option: string, flags: readonly Flag[]): string | null {
  return flags.find((flag) => flag.option === option)?.value ?? null;
}

function wordsOf({ prefix, value }: Flag): string {
  const [flag = '', start = ''] = (prefix ?? '').split(' ');
  return value === '' ? flag : `${flag} ${shellWord(start + String(value))}`;
}

/** Returns the same options in the same order for every case. */
function flagsOf(cell: Cell): Flag[] {
  const { cluster, clients } = cell;
  const { voters, adaptiveTimeout, electionTimeoutMs } = cluster;
  const { stressClients, simulatedMs } = caseDefaults;
  // The same clients get another verdict if nobody asks for them.
  const mustNameClients = cell.hasDefaultClients === false && isDeepStrictEqual(clients, stressClients);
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
    ...tableFlags(cluster),
    flagOf('clients', '--clients', clients?.count ?? 0, mustNameClients ? null : stressClients.count),
    flagOf('clientIntervalMs', '--client-interval', clients?.intervalMs, stressClients.intervalMs),
    flagOf(
      'linkDelay',
      '--link-delay',
      hasLocalLinks(cell) ? cell.linkDelay : undefined,
      fixedDelay(simulatedMs.linkDelay),
    ),
    flagOf('storeDelay', '--store-delay', cell.storeDelay, fixedDelay(simulatedMs.storeDelay)),
    flagOf('linkLoss', '--link-loss', cell.linkLoss, 0),
    flagOf('regions', '--regions', cell.regions, undefined),
    flagOf('regionDelay', '--region-delay', cell.regionDelay, undefined),
    flagOf('seed', '--seed', cluster.seed, undefined),
  ];
}

/** Returns the flags of the cluster options that need no form of their own. */
function tableFlags(cluster: Cell['cluster']): Flag[] {
  const defaults = { ...plain, ...designDefaults(cluster), adaptiveTimeout: plain.adaptiveTimeout };
  const flags: Flag[] = [];
  for (const { option, spec } of optionLines(clusterOptionTable)) {
    const [group = '', rule] = option.split('.');
    if (spec.type === 'group' || special.has(group)) continue;
    const value = valueAt(option, cluster);
    const byDefault = valueAt(option, defaults);
    if (group === 'rules') {
      flags.push(flagOf(option, `--rule ${rule}=`, value, byDefault));
      continue;
    }
    const name = spec.flag?.split(' ')[0] ?? null;
    const flag = flagOf(option, name, value, byDefault);
    const isSwitch = spec.flag?.includes('<') === false;
    if (isSwitch) flags.push({ ...flag, value: value ? '' : null });
    else flags.push(flag);
  }
  return flags;
}

/** Reads an option by a path such as `rules.lease`. */
function valueAt(path: string, options: object): unknown {
  let value: unknown = options;
  for (const name of path.split('.')) value = Object(value)[name];
  return value;
}

function textOf(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  return String(scalarOf(value));
}

/** The command line has no notation for a list of measured delays. */
function isSampled(value: unknown): boolean {
  return isRecord(value) && (value['type'] === 'sampled' || Object.values(value).some(isSampled));
}

function flagOf(option: string, flag: string | null, value: unknown, byDefault: unknown): Flag {
  const name = isSampled(value) ? null : flag;
  return {
    option,
    prefix: name === null || name.endsWith('=') ? name : `${name} `,
    value: value === undefined || value === null ? null : textOf(value),
    isDefault: value === undefined || isDeepStrictEqual(value, byDefault),
  };
}
