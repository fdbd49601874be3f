/** Writes the files of one result, for the commands and for `writeReport`. */
import { ElectorateError } from '../../base/errors.js';
import type { Result } from '../../lab/result/result.js';
import type { Block, Report } from '../blocks.js';
import { csvOf } from '../render/csv.js';
import { renderPage } from '../render/page.js';
import { hasPictures, renderPictures, renderSheet } from '../render/pictures.js';
import {
  besideEarlierOutput,
  isPictureFile,
  writeDocument,
  writePage,
  writePictures,
  type Paths,
} from './files.js';

type Format = 'csv' | 'svg' | 'html';

/** An output that cannot be written does not stop the others, so call {@link throwIfFailed} last. */
export class ResultOutputs {
  readonly #result: Result;
  readonly #paths: Paths<Format>;
  readonly #signal: AbortSignal | undefined;
  readonly #written: string[] = [];
  readonly #failures: string[] = [];

  /** @param signal Ends the wait for the reader of a named pipe. */
  constructor(result: Result, paths: Paths<Format>, signal: AbortSignal | undefined) {
    this.#result = result;
    this.#paths = paths;
    this.#signal = signal;
  }

  /** One line for each output so far, such as `CSV: /tmp/a.csv`. Stdout has none. */
  get written(): readonly string[] {
    return this.#written;
  }

  /**
   * Writes the JSON and the CSV. Call this first, so that a failure to render the report does not lose the measurement.
   * @param saveJson Saves the result itself, and returns its path.
   */
  async writeData(saveJson: (() => Promise<string>) | null): Promise<void> {
    if (saveJson !== null) await this.#attempt('JSON result', saveJson);
    await this.#write('CSV', 'csv', (path) => writeDocument(path, () => csvOf(this.#result), this.#signal));
  }

  /**
   * Writes the charts and the HTML page.
   * @param verdict The sentences about limits, with which the page begins.
   */
  async writePages(report: Report, verdict: readonly Block[] = []): Promise<void> {
    await this.#write(
      'SVG charts',
      'svg',
      async (path) =>
        isPictureFile(path)
          ? writePage(path, await renderSheet(report), this.#signal)
          : writePictures(path, await renderPictures(report)),
      hasPictures(report) ? undefined : 'none, because the report has no chart',
    );
    await this.#write('HTML report', 'html', async (path) =>
      writePage(path, await renderPage({ ...report, blocks: [...verdict, ...report.blocks] }), this.#signal),
    );
  }

  /** @throws {ElectorateError} `resultUnwritable`, with the reason for each output that was not written. */
  throwIfFailed(): void {
    if (this.#failures.length > 0) throw new ElectorateError('resultUnwritable', this.#failures.join('. '));
  }

  /** @param note Replaces the path in the line about this output. */
  async #write(
    what: string,
    format: Format,
    write: (path: string) => Promise<void>,
    note?: string,
  ): Promise<void> {
    const given = this.#paths[format];
    if (given === null) return;
    const path = this.#result.complete ? given : besideEarlierOutput(given);
    await this.#attempt(what, () => write(path).then(() => note ?? path));
  }

  async #attempt(what: string, write: () => Promise<string>): Promise<void> {
    try {
      const path = await write();
      if (path !== '-') this.#written.push(`${what}: ${path}`);
    } catch (error) {
      if (!(error instanceof ElectorateError)) throw error;
      this.#failures.push(error.message);
    }
  }
}
