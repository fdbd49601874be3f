/** Parses one line of a JVM's log: that of `-Xlog` since JDK 9, or that of the `-XX:+Print…` flags before. */
import type { FileTime } from './listed-pauses.js';
import { parseTimestamp } from './values.js';

/** A time in which the threads of the application, or one of them, could not run. */
export interface Stop {
  readonly lengthMs: number;
  /** A JVM writes the line when the stop ends. Null if the line has no time. */
  readonly end: FileTime | null;
}

/** Most lines have none of these words, and one search for them is faster than one for each kind of stop. */
const stopWords = /Pause |Stall \(|Safepoint "|were stopped: /u;

/**
 * The messages that report a stop. Each must follow the decorators directly and give a length, because tables of
 * statistics, the causes of collections and the application's own output have the same words.
 */
const stopPatterns: readonly (readonly [message: RegExp, unitMs: number])[] = [
  // Generational ZGC puts the letter of a generation before the phase.
  [/(?<=^|\] )(?:GC\(\d+\) |(?<=\[gc[a-z, ]*\] ))(?:[YyOo]: )?Pause [A-Z].* (\d+(?:[.,]\d+)?)ms\s*$/u, 1],
  [
    /(?<=^|\] )(?:GC\(\d+\) )?(?:[YyOo]: )?(?:Allocation|Relocation) Stall \(.*\) (\d+(?:[.,]\d+)?)ms\s*$/u,
    1,
  ],
  [/(?<=^|\] )Safepoint ".* Total: (\d+) ns/u, 1e-6],
  // Another thread of JDK 8 can overwrite the beginning of this line.
  [/(?:Total time for which application )?threads were stopped: (\d+[.,]\d+) seconds/u, 1000],
];

const datePattern = /(\d{4}-\d\d-\d\dT[\d:]{8}[.,]\d{3}(?:[-+]\d{4}|Z))[\]:]/u;

/** The other decorators with a time. A Unix time comes first, because it stays in order across restarts. */
const timePatterns: readonly (readonly [decorator: RegExp, unitMs: number, clock: FileTime['clock']])[] = [
  [/\[(\d{13})ms *\]/u, 1, 'utc'],
  [/\[ *(\d+[.,]\d+)s *\]/u, 1000, 'elapsed'],
  [/\[ *(\d+)ms *\]/u, 1, 'elapsed'],
  // If a line has both `timenanos` and `uptimenanos`, the uptime is the second.
  [/\[ *(\d+)ns *\](?!\[\d+ns)/u, 1e-6, 'elapsed'],
  [/(?<![\d.,])(\d+[.,]\d{3}): $/u, 1000, 'elapsed'],
];

/** Returns the stop that a line reports, or null. Text may precede the decorators, as in the log of a container. */
export function parseStop(line: string): Stop | null {
  if (!stopWords.test(line)) return null;
  for (const [message, unitMs] of stopPatterns) {
    const match = message.exec(line);
    if (match === null) continue;
    const decorators = line.slice(0, match.index);
    return { lengthMs: unitMs * decimalOf(match), end: timeOf(decorators) };
  }
  return null;
}

function timeOf(decorators: string): FileTime | null {
  const dateText = datePattern.exec(decorators)?.[1] ?? '';
  const date = parseTimestamp(dateText);
  if (date !== null) return { ms: date.ms, clock: 'utc' };
  for (const [decorator, unitMs, clock] of timePatterns) {
    const match = decorator.exec(decorators);
    if (match !== null) return { ms: unitMs * decimalOf(match), clock };
  }
  return null;
}

/** A JVM writes the decimal mark of its locale, and never separates thousands. */
function decimalOf([, digits = '']: RegExpExecArray): number {
  return Number(digits.replace(',', '.'));
}
