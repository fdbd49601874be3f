/** Gives a result that was read from a file a new verdict. The reader has dropped the one that the file stores. */
import { layoutOf } from '../result/cases/layout.js';
import { restoreResult } from '../result/files/restore.js';
import type { Result } from '../result/format/result.js';
import { stressVerdictOf } from './stress-verdict.js';

/** @throws {ElectorateError} `resultUnreadable` if a stress test lacks data that its verdict needs. */
export function withRecomputedVerdict(read: Result, file: string): Result {
  if (layoutOf(read) !== 'stress') return read;
  return { ...read, verdict: stressVerdictOf(restoreResult(read, file, stressVerdictOf)) };
}
