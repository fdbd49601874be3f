/** Reads the files of pauses that the loads of an experiment name. Each is a table or the log of a JVM. */
import { statSync } from 'node:fs';
import { homedir } from 'node:os';
import { messageOf } from '../../base/errors.js';
import { linesOf, type SizedFile } from '../../base/files/text-lines.js';
import { refuseOption } from '../../base/options/option-table.js';
import { namesTwoTimes } from './column-name.js';
import { scanGcLog } from './gc-log.js';
import type { ReadPauseFile } from '../load/pause-file.js';
import type { Load } from '../load/load.js';
import { findLayout } from './layout.js';
import type { ListedPauses } from './listed-pauses.js';
import { summarize } from './summary.js';
import { readTable } from './table.js';
import { UnreadablePauses } from './unreadable.js';

const maxFileBytes = 2 ** 30;

/** Reads each file once, so that all cases of an experiment get the same pauses even if a recorder is still writing. */
export class PauseFileReader {
  readonly #files = new Map<string, ReadPauseFile>();

  /**
   * Returns the files that these loads name.
   * @throws {ElectorateError} `invalidOption`
   */
  filesOf(loads: readonly Load[]): ReadPauseFile[] {
    const files = new Set<ReadPauseFile>();
    for (const load of loads)
      if (load.fileName !== null)
        files.add(this.#files.getOrInsertComputed(load.fileName, (name) => readPauseFile(name, load)));
    return [...files];
  }
}

/** @param load The load that names the file, for error messages. */
function readPauseFile(name: string, load: Load): ReadPauseFile {
  try {
    return summarize(name, readListed(findFile(name, load.text)), load);
  } catch (error) {
    const isReadError = Error.isError(error) && 'syscall' in error;
    if (!(error instanceof UnreadablePauses) && !isReadError) throw error;
    return refuseOption('contention', load.text, `to name a file of pauses (${messageOf(error)})`);
  }
}

function findFile(name: string, load: string): SizedFile {
  // No shell expands a tilde that follows `hog:`.
  const path = name.replace(/^~(?=[/\\])/u, () => homedir());
  try {
    const stats = statSync(path);
    // A pipe or a device might never end.
    if (!stats.isFile()) throw new Error('it is not a regular file');
    if (stats.size > maxFileBytes) throw new Error('the file is larger than 1 GB; keep only a part of it');
    return { path, size: stats.size };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw new UnreadablePauses(messageOf(error));
    const rule = `to name a file of pauses (there is no file ${name}), or a duration and a longer period, like 100/500`;
    return refuseOption('contention', load, rule);
  }
}

/**
 * A table may quote a log in a title or a column, and a log may end with figures that the application printed. A file
 * that can be read as both is therefore a table, unless the log has more lines than the table has rows.
 */
function readListed(file: SizedFile): ListedPauses {
  const lines = { [Symbol.iterator]: () => linesOf(file) };
  const log = scanGcLog(lines);
  if (log === null) return readTable(findLayout(lines));
  let isTable = false;
  try {
    const layout = findLayout(lines);
    // The lines that a faulty table quotes may be only some of its pauses.
    isTable = layout.firstLine <= log.firstLine && namesTwoTimes(layout.names);
    const table = readTable(layout);
    if (table.pauses.count >= log.lineCount) return table;
  } catch (error) {
    if (isTable || !(error instanceof UnreadablePauses)) throw error;
  }
  if (log.stops instanceof UnreadablePauses) throw log.stops;
  return log.stops;
}
