/** Saves the JSON result of an experiment, and its partial results meanwhile, in case the process is killed. */
import { removePath } from '../../base/files/files.js';
import { textOf } from '../../lab/result/files/long-result.js';
import type { Result } from '../../lab/result/format/result.js';
import { isMeasured } from '../setup/conditions.js';
import { isFile } from './destination.js';
import { holdsCompleteResult, partialPathOf } from './earlier-output.js';
import { writeDocument, type WriteOptions } from './files.js';

const minIntervalMs = 1000;
/** Saving pauses the experiment, so it may take at most this share of the time. */
const maxTimeShare = 0.05;

export class ResultFile {
  readonly #path: string;
  readonly #options: WriteOptions;
  /** Where the partial result is saved, or null if none has been. */
  #partialPath: string | null = null;
  readonly #startedMs: number = performance.now();
  #dueMs: number = this.#startedMs + minIntervalMs;
  /** How long the experiment must run to make up for the last save. */
  #amortizedAfterMs = 0;

  constructor(path: string, options: WriteOptions) {
    this.#path = path;
    this.#options = options;
  }

  /**
   * Saves a partial result, unless the last save is recent, or the experiment will end before it has made up for
   * another.
   * @param share The completed fraction of the experiment.
   */
  async savePartialIfDue(soFar: () => Result, share: number): Promise<void> {
    const nowMs = performance.now();
    const leftMs = ((nowMs - this.#startedMs) * (1 - share)) / share;
    if (nowMs >= this.#dueMs && leftMs >= this.#amortizedAfterMs) await this.savePartial(soFar);
  }

  /**
   * Saves a partial result, if the output is a file. Write errors are ignored, because a full disk may have space
   * again by the end.
   */
  async savePartial(soFar: () => Result): Promise<void> {
    const beganMs = performance.now();
    if (!isFile(this.#path)) return;
    const result = soFar();
    // A file is written before the call returns.
    const saved = result.cells.some(isMeasured) ? this.save(result).catch(() => {}) : null;
    const nowMs = performance.now();
    this.#amortizedAfterMs = (nowMs - beganMs) / maxTimeShare;
    this.#dueMs = nowMs + Math.max(minIntervalMs, this.#amortizedAfterMs);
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
    await writeDocument(path, () => textOf(result), this.#options);
    if (!result.complete) this.#partialPath = path;
    else if (this.#partialPath !== null && this.#partialPath !== path) removePath(this.#partialPath);
    return path;
  }
}
