/** Saves the JSON result of an experiment, and its partial results meanwhile, in case the process is killed. */
import { removePath } from '../../base/files/files.js';
import { textOf } from '../../lab/result/long-result.js';
import type { Result } from '../../lab/result/result.js';
import { isMeasured } from '../setup/conditions.js';
import { isFile } from './destination.js';
import { holdsCompleteResult, partialPathOf } from './earlier-output.js';
import { writeDocument } from './files.js';

const minIntervalMs = 1000;
/** Saving pauses the experiment, so it may take at most this share of the time. */
const maxTimeShare = 0.05;

export class ResultFile {
  readonly #path: string;
  readonly #signal: AbortSignal;
  /** Where the partial result is saved, or null if none has been. */
  #partialPath: string | null = null;
  #dueMs: number = performance.now() + minIntervalMs;

  constructor(path: string, signal: AbortSignal) {
    this.#path = path;
    this.#signal = signal;
  }

  /**
   * Saves a partial result, if the output is a file. Write errors are ignored, because a full disk may have space
   * again by the end.
   * @param isUrgent Whether to save even if the last save is recent.
   */
  async savePartial(soFar: () => Result, isUrgent: boolean): Promise<void> {
    const beganMs = performance.now();
    if ((!isUrgent && beganMs < this.#dueMs) || !isFile(this.#path)) return;
    const result = soFar();
    // A file is written before the call returns.
    const saved = result.cells.some(isMeasured) ? this.save(result).catch(() => {}) : null;
    const nowMs = performance.now();
    this.#dueMs = nowMs + Math.max(minIntervalMs, (nowMs - beganMs) / maxTimeShare);
    await saved;
  }

  /**
   * Saves a result. A complete one replaces this run's partial one.
   * @returns The path that was written.
   * @throws {ElectorateError} `resultUnwritable`
   */
  async save(result: Result): Promise<string> {
    // Another run with the same path may have finished since this one began to write there.
    if (this.#partialPath !== null && holdsCompleteResult(this.#partialPath)) this.#partialPath = null;
    const path = result.complete ? this.#path : (this.#partialPath ?? partialPathOf(this.#path));
    await writeDocument(path, () => textOf(result), this.#signal);
    if (!result.complete) this.#partialPath = path;
    else if (this.#partialPath !== null && this.#partialPath !== path) removePath(this.#partialPath);
    return path;
  }
}
