/** Puts the stops of a JVM's log on one time axis, although its uptime begins again after a restart. */
import type { Stop } from './jvm-line.js';
import { PauseList, type FileTime, type ListedPauses } from './listed-pauses.js';
import { refuse } from './unreadable.js';

/** A stretch of the log in which one clock runs on. */
interface Part {
  /** Where the previous part ends on the common axis. */
  readonly fromMs: number;
  /** The end of the first stop, as the log gives it and on the common axis. */
  readonly firstEnd: FileTime;
  readonly firstEndMs: number;
}

const maxStops = 10_000_000;
/** The lines of different threads step back by about a millisecond. A longer step than this begins a new part. */
const maxStepBackMs = 1000;
/** The log does not say how long a JVM was down. This rest keeps the stops of two parts from merging. */
const restBetweenPartsMs = 1000;
/** A busy JVM writes a line late. A collection that is further than this from a safepoint has none in the log. */
const maxSafepointDistanceMs = 500;

/** Collects stops in the order of the log. */
export class StopTimeline {
  readonly pauses: PauseList = new PauseList();
  #untimedCount = 0;
  #previousKind: Stop['kind'] | null = null;
  #safepointEndMs = -Infinity;
  /** The end of the last collection, if it still awaits its safepoint. */
  #awaitingMs = Infinity;
  #hasBareCollection = false;
  readonly #parts: Part[] = [];
  /** The last time that the log gave. */
  #previousMs = 0;
  /** The latest end of a stop on the common axis. */
  #latestMs = 0;

  /** Whether most stops have a time. Threads of JDK 8 write at once, which garbles a few lines of a sound log. */
  get hasTimes(): boolean {
    return this.#untimedCount < this.pauses.count / 2;
  }

  /** @throws {UnreadablePauses} */
  add({ kind, lengthMs, end }: Stop, beginsRun: boolean): void {
    if (beginsRun) this.#previousMs = Infinity;
    if (this.pauses.count === maxStops) refuse('the log has over ten million stops; keep only a part of it');
    if (end === null) this.#untimedCount += 1;
    // A stop without a time may be the longest, so it is kept: around its collection, or after the previous stop.
    const isAround = kind === 'safepoint' && this.#previousKind === 'collection';
    const guessedEndMs = isAround ? this.#latestMs : this.#latestMs + lengthMs;
    const endMs = end === null ? guessedEndMs : this.#place(end, lengthMs);
    if (kind !== 'stall') this.#matchSafepoint(kind, endMs - lengthMs, endMs);
    this.#previousKind = kind;
    this.pauses.add(endMs - lengthMs, lengthMs);
    this.#latestMs = Math.max(this.#latestMs, endMs);
  }

  /** Returns the stops. Call it only if they have times. */
  toListed(damagedLines: number): ListedPauses {
    const lacksSafepoints = this.#hasBareCollection || this.#safepointEndMs === -Infinity;
    const parts = this.#parts;
    return {
      pauses: this.pauses,
      source: { format: 'jvm', lacksSafepoints, damagedLines },
      fileTimeOf(startMs) {
        const { firstEnd, firstEndMs } =
          parts.findLast(({ fromMs }) => fromMs < startMs) ?? (parts[0] as Part);
        return { ms: firstEnd.ms + (startMs - firstEndMs), clock: firstEnd.clock };
      },
    };
  }

  /** Notes a collection without a safepoint. That of the last one may only be cut off, so it does not count. */
  #matchSafepoint(kind: Stop['kind'], startMs: number, endMs: number): void {
    const isSafepoint = kind === 'safepoint';
    if (startMs > this.#awaitingMs + maxSafepointDistanceMs) this.#hasBareCollection = true;
    if (isSafepoint) this.#safepointEndMs = endMs;
    const isCovered = isSafepoint || Math.abs(endMs - this.#safepointEndMs) <= maxSafepointDistanceMs;
    // One safepoint can hold a series of collections.
    this.#awaitingMs = isCovered ? Infinity : endMs;
  }

  /** Returns the end of a stop on the common axis. */
  #place(end: FileTime, lengthMs: number): number {
    let part = this.#parts.at(-1);
    // Dates that step back come from rotated files that were joined out of order, and sorting fixes that.
    const hasRestarted = end.clock === 'elapsed' && end.ms < this.#previousMs - maxStepBackMs;
    if (part?.firstEnd.clock !== end.clock || hasRestarted) {
      const fromMs = this.#latestMs;
      part = { fromMs, firstEnd: end, firstEndMs: fromMs + restBetweenPartsMs + lengthMs };
      this.#parts.push(part);
    }
    this.#previousMs = end.ms;
    return part.firstEndMs + (end.ms - part.firstEnd.ms);
  }
}
