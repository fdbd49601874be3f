/** Reads the files of pauses that the loads of an experiment name. Each is a table or the log of a JVM. */
import { statSync } from 'node:fs';
import { homedir } from 'node:os';
import { messageOf } from '../../../base/errors.js';
import { refuseOption } from '../../../base/options/option-table.js';
import { briefText } from '../../../base/text/plain-text.js';
import type { Contention } from '../contentions.js';
import { linesOf, textOf, type SizedFile } from './file-text.js';
import { scanGcLog } from './gc-log.js';
import type { ReadPauseFile } from './pause-file.js';
import type { ListedPauses } from './listed-pauses.js';
import { lineAt, parseRows, type Rows } from './rows.js';
import { summarize } from './summary.js';
import { UnreadablePauses } from './unreadable.js';

const maxTableMegabytes = 64;
const maxLogBytes = 2 ** 30;
const maxColumnLength = 80;

/** Reads each file once, so that all cases of an experiment get the same pauses even if a recorder is still writing. */
export class PauseFileReader {
  readonly #files = new Map<string, ReadPauseFile>();

  /**
   * Returns the files that the loads of a contention name.
   * @throws {ElectorateError} `invalidOption`
   */
  filesOf({ generators }: Contention): ReadPauseFile[] {
    const files = new Set<ReadPauseFile>();
    for (const load of generators) {
      if (!('fileName' in load)) continue;
      const file = this.#files.get(load.fileName) ?? readPauseFile(load.fileName, load.text);
      this.#files.set(load.fileName, file);
      files.add(file);
    }
    return [...files];
  }
}

/** @param load The load that names the file, for error messages. */
function readPauseFile(name: string, load: string): ReadPauseFile {
  try {
    const file = findFile(name, load);
    const listed = readListed(file);
    return summarize(name, listed, load);
  } catch (error) {
    if (!(error instanceof UnreadablePauses)) throw error;
    return refuseOption('contention', load, `to name a file of pauses (${error.message})`);
  }
}

function findFile(name: string, load: string): SizedFile {
  // No shell expands a tilde that follows `hog:`.
  const path = name.replace(/^~(?=[/\\])/u, () => homedir());
  try {
    const stats = statSync(path);
    // A pipe or a device might never end.
    if (!stats.isFile()) throw new Error('it is not a regular file');
    if (stats.size > maxLogBytes) throw new Error('the file is larger than 1 GB; keep only a part of it');
    return { path, size: stats.size };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw new UnreadablePauses(messageOf(error));
    return refuseOption(
      'contention',
      load,
      `to name a file of pauses (there is no file ${name}), or a duration and a longer period, like 100/500`,
    );
  }
}

/**
 * A table may quote a log in a title or a column, and a log may end with figures that the application printed. A file
 * that can be read as both is therefore a table, unless the log has more lines than the table has rows.
 */
function readListed(file: SizedFile): ListedPauses {
  const log = scanGcLog(linesOf(file));
  if (log === null) return readTable(file);
  try {
    const table = readTable(file);
    if (table.startsMs.length >= log.lineCount) return table;
  } catch (error) {
    if (!(error instanceof UnreadablePauses)) throw error;
  }
  if (log.stops instanceof UnreadablePauses) throw log.stops;
  return log.stops;
}

function readTable(file: SizedFile): ListedPauses {
  if (file.size > maxTableMegabytes * 2 ** 20)
    throw new UnreadablePauses(
      `the file is larger than ${maxTableMegabytes} MB, and is not the log of a JVM`,
    );
  const text = textOf(file);
  try {
    return listedOf(parseRows(text));
  } catch (error) {
    if (!(error instanceof UnreadablePauses) || error.offset === null) throw error;
    throw new UnreadablePauses(`line ${lineAt(text, error.offset)}: ${error.message}`);
  }
}

function listedOf({ startsMs, lengthsMs, lengthColumn, lengthUnit, clock }: Rows): ListedPauses {
  const column = lengthColumn === null ? null : briefText(lengthColumn, maxColumnLength);
  return {
    startsMs,
    lengthsMs,
    source: { format: 'table', lengthColumn: column, lengthUnit },
    fileTimeOf: (ms) => ({ ms, clock }),
  };
}
