/** The body of `writeReport`, which imports the renderers. */
import { fileURLToPath } from 'node:url';
import type { Cell } from '../../lab/model/cell.js';
import { expectResult, restoreResult } from '../../lab/result/files/restore.js';
import type { Result } from '../../lab/result/format/result.js';
import { checkValue, refuseOption } from '../../base/options/option-table.js';
import { partly } from '../../lab/result/files/shape.js';
import { renderText } from '../render/text.js';
import { reportOf } from '../report.js';
import { attempt } from './destination.js';
import { checkOutput, resolvePaths } from './files.js';
import type { ReportOptions } from './report-options.js';
import { ResultFile } from './result-file.js';
import { ResultOutputs } from './result-outputs.js';

/** A command waits for the reader of a named pipe until Ctrl-C. A script needs a time limit instead. */
const maxPipeWaitMs = 10_000;

/** See `writeReport`. */
export async function writeScriptReport(
  given: Result,
  { json, html, svg, csv, force = false }: ReportOptions,
): Promise<string> {
  expectResult(given);
  checkValue('force', { type: 'switch' }, force);
  const paths = resolvePaths({
    json: pathOf('json', json),
    html: pathOf('html', html),
    svg: pathOf('svg', svg),
    csv: pathOf('csv', csv),
  });
  const restored = restoreResult(given, 'The result', reportOf);
  const cells = restored.cells.map((each) => ({ ...each, cell: printableCell(each.cell) }));
  const result = { ...restored, cells };
  const signal = AbortSignal.timeout(maxPipeWaitMs);
  const saveJson = (path: string): Promise<string> => {
    checkOutput('json', path, force, `"experiment":${JSON.stringify(given.experiment)}`);
    return new ResultFile(path, { signal }).save(inFileOrder(given));
  };
  const outputs = new ResultOutputs(result, paths, force, { signal });
  outputs.dropRefused();
  await outputs.writeData(paths.json === null ? null : saveJson.bind(null, paths.json));
  const report = reportOf(result);
  await outputs.writePages(report);
  outputs.throwIfFailed();
  return renderText(report);
}

/** Replaces the control codes in a case's texts, as `readResult` does. XML does not allow them. */
const printableCell = partly<Cell>({ clientCommands: (commands) => commands as Cell['clientCommands'] });

/** Converts a `file:` URL, which `import.meta.resolve` returns as a string. */
function pathOf(option: string, given: string | URL | undefined): string | undefined {
  if (given instanceof URL || (typeof given === 'string' && given.startsWith('file://')))
    return (
      attempt(() => fileURLToPath(given)) ??
      refuseOption(option, String(given), 'to be a path or a valid `file:` URL')
    );
  return given;
}

/** A result is recognized fastest by the start of its file, and `readResult` returns the fields in another order. */
function inFileOrder({ schema, version, experiment, machine, complete, cells, ...others }: Result): Result {
  return { schema, version, experiment, machine, complete, cells, ...others };
}
