/**
 * The loads of a case, as runs, verdicts and reports know them. Nothing here is validated, because the text may come
 * from a result of another machine or release. No side effects.
 */
import type { DutyCycle } from '../../cluster/pause-schedule.js';
import type { PauseFile } from '../model/cell.js';
import { declareLoad, type DeclaredLoad, type Traits } from './declared-load.js';
import { millisecondsOf, parseDutyCycle } from './level.js';
import { splitLoads, type WrittenLoad } from './load-syntax.js';

/** The contention of a case, with the files that it names. */
export interface LoadedCase {
  readonly contention: string | null;
  readonly pauseFiles?: readonly PauseFile[] | undefined;
}

/** One load of a case. A result stores only its {@link DeclaredLoad}. */
export interface Load extends DeclaredLoad {
  /** Null for a steady load, a limit and a file. */
  readonly cycle: DutyCycle | null;
  readonly namesFile: boolean;
  /** The file that the load names, once that has been read. */
  readonly file: PauseFile | undefined;
  /** Whether the load consists of pauses or disk stalls, which a simulation can apply. */
  readonly isPause: boolean;
  /** The longest time for which the load acts at once: 0 if it is steady, and infinite if its lengths are random. */
  readonly longestPauseMs: number;
  /** The mean time from one pause to the next, or 0 if the load is steady. */
  readonly meanPeriodMs: number;
}

const unknownKind: Traits = { pauses: false, isLimit: false, perNode: null };

/** Returns the loads of a case, in the order of its contention. */
export function loadsOf({ contention, pauseFiles }: LoadedCase): Load[] {
  return writtenLoads(contention).map((written) => {
    const { entry, namesFile } = written;
    const cycle = cycleOf(written);
    const file = fileOf(written, pauseFiles);
    return {
      ...declare(written, cycle, []),
      cycle,
      namesFile,
      file,
      isPause: entry?.simulates !== undefined && (cycle !== null || file !== undefined),
      longestPauseMs: file?.longestMs ?? longestPauseOf(cycle),
      meanPeriodMs: file === undefined ? (cycle?.everyMs ?? 0) : file.durationMs / file.count,
    };
  });
}

/** Returns the loads of a case that a simulation can apply. */
export function pausesOf(loaded: LoadedCase): Load[] {
  return loadsOf(loaded).filter(({ isPause }) => isPause);
}

/** Whether a load of a case replays a file of pauses. */
export function replaysFile({ pauseFiles = [] }: LoadedCase): boolean {
  return pauseFiles.length > 0;
}

/** Whether a case replays a JVM's log that understates its pauses, because it has no safepoint lines. */
export function lacksSafepoints({ pauseFiles = [] }: LoadedCase): boolean {
  return pauseFiles.some((file) => file.lacksSafepoints === true);
}

/**
 * Returns what a result stores about each load of a contention, in the order of its generators.
 * @param ids The cluster's nodes. Without them, pauses of single nodes are taken not to overlap.
 */
export function declaredLoads(contention: string, ids: readonly string[] = []): DeclaredLoad[] {
  return writtenLoads(contention).map((written) => declare(written, cycleOf(written), ids));
}

/**
 * Returns a contention with its times in ms, and a digest in place of each file's name, so that equal pauses have equal
 * texts.
 */
export function comparableText({ contention, pauseFiles }: LoadedCase): string {
  const words = splitLoads(contention ?? 'none').map((written) => {
    const { entry, word, amount, namesFile } = written;
    // The `m` of a quota's first number means millicores.
    const inMs = (part: string, at: number): string =>
      entry?.unit === 'ms' || at > 0
        ? part.replace(/[\d.]+ ?[a-z]+$/iu, (time) => String(millisecondsOf(time)))
        : part;
    const comparable = namesFile
      ? (fileOf(written, pauseFiles)?.digest ?? amount)
      : amount.split('/').map(inMs).join('/');
    return word.replace(`:${amount}`, () => `:${comparable}`);
  });
  return words.join('+');
}

function writtenLoads(contention: string | null): WrittenLoad[] {
  const text = contention ?? 'none';
  return text.trim() === 'none' ? [] : splitLoads(text);
}

function cycleOf({ entry, amount }: WrittenLoad): DutyCycle | null {
  return entry?.isLimit === true ? null : parseDutyCycle(amount);
}

function fileOf({ amount, namesFile }: WrittenLoad, files: readonly PauseFile[] = []): PauseFile | undefined {
  return namesFile ? files.find(({ name }) => name === amount) : undefined;
}

function declare(written: WrittenLoad, cycle: DutyCycle | null, ids: readonly string[]): DeclaredLoad {
  const { kind, entry, word, amount, target } = written;
  const selector = entry?.modifier?.test(target ?? '') ? null : target;
  return declareLoad(kind, entry ?? unknownKind, { word, amount, selector, cycle }, ids);
}

function longestPauseOf(cycle: DutyCycle | null): number {
  if (cycle === null) return 0;
  return cycle.hasRandomLength ? Infinity : cycle.forMs;
}
