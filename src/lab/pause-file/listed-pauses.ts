/** What a table or a JVM's log lists, and how those pauses are merged. */
import type { PauseFile } from '../model/cell.js';

/** A time as the file gives it. */
export interface FileTime {
  /** A Unix time, unless the clock is `elapsed`. */
  readonly ms: number;
  readonly clock: NonNullable<PauseFile['clock']>;
}

/** The pauses of a file, and where they came from. */
export interface ListedPauses {
  readonly pauses: PauseList;
  readonly source: Partial<PauseFile>;
  /** Converts a start back to the time that the file gives for it. */
  fileTimeOf(startMs: number): FileTime;
}

/** Collects pauses in any order, outside the heap. Whole microseconds give every format of a file the same numbers. */
export class PauseList {
  count = 0;
  firstStartMs: number = Infinity;
  longestUs = 0;
  #startsMs: Float64Array = new Float64Array(1024);
  #lengthsUs: Float64Array = new Float64Array(1024);

  /** Leaves out a pause without a length. */
  add(startMs: number, lengthMs: number): void {
    const lengthUs = Math.round(1000 * lengthMs);
    if (lengthUs === 0) return;
    if (this.count === this.#startsMs.length) {
      this.#startsMs = doubled(this.#startsMs);
      this.#lengthsUs = doubled(this.#lengthsUs);
    }
    this.#startsMs[this.count] = startMs;
    this.#lengthsUs[this.count] = lengthUs;
    this.count += 1;
    this.firstStartMs = Math.min(this.firstStartMs, startMs);
    this.longestUs = Math.max(this.longestUs, lengthUs);
  }

  /**
   * Returns the pauses in order, counted from the first, and joins those with a shorter rest between them. Starts and
   * ends are sorted apart: a rest precedes the nth start exactly if n − 1 pauses have ended before it, whichever those are.
   */
  merge(minRestUs: number): { startsUs: Float64Array; endsUs: Float64Array } {
    const startsUs = this.#startsMs
      .subarray(0, this.count)
      .map((ms) => Math.round(1000 * (ms - this.firstStartMs)));
    const endsUs = startsUs.map((startUs, at) => startUs + (this.#lengthsUs[at] as number));
    startsUs.sort();
    endsUs.sort();
    let count = 0;
    for (const [at, startUs] of startsUs.entries()) {
      if (count === 0 || startUs >= (endsUs[count - 1] as number) + minRestUs) {
        startsUs[count] = startUs;
        count += 1;
      }
      endsUs[count - 1] = endsUs[at] as number;
    }
    return { startsUs: startsUs.subarray(0, count), endsUs: endsUs.subarray(0, count) };
  }
}

function doubled(values: Float64Array): Float64Array {
  return new Float64Array((values.buffer as ArrayBuffer).transfer(2 * values.byteLength));
}
