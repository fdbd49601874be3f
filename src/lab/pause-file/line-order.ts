/** Tells reversed lines, and the interleaved lines of several JVMs, from the runs and rotated files of one. */
import { maxJitterMs, uptimeMsOf, type Stop } from './jvm-line.js';

/** A pause that occurs once for each id. Other pauses can carry the id of an earlier collection. */
const firstPause = /GC\((\d+)\) (?:y: )?Pause (?:Young|Init Mark|Mark Start)/u;
/** The prefix of Docker Compose or kubectl, or the id of a process or thread. One thread logs all safepoints. */
const writerPattern = /^\S+(?= +\| )|(?<=\[)(?:pod\/[^\]]+|\d+)(?= *\])/u;

/** Counts how often a log steps back in time, and how often it switches to another JVM that was already running. */
export class LineOrder {
  readonly #uptimes = new Counter(1000, 5000);
  readonly #ids = new Counter(0, 2);
  readonly #writers = new Set<string>();
  #writer = '';
  #writerReturns = 0;
  #previousMs = NaN;
  /** The steps forward in time, less the steps back. */
  #balance = 0;
  #stepsBackInRow = 0;
  #maxStepsBackInRow = 0;

  add({ kind, decorators, end }: Stop, line: string, beginsRun: boolean): void {
    if (end !== null) this.#addTime(end.ms, beginsRun);
    const uptimeMs = uptimeMsOf(decorators);
    // The first stop of a run can come at any uptime.
    if (uptimeMs !== null) this.#uptimes.add(uptimeMs, beginsRun || line.includes('GC(0)'));
    const id = firstPause.exec(line)?.[1];
    if (id !== undefined) this.#ids.add(Number(id), false);
    const writer = kind === 'safepoint' ? writerPattern.exec(decorators)?.[0] : undefined;
    if (writer === undefined || writer === this.#writer) return;
    if (this.#writers.has(writer)) this.#writerReturns += 1;
    this.#writers.add(writer);
    this.#writer = writer;
  }

  /** Rotated files that were joined out of order also switch and step back, but rarely, and then go forward. */
  faultOf(stopCount: number): string | undefined {
    const switches = Math.max(this.#uptimes.stepsBack, this.#ids.stepsBack, this.#writerReturns);
    // Interleaved lines step back in a row at most once for each JVM.
    if (switches >= Math.max(4, stopCount / 500) && this.#maxStepsBackInRow < 8)
      return 'the lines of several JVMs are interleaved; replay the log of one JVM, with its files in order';
    if (this.#balance >= 0 && this.#maxStepsBackInRow < 3) return undefined;
    return 'this JVM log has the newest line first; reverse the order of its lines, as with tac';
  }

  #addTime(ms: number, beginsRun: boolean): void {
    const stepMs = beginsRun ? NaN : ms - this.#previousMs;
    if (Math.abs(stepMs) < maxJitterMs) return;
    this.#previousMs = ms;
    this.#balance += Math.sign(stepMs) || 0;
    this.#stepsBackInRow = stepMs < 0 ? this.#stepsBackInRow + 1 : 0;
    this.#maxStepsBackInRow = Math.max(this.#maxStepsBackInRow, this.#stepsBackInRow);
  }
}

/** A value that rises in one JVM. A restart takes it back to about its lowest, and a switch to somewhere above. */
class Counter {
  stepsBack = 0;
  #previous = -Infinity;
  #lowest = Infinity;
  readonly #minStep: number;
  readonly #restartRange: number;

  constructor(minStep: number, restartRange: number) {
    this.#minStep = minStep;
    this.#restartRange = restartRange;
  }

  add(value: number, isRestart: boolean): void {
    const isBack = value <= this.#previous - this.#minStep;
    if (isBack && !isRestart && value > this.#lowest + this.#restartRange) this.stepsBack += 1;
    this.#lowest = Math.min(this.#lowest, value);
    this.#previous = value;
  }
}
