/** Recognizes the log of a garbage collector by its lines. It reads that of HotSpot, and says what to record otherwise. */
import { DamagedLines } from './damaged-lines.js';
import { extendCollection, isDamaged, maxJitterMs, openingOf, parseStop, type Stop } from './jvm-line.js';
import { LineOrder } from './line-order.js';
import type { ListedPauses } from './listed-pauses.js';
import { recordingFlags } from '../load/pause-file.js';
import { StopTimeline } from './stop-timeline.js';
import { UnreadablePauses } from './unreadable.js';

/** What a file has of a GC log. */
interface GcLog {
  /** The number of the first line that a collector wrote. */
  readonly firstLine: number;
  /** The number of lines with a stop. Without any, it is the number of other lines that a collector wrote. */
  readonly lineCount: number;
  /** The stops, or the reason why the log cannot be replayed. */
  readonly stops: ListedPauses | UnreadablePauses;
}

type Message = [lineNumber: number, text: string];

const howToRecord = `record with ${recordingFlags.unified}, or on JDK 8 with ${recordingFlags.older}`;
/** Every line that matters has one of these. A row of a table rarely does, so one search dismisses it. */
const logWords = /[[\]<(]|GC|gc |Pause|afepoint|stopped|pplication|Using /u;

const firstLineOfRun = /\] Using (?:G1|Serial|Parallel|Concurrent Mark|Shenandoah|The Z)\b/u;
/** JDK 8 begins each run with this line, but also each rotated file. */
const olderFirstLine = /(?:Java HotSpot\(TM\)|OpenJDK) .*VM \(.* JRE \(/u;
const timeDecorator = String.raw`\[ *(?:[\d.,]+[mn]?s *\]|\d{4}-\d\d-\d\dT)`;
/** Where a message is followed by the decorators of another, because its line break is missing. */
const joint = new RegExp(String.raw`(?=${timeDecorator})(?<=${timeDecorator}.*\] .*[^\]])`, 'u');

/** How the lines of each runtime look, and what to say if no line reports a stop. */
const logsWithoutStops: readonly (readonly [line: RegExp, cause: string])[] = [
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
    `this is Go's GC trace; write the header start_s,duration_ms and a row for each line, with the seconds after "@" and the sum of the first and third time before "ms clock", which stop the world`,
  ],
];

/**
 * Returns null if no line comes from a collector. Other lines, such as the application's output, are skipped.
 * @throws {UnreadablePauses}
 */
export function scanGcLog(lines: Iterable<string>): GcLog | null {
  const timeline = new StopTimeline();
  const { pauses } = timeline;
  const order = new LineOrder();
  const damaged = new DamagedLines();
  let cause: string | undefined;
  let otherLines = 0;
  let firstLine = Infinity;
  /** The collection of JDK 8 whose lines are being read, and its first line. */
  let open: Stop | null = null;
  let openLine: Message = [0, ''];
  /** The brackets of that collection that have not been closed. */
  let depth = 0;
  let beginsRun = false;
  const add = (stop: Stop, line: string): void => {
    timeline.add(stop, beginsRun);
    order.add(stop, line, beginsRun);
    damaged.noteStop(stop);
    beginsRun = false;
  };
  /** The next stop may stand for a collection that lacks its time or length, as that of CMS does for one around it. */
  const close = (next: Stop | null = null): null => {
    if (open === null || (next !== null && covers(next, open, depth > 0))) return null;
    if (open.lengthMs > 0) add(open, '');
    // Without a time and a length, `[GC` may be the application's output.
    else if (open.end !== null) damaged.add(...openLine);
    // The length so far may be only that of a phase.
    if (open.lengthMs > 0 && depth > 0) damaged.add(openLine[0], '');
    return null;
  };

  for (const [lineNumber, line] of messagesOf(lines)) {
    const plain = /^\s*\{\s*"/u.test(line) ? '' : line;
    const stop = parseStop(plain);
    const opening = openingOf(plain);
    damaged.noteLine(line);
    if (opening !== null) {
      const next = extendCollection(opening, 0, plain);
      close(next);
      open = next;
      openLine = [lineNumber, line];
      depth = 0;
    } else if (open !== null) open = extendCollection(open.decorators, open.lengthMs, plain);
    if (open !== null) depth += plain.split('[').length - plain.split(']').length;
    if (isDamaged(line, stop) || (plain === '' && openingOf(line) !== null)) damaged.add(lineNumber, line);
    if (stop !== null) {
      open = close(stop);
      add(stop, plain);
    } else if (firstLineOfRun.test(plain) || olderFirstLine.test(plain)) {
      open = close();
      damaged.endRun();
      beginsRun ||= firstLineOfRun.test(plain);
    }
    const lineCause =
      pauses.count > 0 ? undefined : logsWithoutStops.find(([pattern]) => pattern.test(line))?.[1];
    cause ??= lineCause;
    if (lineCause !== undefined) otherLines += 1;
    if (pauses.count + otherLines + damaged.count > 0) firstLine = Math.min(firstLine, lineNumber);
  }
  close();

  if (pauses.count > 0)
    cause = timeline.hasTimes
      ? order.faultOf(pauses.count)
      : `the stops in this JVM log have no times; ${howToRecord}`;
  if (damaged.refusedLine !== undefined && (cause === undefined || pauses.count === 0))
    cause = `line ${damaged.refusedLine}: a stop cannot be read; replay the log as the JVM wrote it, with whole lines and without quotation marks or JSON (as docker logs prints it), or correct that line`;
  const lineCount = pauses.count || otherLines;
  if (cause !== undefined) return { firstLine, lineCount, stops: new UnreadablePauses(cause) };
  return lineCount === 0 ? null : { firstLine, lineCount, stops: timeline.toListed(damaged.count) };
}

function covers(next: Stop, { end, lengthMs }: Stop, isUnfinished: boolean): boolean {
  if (end === null) return next.kind === 'safepoint' && next.lengthMs >= lengthMs;
  const distanceMs = Math.abs((next.end?.ms ?? end.ms) - end.ms);
  return (lengthMs === 0 || isUnfinished) && distanceMs <= next.lengthMs + maxJitterMs;
}

/** Yields each message that may come from a collector, with the number of its line. */
function* messagesOf(lines: Iterable<string>): Generator<Message> {
  let lineNumber = 0;
  for (const line of lines) {
    lineNumber += 1;
    if (!logWords.test(line) || /^\s*(?:#(?!\d+: \[)|\/\/)/u.test(line)) continue;
    for (const message of line.replaceAll('\u00A0', ' ').split(joint)) yield [lineNumber, message];
  }
}
