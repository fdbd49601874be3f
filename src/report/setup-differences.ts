/**
 * Finds the differences in options and machine between two results, which alone could explain different
 * figures.
 */
import { isStalled } from '../lab/result/election.js';
import type { Cell } from '../lab/result/cell.js';
import type { CellResult, Result } from '../lab/result/result.js';
import { median } from '../lab/result/statistics.js';
import { inMs } from '../text/format.js';
import { plainText } from '../text/plain-text.js';
import { busyShare, isMeasured, maxStalledShare } from './conditions.js';
import { percent } from './words.js';

export interface SetupDifference {
  readonly name: string;
  readonly first: string;
  readonly second: string;
}

type Facts = Readonly<Record<string, unknown>>;

/**
 * Lists every setup difference between two results. A value that only one result records is skipped, because
 * the other result may predate that option.
 */
export function setupDifferences(a: Result, b: Result): SetupDifference[] {
  const isReal = [a, b].every(({ cells }) => cells.some(({ cell }) => cell.engine !== 'simulation'));
  const found = [
    ...differing(originOf(a), originOf(b)),
    ...(isReal ? [...differing(machineOf(a), machineOf(b)), ...backgroundLoad(a, b)] : []),
    ...a.cells.flatMap((cell, at) => {
      const other = b.cells[at] ?? cell;
      return [...differing(conditionsOf(cell.cell), conditionsOf(other.cell)), ...(isReal ? speedDifferences(cell, other) : [])]; // prettier-ignore
    }),
  ];
  // Remove duplicates, because most options are the same in every benchmark case.
  return [...new Map(found.map((each) => [JSON.stringify(each), each])).values()];
}

function differing(a: Facts, b: Facts): SetupDifference[] {
  return Object.entries(a).flatMap(([name, value]) => {
    const [first, second] = [formatValue(name, value), formatValue(name, b[name])];
    const isKnown = value !== undefined && b[name] !== undefined;
    return isKnown && first !== second ? [{ name: nameOf(name), first, second }] : [];
  });
}

function originOf({ experiment, version, complete, cells }: Result): Facts {
  const missing = cells.filter((cell) => !isMeasured(cell)).map(({ cell }) => cell.name);
  const end = complete === undefined ? undefined : complete ? 'no' : 'yes';
  return { experiment, 'electorate version': version, 'ended early': end, 'not measured': missing };
}

function machineOf({ machine }: Result): Facts {
  const { cpu, cores, memoryBytes, node, platform, timerResolutionMs, fileSystem } = machine;
  const memory = memoryBytes === undefined ? undefined : `${Math.round(memoryBytes / 2 ** 30)} GB`;
  const logs = fileSystem && `${fileSystem.type}${fileSystem.inMemory ? ' (in memory)' : ''}`;
  // The measured resolution varies a little from run to run.
  const timers = timerResolutionMs === undefined ? undefined : timerResolutionMs > 1 ? 'coarse' : 'fine';
  return { CPU: cpu, cores, memory, 'Node.js': node, platform, 'file system': logs, timers };
}

/**
 * These options do not affect timing, are derived from other options, or are already shown with the figures.
 */
const ignoredOptions =
  'name,varied,seed,elections,runs,dataDir,keep,voteLog,certificate,unsafeCombination,profile'.split(',');

function conditionsOf({ cluster, system, ...cell }: Cell): Facts {
  const { voters, learners, rules, ...options } = { ...cluster };
  const seen = {
    system: system?.name ?? 'electorate, instrumented',
    'described as': system?.about.split(',')[0],
  };
  const all = { ...seen, ...cell, nodes: voters?.length, learners: learners?.length, ...options, ...rules };
  return Object.fromEntries(Object.entries(all).filter(([name]) => !ignoredOptions.includes(name)));
}

/** Reports the CPU usage of other programs, if it differed and either machine was busy. */
function backgroundLoad({ machine: a }: Result, { machine: b }: Result): SetupDifference[] {
  const shares = [a.busy ?? 0, b.busy ?? 0];
  const [first = '', second = ''] = shares.map(percent);
  if (Math.max(...shares) <= busyShare || first === second) return [];
  return [{ name: 'CPU used by other programs', first, second }];
}

/** Message or write latencies that differ by more than this factor indicate a different or a busy machine. */
const notableRatio = 1.5;

/** Compares the message latency, the disk write latency and the share of stalled elections of two cases. */
function speedDifferences(a: CellResult, b: CellResult): SetupDifference[] {
  const costs = (['message', 'voterWrite'] as const).flatMap((cost): SetupDifference[] => {
    const [first, second] = [a.costs[cost], b.costs[cost]];
    if (first.length === 0 || second.length === 0) return [];
    const [less = 0, more = 0] = [median(first), median(second)].toSorted((x, y) => x - y);
    const name = cost === 'message' ? 'message latency' : 'disk write latency';
    return more <= notableRatio * less
      ? []
      : [{ name, first: inMs(median(first)), second: inMs(median(second)) }];
  });
  const shares = [a, b].map(({ elections }) => elections.filter(isStalled).length / (elections.length || 1));
  const [first = '', second = ''] = shares.map(percent);
  if (Math.max(...shares) <= maxStalledShare || first === second) return costs;
  return [...costs, { name: 'elections affected by machine stalls', first, second }];
}

/**
 * Turns an option name into a label, e.g. `electionTimeoutMs` into `election timeout`. The unit is printed
 * with the value.
 */
function nameOf(option: string): string {
  return option.replace(/Ms$/u, '').replaceAll(/(?<=[a-z])[A-Z]/gu, (letter) => ` ${letter.toLowerCase()}`);
}

/** Values are truncated to this many characters, because some are lists of thousands of samples. */
const maxValueLength = 60;

/** Formats an option value. Strings are sanitized, because result files are untrusted input. */
function formatValue(name: string, value: unknown): string {
  if (value === null || value === undefined) return 'none';
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (typeof value === 'number') return name.endsWith('Ms') ? `${value} ms` : String(value);
  if (typeof value !== 'object') return plainText(String(value)).slice(0, maxValueLength);
  const parts = Object.entries(value).map(([part, each]) => {
    const words = part === 'ms' ? `${each} ms` : formatValue(part, each);
    return /^(?:type|ms|\d+)$/u.test(part) ? words : `${nameOf(part)} ${words}`;
  });
  return parts.join(', ').slice(0, maxValueLength) || 'none';
}
