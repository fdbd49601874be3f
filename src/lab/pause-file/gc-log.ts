/** Recognizes the log of a garbage collector by its lines. It reads that of HotSpot, and says what to record otherwise. */
import { extendCollection, isDamagedStop, openingOf, parseStop, type Stop } from './jvm-line.js';
import { JvmSwitches } from './jvm-switches.js';
import type { ListedPauses } from './listed-pauses.js';
import { recordingFlags } from '../load/pause-file.js';
import { StopTimeline } from './stop-timeline.js';
import { UnreadablePauses } from './unreadable.js';

/** What a file has of a GC log. */
interface GcLog {
  /** The number of lines with a stop. Without any, it is the number of other lines that a collector wrote. */
  readonly lineCount: number;
  /** The stops, or the reason why the log cannot be replayed. */
  readonly stops: ListedPauses | UnreadablePauses;
}

const howToRecord = `record with ${recordingFlags.unified}, or on JDK 8 with ${recordingFlags.older}`;
/** Every line that matters has one of these. A row of a table rarely does, so one search dismisses it. */
const logWords = /[[\]<(]|GC|gc |Pause|afepoint|stopped|pplication|Using /u;

/** How the lines of each runtime look, and what to say if no line reports a stop. */
const logsWithoutStops: readonly (readonly [line: RegExp, cause: string])[] = [
  [
    /^\s*\{.*(?:GC\(\d+\)|\[(?:gc|safepoint|Full GC|GC)\b|threads were stopped)/u,
    `this JVM log is wrapped in JSON, and only HotSpot's plain logs are read; save the output of docker logs, or ${howToRecord}`,
  ],
  [
    /^\s*<(?:verbosegc|exclusive-|gc[- ]|af |AF\[|GC[:(])|^(?:\[\w+ *\])?\[(?:memory|gcpause) *\]|\bYGCT\b/u,
    `only the logs of HotSpot JVMs are read, not those of OpenJ9, JRockit or jstat; on HotSpot, ${howToRecord}`,
  ],
  [
    /(?:^|\])\[(?:gc|safepoint)[a-z, ]*\] |\]\[(?:info|debug|trace) *\]\[|^(?:\[[^\]]*\])* ?(?:GC\(\d+\) |Using (?:G1|Serial|Parallel|Shenandoah|The Z)\b)|(?:^|\d: )(?:\[(?:(?:Full )?GC|ParNew|DefNew|CMS|Pause )|Application time: )|^(?:Java HotSpot\(TM\)|OpenJDK) .*VM \(.* JRE \(| total \d+K, used \d+K \[/u,
    `this JVM log has no line with the length of a pause, safepoint or stall as HotSpot writes it; ${howToRecord}`,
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
  const switches = new JvmSwitches();
  let cause: string | undefined;
  let otherLines = 0;
  let damagedLines = 0;
  /** The collection of JDK 8 whose lines are being read. */
  let open: Stop | null = null;
  let beginsRun = false;
  const add = (stop: Stop, line: string): void => {
    if (stop === open && stop.lengthMs === 0) damagedLines += 1;
    else timeline.add(stop, beginsRun);
    switches.add(stop, line, beginsRun);
    beginsRun = false;
  };

  for (const line of lines) {
    if (!logWords.test(line) || /^\s*(?:#(?!\d+: \[)|\/\/)/u.test(line)) continue;
    const plain = /^\s*\{\s*"/u.test(line) ? '' : line;
    beginsRun ||= /\] Using (?:G1|Serial|Parallel|Concurrent Mark|Shenandoah|The Z)\b/u.test(plain);
    const stop = parseStop(plain);
    const opening = openingOf(plain);
    if (opening !== null && open !== null) add(open, '');
    if (opening !== null) open = extendCollection(opening, 0, plain);
    else if (open !== null) open = extendCollection(open.decorators, open.lengthMs, plain);
    if (isDamagedStop(stop?.decorators ?? plain)) damagedLines += 1;
    if (stop !== null) {
      // A collection whose length or time is garbled is not lost if its stop follows.
      if (open !== null && open.lengthMs > 0 && open.end !== null) add(open, '');
      open = null;
      add(stop, plain);
    }
    if (timeline.count > 0) continue;
    const lineCause = logsWithoutStops.find(([pattern]) => pattern.test(line))?.[1];
    cause ??= lineCause;
    if (lineCause !== undefined) otherLines += 1;
  }
  if (open !== null) add(open, '');

  const lineCount = timeline.count || otherLines;
  if (timeline.count > 0) cause = faultOf(timeline, switches);
  if (cause !== undefined) return { lineCount, stops: new UnreadablePauses(cause) };
  return lineCount === 0 ? null : { lineCount, stops: timeline.toListed(damagedLines) };
}

function faultOf(timeline: StopTimeline, switches: JvmSwitches): string | undefined {
  if (!timeline.hasTimes) return `the stops in this JVM log have no times; ${howToRecord}`;
  if (!switches.isInterleaved(timeline.count)) return undefined;
  return 'the lines of several JVMs are interleaved; replay the log of one JVM, with its files in order';
}
