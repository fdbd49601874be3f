/** What a table or a JVM's log lists, before overlapping pauses are merged. */
import type { PauseFile } from '../model/cell.js';

/** A time as the file gives it. */
export interface FileTime {
  /** A Unix time, unless the clock is `elapsed`. */
  readonly ms: number;
  readonly clock: NonNullable<PauseFile['clock']>;
}

/** The pauses in the order of the file. They may overlap, or have no length. */
export interface ListedPauses {
  /** The starts on one time axis, whose origin does not matter. */
  readonly startsMs: ArrayLike<number>;
  readonly lengthsMs: ArrayLike<number>;
  /** Where the lengths came from. */
  readonly source: Pick<
    PauseFile,
    'format' | 'lengthColumn' | 'lengthUnit' | 'lacksSafepoints' | 'damagedLines'
  >;
  /** Converts a start back to the time that the file gives for it. */
  fileTimeOf(startMs: number): FileTime;
}
