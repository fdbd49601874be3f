/** Writes the files of one result, for the commands and for `writeReport`. */
import { join } from 'node:path';
import { ElectorateError } from '../../base/errors.js';
import type { Result } from '../../lab/result/format/result.js';
import type { Block, Report } from '../blocks.js';
import { csvOf } from '../render/csv.js';
import { hasPictures, renderPictures, renderSheet } from '../render/pictures.js';
import { besideEarlierOutput, checkReplaceable } from './earlier-output.js';
import {
  checkOutput,
  isPictureFile,
  writeDocument,
  writePage,
  writePictures,
  type Paths,
  type WriteOptions,
} from './files.js';
import { reportFormatOf, writeReportFile } from './report-file.js';

type Format = 'csv' | 'svg' | 'html';

/** An output that cannot be written does not stop the others, so call {@link throwIfFailed} last. */
export class ResultOutputs {
  readonly #result: Result;
  readonly #paths: Record<Format, string | null>;
  readonly #force: boolean;
  readonly #options: WriteOptions;
  readonly #written: string[] = [];
  readonly #failures: ElectorateError[] = [];

  /** @param options `isPrivate` applies to the HTML page, because the user has named every other output. */
  constructor(result: Result, paths: Paths<Format>, force: boolean, options: WriteOptions) {
    this.#result = result;
    this.#paths = { ...paths };
    this.#force = force;
    this.#options = options;
  }

  /** One line for each output so far, such as `CSV: /tmp/a.csv`. Stdout has none. */
  get written(): readonly string[] {
    return this.#written;
  }

  /** Skips each output whose path is unusable. A command need not call this, because it checks before it measures. */
  dropRefused(): void {
    for (const format of ['html', 'svg', 'csv'] as const) {
      const path = this.#paths[format];
      try {
        if (path !== null) checkOutput(format, path, this.#force);
      } catch (error) {
        if (!(error instanceof ElectorateError)) throw error;
        this.#failures.push(error);
        this.#paths[format] = null;
      }
    }
  }

  /**
   * Writes the JSON and the CSV. Call this first, so that a failure to render the report does not lose the measurement.
   * @param saveJson Saves the result itself, and returns its path.
   */
  async writeData(saveJson: (() => Promise<string>) | null): Promise<void> {
    if (saveJson !== null) await this.#attempt('JSON result', saveJson);
    await this.#write('CSV', 'csv', (path) =>
      writeDocument(path, () => csvOf(this.#result), { signal: this.#options.signal }),
    );
  }

  /**
   * Writes the charts, and the report as HTML or Markdown.
   * @param verdict The sentences about limits, with which the page begins.
   */
  async writePages(report: Report, verdict: readonly Block[] = []): Promise<void> {
    const { svg, html } = this.#paths;
    if (svg !== null) await this.#attempt('SVG charts', () => this.#writeCharts(svg, report));
    if (html === null) return;
    await this.#write(`${reportFormatOf(html)} report`, 'html', (path) =>
      writeReportFile(path, { ...report, blocks: [...verdict, ...report.blocks] }, this.#options),
    );
  }

  /** @throws {ElectorateError} `invalidOption` or `resultUnwritable`, with the reason for each missing output. */
  throwIfFailed(): void {
    if (this.#failures.length === 0) return;
    const refusal = this.#failures.find(({ code }) => code === 'invalidOption');
    const reasons = this.#failures.map(({ message }) => message).join('. ');
    throw new ElectorateError(
      refusal?.code ?? 'resultUnwritable',
      reasons,
      refusal && { details: refusal.details },
    );
  }

  async #writeCharts(given: string, report: Report): Promise<string> {
    const pictures = isPictureFile(given) ? null : await renderPictures(report);
    const names = [...(pictures?.keys() ?? [])];
    const path = this.#targetOf(given, names);
    if (!this.#force) for (const name of names) checkReplaceable('svg', join(path, `${name}.svg`));
    if (pictures === null) await writePage(path, await renderSheet(report), { signal: this.#options.signal });
    else await writePictures(path, pictures);
    return hasPictures(report) ? path : 'none, because the report has no chart';
  }

  async #write(what: string, format: Format, write: (path: string) => Promise<void>): Promise<void> {
    const given = this.#paths[format];
    if (given === null) return;
    await this.#attempt(what, async () => {
      const path = this.#targetOf(given);
      await write(path);
      return path;
    });
  }

  #targetOf(given: string, charts?: readonly string[]): string {
    return this.#result.complete ? given : besideEarlierOutput(given, charts);
  }

  async #attempt(what: string, write: () => Promise<string>): Promise<void> {
    try {
      const path = await write();
      if (path !== '-') this.#written.push(`${what}: ${path}`);
    } catch (error) {
      if (!(error instanceof ElectorateError)) throw error;
      this.#failures.push(error);
    }
  }
}
