/** A load as a value, and its canonical text. No side effects. */
import type { DutyCycle } from '../../base/time/duty-cycle.js';
import type { PauseFile } from '../model/cell.js';
import type { Kind } from './kinds.js';
import type { NodeChoice } from './selector.js';

/**
 * One part of a contention, such as `hog:100/500@leader`. It may come from a result of another machine or release, so
 * only `checkLoads` says whether it is valid here. A number that is malformed or absent is NaN.
 */
export interface Load {
  /** The load as the user wrote it. */
  readonly text: string;
  /** The name before the colon, such as `hog`. */
  readonly kind: string;
  /** What all loads of that kind have in common. */
  readonly traits: Kind;
  /** The text between the colon and the `@`. */
  readonly amount: string;
  /** The number of a load without a cycle or a file, in the unit of its kind. */
  readonly size: number;
  /** What follows that number: `x` for a multiple, or `m` for millicores, which `size` gives in per cent. */
  readonly suffix: '' | 'x' | 'm';
  /** The period of a CPU quota. */
  readonly quotaPeriodMs: number;
  readonly cycle: DutyCycle | null;
  /** The path of a file of pauses. */
  readonly fileName: string | null;
  /** That file, once it has been read. */
  readonly file?: PauseFile | undefined;
  /** The node selector without its `@`, such as `leader`, `all` or `n1:n2`. Null if the load has none. */
  readonly selector: string | null;
  /** The nodes that the load acts on one by one. Null if it acts on the whole process, or on all nodes together. */
  readonly nodes: NodeChoice | null;
  /** The niceness of `@nice5`, or 0. */
  readonly nice: number;
  /** Whether a quota is set on the parent cgroup, by `@pod`. */
  readonly isOnPod: boolean;
}

/** The CPU quota of Kubernetes and Docker has this period. */
export const defaultQuotaPeriodMs = 100;

/**
 * Returns the text that all spellings of a load share: times in ms, a quota in per cent, no default, and the digest of a
 * file instead of its name. It is the same on every machine, so `2x` stays. It also seeds the load's random schedule.
 * @param numbers Takes the place of the load's numbers.
 */
export function canonicalText(load: Load, numbers: readonly (number | string)[] = numbersOf(load)): string {
  const [first, second] = numbers;
  const head = `${load.kind}:`;
  if (load.fileName !== null) return head + (load.file?.digest ?? load.fileName) + targetOf(load);
  if (load.cycle !== null) {
    const { hasRandomLength, random } = load.cycle;
    return `${head}${hasRandomLength ? '~' : ''}${first}/${random ? '~' : ''}${second}${targetOf(load)}`;
  }
  if (Number.isNaN(first)) return load.text;
  const period = second === undefined || second === defaultQuotaPeriodMs ? '' : `/${second}`;
  return `${head}${first}${load.suffix === 'x' ? 'x' : ''}${period}${targetOf(load)}`;
}

/** Returns the amount of a load, and its period if it has one. A file has no numbers. */
export function numbersOf({ traits, size, quotaPeriodMs, cycle, fileName }: Load): number[] {
  if (fileName !== null) return [];
  if (cycle !== null) return [cycle.forMs, cycle.everyMs];
  return traits.amount === 'quota' ? [size, quotaPeriodMs] : [size];
}

/** Returns the number of threads, processes or hashes of a load, on a machine with this many CPUs. */
export function countOf({ size, suffix }: Load, cores: number): number {
  return suffix === 'x' ? Math.ceil(size * cores) : size;
}

/** Whether a load consists of pauses or disk stalls, which a simulation can apply. */
export function isPause({ traits, cycle, fileName }: Load): boolean {
  return traits.simulates !== undefined && (cycle !== null || fileName !== null);
}

/** Returns the longest time for which a load acts at once: 0 if it is steady, and infinite if its lengths are random. */
export function longestPauseMs({ cycle, file }: Load): number {
  if (cycle === null) return file?.longestMs ?? 0;
  return cycle.hasRandomLength ? Infinity : cycle.forMs;
}

/** Returns the mean time from one pause to the next, or 0 if the load is steady. */
export function meanPeriodMs({ cycle, file }: Load): number {
  return file === undefined ? (cycle?.everyMs ?? 0) : file.durationMs / file.count;
}

/** Whether a load acts on the processes of single nodes, so that each node needs its own. */
export function needsProcess({ traits, nodes }: Load): boolean {
  return traits.hasContainers === true && nodes !== null;
}

/** Whether a load can be applied to a system, whose threads and disk writes are out of reach. */
export function actsFromOutside(load: Load): boolean {
  return load.traits.isExternal === true || needsProcess(load);
}

function targetOf({ traits, selector, nodes, nice, isOnPod, cycle, fileName }: Load): string {
  if (isOnPod) return '@pod';
  if (nice !== 0) return `@nice${nice}`;
  if (selector === null) return '';
  // Periodic loads visit their nodes in the given order, and `@all` makes them take turns.
  if (cycle !== null || fileName !== null) return `@${selector}`;
  if (selector === 'all' && traits.selector === 'allByDefault') return '';
  return `@${Array.isArray(nodes) ? nodes.toSorted().join(':') : selector}`;
}
