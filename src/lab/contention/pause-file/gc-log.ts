/** Recognizes the log of a garbage collector by its lines. It reads that of a JVM, and says what to record otherwise. */
import { parseStop } from './jvm-line.js';
import type { ListedPauses } from './listed-pauses.js';
import { StopTimeline } from './stop-timeline.js';
import { UnreadablePauses } from './unreadable.js';

/** What a file has of a GC log. */
interface GcLog {
  /** The number of lines with a stop. Without any, it is the number of other lines that a collector wrote. */
  readonly lineCount: number;
  /** The stops, or the reason why the log cannot be replayed. */
  readonly stops: ListedPauses | UnreadablePauses;
}

const unifiedFlags = '-Xlog:gc,safepoint:gc.log::filecount=0';
const olderFlags = '-Xloggc:gc.log -XX:+PrintGCApplicationStoppedTime';

/** How the lines of each runtime begin, and what to say if no line reports a stop. */
const logsWithoutStops: readonly (readonly [line: RegExp, cause: string])[] = [
  [
    /^(?:\[[^\]]*\])*(?:\[(?:gc|safepoint)[a-z, ]*\] | ?GC\(\d+\) | ?Using (?:G1|Serial|Parallel|Shenandoah|The Z)\b)/u,
    `this JVM log has no line with the length of a pause, safepoint or stall; record with ${unifiedFlags}`,
  ],
  [
    /^(?:[-+\d:.,T]+ ){0,2}\[(?:Full )?GC\b|^(?:Java HotSpot\(TM\)|OpenJDK) .*VM \(.* JRE \(1\.|^Application time: /u,
    `this JVM log does not say when threads were stopped; record with ${olderFlags}, or since JDK 9 with ${unifiedFlags}`,
  ],
  [
    /^\[\d+:[\dxA-Fa-f:]+\] +\d+ ms: /u,
    "this is V8's GC trace, which misses the other stalls of an event loop; record with examples/record-pauses.js of this package",
  ],
  [
    /^gc \d+ @[\d.]+s /u,
    `this is Go's GC trace; write a row of start,duration for each line, with the seconds after "@" and the sum of the first and third time before "ms clock", which stop the world`,
  ],
];

/**
 * Returns null if no line comes from a collector. Other lines, such as the application's output, are skipped.
 * @throws {UnreadablePauses}
 */
export function scanGcLog(lines: Iterable<string>): GcLog | null {
  const timeline = new StopTimeline();
  let cause: string | undefined;
  let lineCount = 0;
  for (const line of lines) {
    if (/^\s*(?:#|\/\/)/u.test(line)) continue;
    const stop = parseStop(line);
    if (stop !== null) timeline.add(stop);
    if (timeline.count > 0) continue;
    const lineCause = causeOf(line);
    if (lineCause === undefined) continue;
    cause ??= lineCause;
    lineCount += 1;
  }
  if (timeline.count > 0) return { lineCount: timeline.count, stops: stopsOf(timeline) };
  if (cause === undefined) return null;
  return { lineCount, stops: new UnreadablePauses(cause) };
}

/** Returns what to say of a log that has this line but no stop, or undefined if no collector wrote the line. */
function causeOf(line: string): string | undefined {
  for (const [pattern, cause] of logsWithoutStops) {
    if (pattern.test(line)) return cause;
  }
  return undefined;
}

function stopsOf(timeline: StopTimeline): GcLog['stops'] {
  if (timeline.hasTimes) return timeline.toListed();
  return new UnreadablePauses(
    `the stops in this JVM log have no times; record with ${unifiedFlags}, or on JDK 8 with ${olderFlags}`,
  );
}
