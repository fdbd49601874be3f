/** Tells a line that the end of a JVM's run has cut off from any other damaged line of a stop. */
import { maxJitterMs, uptimeMsOf, type Stop } from './jvm-line.js';

/** A line that has the unit after its length was not cut. */
const lengthWithUnit = / [\d.,]\S*ms|Total: .* ns|stopped: .* seconds| secs\]/u;

/** Follows a log from its first line. A cut line is the last of its run if the log ends or its clock steps back. */
export class DamagedLines {
  count = 0;
  /** The number of the first damaged line that is not the cut last line of a run. */
  refusedLine: number | undefined;
  /** The number of a cut line after which nothing of its run has come yet. */
  #cutLine: number | undefined;
  #previousMs = -Infinity;

  add(lineNumber: number, line: string): void {
    this.count += 1;
    this.refusedLine ??= this.#cutLine ?? (lengthWithUnit.test(line) ? lineNumber : undefined);
    this.#cutLine = lineNumber;
  }

  /** Only an uptime can show that a line without a stop belongs to the same run. */
  noteLine(line: string): void {
    if (this.#cutLine !== undefined && this.#goesOn(uptimeMsOf(line) ?? NaN))
      this.refusedLine ??= this.#cutLine;
  }

  noteStop({ decorators, end }: Stop): void {
    const ms = uptimeMsOf(decorators) ?? end?.ms;
    if (ms === undefined) return;
    if (this.#goesOn(ms)) this.refusedLine ??= this.#cutLine;
    this.endRun();
    this.#previousMs = ms;
  }

  endRun(): void {
    this.#cutLine = undefined;
  }

  #goesOn(ms: number): boolean {
    return ms > this.#previousMs - maxJitterMs;
  }
}
