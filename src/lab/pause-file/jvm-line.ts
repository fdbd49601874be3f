/** Parses the lines of HotSpot's log: that of `-Xlog` since JDK 9, or that of the `-XX:+Print…` flags before. */
import type { FileTime } from './listed-pauses.js';
import { parseTimestamp } from './values.js';

/** A time in which the threads of the application, or one of them, could not run. */
export interface Stop {
  /** Only a safepoint includes the time that threads take to stop. A stall concerns one thread. */
  readonly kind: 'safepoint' | 'collection' | 'stall';
  readonly lengthMs: number;
  /** Null if the line has no time. */
  readonly end: FileTime | null;
  /** The text before the message. */
  readonly decorators: string;
}

/** The lines of different threads step back by about a millisecond, and never by this much. */
export const maxJitterMs = 50;

/**
 * The messages that a JVM writes when a stop ends. Each must follow the decorators directly and give a length, because
 * tables of statistics, the causes of collections and the application's own output have the same words.
 */
// prettier-ignore
const stopPatterns: readonly (readonly [kind: Stop['kind'], message: RegExp, unitMs: number])[] = [
  // Generational ZGC puts the letter of a generation before the phase.
  ['collection', /(?<=^|\] )(?:GC\(\d+\) |(?<=\[gc[a-z, ]*\] ))(?:[YyOo]: )?Pause [A-Z][^[]* (\d+(?:[.,]\d+)?)ms\s*$/u, 1],
  ['stall', /(?<=^|\] )(?:GC\(\d+\) )?(?:[YyOo]: )?(?:Allocation|Relocation) Stall \(.*\) (\d+(?:[.,]\d+)?)ms\s*$/u, 1],
  ['safepoint', /(?<=^|\] )Safepoint "[^[]* Total: (\d+) ns/u, 1e-6],
  // Another thread of JDK 8 can overwrite the beginning of this line.
  ['safepoint', /(?:Total time for which application )?threads were stopped: (\d+[.,]\d+) seconds/u, 1000],
];

const wholeStop = new RegExp(stopPatterns.map(([, message]) => message.source).join('|'), 'u');

/** What remains of those messages if a line is cut or overwritten. The start of a pause has another tag and no sizes. */
const remains = [
  /Safepoint "|(?:Reaching|At) safepoint: |Total time for which app|threads were stopped/u,
  /\[gc(?:,phases)? *\] GC\(\d+\) (?:[YyOo]: )?Pause|GC\(\d+\) Pause .*\d[KMG]->/u,
  /(?:GC\(\d+\)|\[gc[a-z, ]*\])\s(?:[YyOo]: )?Pause [A-Z].* [\d.,]+ms/u,
  /^(?!.*Concurrent (?!Start)).*\d[KMG]\(\d+[KMG]\) [\d.,]+ms\s*$/u,
  /(?:Allocation|Relocation) Stall \(/u,
];

const datePattern = /(\d{4}-\d\d-\d\dT[\d:]{8}[.,]\d{3}(?:[-+]\d{4}|Z))[\]:]/u;
const uptimePatterns: readonly (readonly [decorator: RegExp, unitMs: number])[] = [
  [/\[ *(\d+[.,]\d+)s *\]/u, 1000],
  [/\[ *(\d{1,12})ms *\]/u, 1],
  // If a line has both `timenanos` and `uptimenanos`, the uptime is the second.
  [/\[ *(\d+)ns *\](?!\[\d+ns)/u, 1e-6],
  [/(?<![\d.,])(\d+[.,]\d{3}): (?:#\d+: )?$/u, 1000],
];

/** Returns the stop that a line reports, or null. Text may precede the decorators, as in the log of a container. */
export function parseStop(line: string): Stop | null {
  for (const [kind, message, unitMs] of stopPatterns) {
    const match = message.exec(line);
    if (match === null) continue;
    const decorators = line.slice(0, match.index);
    return { kind, lengthMs: unitMs * decimalOf(match), end: timeOf(decorators), decorators };
  }
  return null;
}

/** Whether a line has a part of the message of a stop, besides the stop that it gives. */
export function isDamaged(line: string, stop: Stop | null): boolean {
  // Threads of JDK 8 write at once, which garbles a few times in a sound log. Later JVMs write each line whole.
  if (stop?.end === null && !line.includes('threads were stopped')) return true;
  const rest = stop === null ? line : line.replace(wholeStop, '');
  return remains.some((pattern) => pattern.test(rest));
}

/** Returns the text before a collection of JDK 8 or older that begins in this line, or null. */
export function openingOf(line: string): string | null {
  const at = line.search(/\[(?:Full GC|GC)(?! (?:concurrent-|Worker|ref-proc))(?=[-\d ,[]|$)/u);
  return at < 0 ? null : line.slice(0, at);
}

/**
 * Returns such a collection as far as this line shows it. Its time is that of its start, and its length can follow many
 * lines later, after those of its phases. The longest of these is therefore its own.
 */
export function extendCollection(decorators: string, knownMs: number, line: string): Stop {
  const lengths = line.replaceAll(/\[GC concurrent-[^\]]*/gu, '').matchAll(/, (\d+[.,]\d+) secs\]/gu);
  const lengthMs = Math.max(knownMs, ...Array.from(lengths, (match) => 1000 * decimalOf(match)));
  const start = timeOf(decorators);
  return { kind: 'collection', lengthMs, end: start && { ...start, ms: start.ms + lengthMs }, decorators };
}

/** Returns the uptime among the decorators, or null. */
export function uptimeMsOf(decorators: string): number | null {
  for (const [decorator, unitMs] of uptimePatterns) {
    const match = decorator.exec(decorators);
    if (match !== null) return unitMs * decimalOf(match);
  }
  return null;
}

/** A Unix time comes first, because it stays in order across restarts. */
function timeOf(decorators: string): FileTime | null {
  const date = parseTimestamp(datePattern.exec(decorators)?.[1] ?? '');
  const unixMs = date?.ms ?? /\[(\d{13})ms *\]/u.exec(decorators)?.[1];
  if (unixMs !== undefined) return { ms: Number(unixMs), clock: 'utc' };
  const ms = uptimeMsOf(decorators);
  return ms === null ? null : { ms, clock: 'elapsed' };
}

/** A JVM writes the decimal mark of its locale, and never separates thousands. */
function decimalOf([, digits = '']: RegExpMatchArray): number {
  return Number(digits.replace(',', '.'));
}
