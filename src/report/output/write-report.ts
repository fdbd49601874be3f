/** `writeReport` of `electorate/lab`. It loads the renderers on its first call, because most scripts need none. */
import { absolutePath } from '../../base/options/paths.js';
import type { Result } from '../../lab/result/format/result.js';
import type { ReportOptions } from './report-options.js';

/**
 * Writes the files that the commands write for a result, and resolves with its text report. It prints only an
 * output that you send to stdout or stderr, as with `csv: '-'`.
 *
 * A result with `complete: false` replaces no earlier output. If a path is taken, the output goes to
 * `NAME.unfinished.EXTENSION` instead.
 *
 * @param result The result of an experiment or of `readResult`.
 * @param options The files to write. Without any, the call only returns the text.
 * @returns The report that the commands print, in 80 columns and without color.
 * @throws {ElectorateError} `invalidOption` if an argument is wrong, or a path is given twice;
 * `resultUnreadable` if the result lacks data that the report needs. Nothing has been written then.
 * @throws {ElectorateError} `invalidOption` if a path is unwritable or holds another kind of file;
 * `resultUnwritable` if a write fails. The other files have been written then.
 * @example
 * ```js
 * import { runExperiment, writeReport } from 'electorate/lab';
 *
 * const result = await runExperiment('bench', [{ engine: 'simulation', elections: 100 }]);
 * console.log(await writeReport(result, { html: 'failover.html', svg: 'charts' }));
 * ```
 */
export async function writeReport(result: Result, options: ReportOptions = {}): Promise<string> {
  const [json, html, svg, csv] = [options.json, options.html, options.svg, options.csv].map((path) =>
    typeof path === 'string' && path !== '-' && !path.startsWith('file://') ? absolutePath(path) : path,
  );
  const { writeScriptReport } = await import('./script-report.js');
  return await writeScriptReport(result, { json, html, svg, csv, force: options.force });
}
