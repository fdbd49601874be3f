/** Says where the logs of a measurement were stored, and warns if that makes its write times misleading. */
import type { FileSystem } from '../../base/files/file-system.js';
import { writesLocalLogs } from '../../lab/result/format/machine.js';
import type { Cell } from '../../lab/model/cell.js';
import type { Result } from '../../lab/result/format/result.js';
import { resultAlerts } from '../findings/alerts.js';
import { say, type Block } from '../blocks.js';

/** Describes where the nodes of a case kept their logs, such as `logs on disk (ext4)`. */
export function describeLogs(cell: Cell, fileSystem: FileSystem | undefined): string {
  if (cell.cluster.store === 'memory') return 'logs in memory';
  if (!writesLocalLogs(cell)) return "logs in the hosts' temporary folders";
  // An external system may store nothing in the folder that it gets.
  const subject = cell.system === undefined ? 'logs' : 'temporary folder';
  if (fileSystem === undefined) return `${subject} on disk (file system unknown)`;
  return `${subject} ${fileSystem.inMemory ? 'in memory' : 'on disk'} (${fileSystem.type})`;
}

/** Says which cases started from prepared data, because a long log or a large snapshot changes the figures. */
export function preparedDataNotes(...results: readonly Result[]): Block[] {
  const cells = results.flatMap((result) => result.cells);
  const prepared = cells.filter(({ hasPreparedData }) => hasPreparedData === true).length;
  if (prepared === 0) return [];
  const which =
    prepared === cells.length ? 'Each cluster' : `In ${prepared} of ${cells.length} cases, each cluster`;
  return [say(`${which} started from a copy of the data in \`--data-dir\`.`)];
}

/** Returns the warnings about flushes that apply to any of these results, each once. */
export function flushWarnings(...results: readonly Result[]): Block[] {
  const alerts = results.flatMap((result) => resultAlerts(result, ['logsInMemory', 'unequalFlushes']));
  return [...new Map(alerts.map((alert) => [alert.text, alert])).values()];
}
