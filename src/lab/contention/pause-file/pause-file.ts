/** A file of pauses: what a simulation needs to replay it, and its description. No side effects. */
import { counted, inMs } from '../../../base/text/format.js';
import type { PauseFile } from '../../model/cell.js';

/** A file with its pauses, which are in order. They lie in shared memory, so a worker thread gets them without a copy. */
export interface ReadPauseFile extends PauseFile {
  /** When each pause begins. The mean rest comes first, so the last pause ends with the file, as with a period. */
  readonly startsMs: Float64Array;
  readonly lengthsMs: Float64Array;
}

/** Returns the part of a file that a result keeps. */
export function withoutPauses({ name, digest, count, durationMs, longestMs, meanMs }: PauseFile): PauseFile {
  return { name, digest, count, durationMs, longestMs, meanMs };
}

/** Repeats what was read, so that a wrong unit shows. */
export function describePauseFile({ name, count, durationMs, longestMs }: PauseFile): string {
  const [unit, unitMs] =
    durationMs < 120_000 ? ['s', 1000] : durationMs < 7_200_000 ? ['min', 60_000] : ['h', 3_600_000];
  const duration = `${Number((durationMs / unitMs).toPrecision(3))} ${unit}`;
  return `${counted(count, 'pause')} in ${duration} from ${name}; the longest lasted ${inMs(longestMs)}`;
}
