/** Turns what a file lists into the pauses that a simulation replays, and the figures that a result keeps of them. */
import { createHash } from 'node:crypto';
import { dayMs, hourMs, weekMs } from '../../base/options/units.js';
import type { PauseFile } from '../model/cell.js';
import type { ReadPauseFile } from '../load/pause-file.js';
import type { Load } from '../load/load.js';
import type { ListedPauses } from './listed-pauses.js';
import { refuse } from './unreadable.js';

/** A chart has about two pixels for each of this many slices. */
const sliceCount = 300;
/** A JVM logs one stop both as a pause and as a safepoint, with times in whole ms. Merging those adds less than this. */
const noticeableShare = 0.1;
const noticeableMs = 2;
/** No heartbeat fits into a shorter rest between the stops of a JVM, whose log also rounds times to a millisecond. */
const minJvmRestUs = 2000;

/**
 * @param load The load that names the file, for error messages.
 * @throws {UnreadablePauses}
 */
export function summarize(name: string, listed: ListedPauses, load: Load): ReadPauseFile {
  const { pauses, source } = listed;
  const { startsUs, endsUs } = pauses.merge(source.format === 'jvm' ? minJvmRestUs : 1);
  const count = startsUs.length;
  const spanMs = (endsUs.at(-1) ?? 0) / 1000;
  if (count === 0) refuse('the file lists no pause with a length above 0');
  const days = Math.ceil(spanMs / dayMs);
  if (!(spanMs <= weekMs))
    refuse(`the pauses span ${days} days, which is over a week; keep only a part of the file`);
  if (count === 1) refuse(onlyOnePause(load, spanMs));

  const lengthsMs = sharedArray(count, (at) => ((endsUs[at] as number) - (startsUs[at] as number)) / 1000);
  const pausedMs = lengthsMs.reduce((sum, ms) => sum + ms);
  const meanRestMs = (spanMs - pausedMs) / (count - 1);
  const startsMs = sharedArray(count, (at) => meanRestMs + (startsUs[at] as number) / 1000);
  const durationMs = Math.ceil(spanMs + meanRestMs);
  const longestMs = lengthsMs.reduce((longest, ms) => Math.max(longest, ms));
  const longestStartUs = startsUs[lengthsMs.indexOf(longestMs)] as number;
  const longestStartMs = pauses.firstStartMs + longestStartUs / 1000;
  const hash = createHash('sha256').update(startsMs).update(lengthsMs);
  return {
    ...source,
    name,
    digest: hash.digest('hex').slice(0, 16),
    count,
    durationMs,
    longestMs,
    meanMs: pausedMs / count,
    ...longestStartOf(listed, longestStartMs),
    ...longestSingleOf(pauses.longestUs / 1000, longestMs),
    maximaMs: maximaOf(startsUs, lengthsMs, durationMs),
    startsMs,
    lengthsMs,
  };
}

/** Suggests a load that repeats the pause, with the kind and the target of the given load. */
function onlyOnePause({ kind, selector }: Load, lengthMs: number): string {
  const period = lengthMs < hourMs ? '1h' : '1d';
  const suggestion = `${kind}:${lengthMs}/~${period}@${selector}`;
  return `one pause has no rate, and overlapping ones count as one; record for longer, or use a load such as ${suggestion}`;
}

function sharedArray(length: number, valueAt: (at: number) => number): Float64Array {
  const buffer = new SharedArrayBuffer(length * Float64Array.BYTES_PER_ELEMENT);
  const array = new Float64Array(buffer);
  for (let at = 0; at < length; at += 1) array[at] = valueAt(at);
  return array;
}

function longestStartOf(listed: ListedPauses, startMs: number): Pick<PauseFile, 'longestStartMs' | 'clock'> {
  const { ms, clock } = listed.fileTimeOf(startMs);
  // A result with a larger number could not be opened.
  if (!Number.isSafeInteger(Math.round(ms))) return {};
  // Adding 0 turns −0 into 0, as JSON would.
  return { longestStartMs: Math.round(ms) + 0, clock };
}

function longestSingleOf(longestSingleMs: number, longestMs: number): Pick<PauseFile, 'longestSingleMs'> {
  const thresholdMs = Math.max(noticeableMs, noticeableShare * longestSingleMs);
  return longestMs - longestSingleMs > thresholdMs ? { longestSingleMs } : {};
}

function maximaOf(startsUs: Float64Array, lengthsMs: Float64Array, durationMs: number): number[] {
  const maximaMs = Array.from({ length: sliceCount }, () => 0);
  lengthsMs.forEach((lengthMs, at) => {
    const slice = Math.floor((sliceCount * (startsUs[at] as number)) / (1000 * durationMs));
    maximaMs[slice] = Math.max(maximaMs[slice] as number, lengthMs);
  });
  return maximaMs;
}
