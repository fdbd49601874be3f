/** Tells the interleaved lines of several JVMs from the runs and rotated files of one. */
import { uptimeMsOf, type Stop } from './jvm-line.js';

/** A pause that occurs once for each id. Other pauses can carry the id of an earlier collection. */
const firstPause = /GC\((\d+)\) (?:y: )?Pause (?:Young|Init Mark|Mark Start)/u;
/** The prefix of Docker Compose or kubectl, or the id of a process or thread. One thread logs all safepoints. */
const writerPattern = /^\S+(?= +\| )|(?<=\[)(?:pod\/[^\]]+|\d+)(?= *\])/u;

/** Counts how often a log switches to another JVM that was already running. */
export class JvmSwitches {
  readonly #uptimes = new Counter(1000, 5000);
  readonly #ids = new Counter(0, 2);
  readonly #writers = new Set<string>();
  #writer = '';
  #writerReturns = 0;

  add({ kind, decorators }: Stop, line: string, beginsRun: boolean): void {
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

  /** Rotated files that were joined out of order also look like switches, but those are few and far apart. */
  isInterleaved(stopCount: number): boolean {
    const switches = Math.max(this.#uptimes.stepsBack, this.#ids.stepsBack, this.#writerReturns);
    return switches >= Math.max(4, stopCount / 500);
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
