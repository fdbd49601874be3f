/** Says where the logs of a measurement were stored, and warns if that makes its write times misleading. */
import type { FileSystem } from '../../lab/result/file-system.js';
import { writesLocalLogs } from '../../lab/result/machine.js';
import type { Cell } from '../../lab/result/cell.js';
import type { Result } from '../../lab/result/result.js';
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
  const texts = [...results.flatMap(flushesToMemory), ...unequalFlushes(results)];
  return [...new Set(texts)].map((text) => say(text, 'warning'));
}

function flushesToMemory({ machine: { fileSystem }, cells }: Result): string[] {
  const cell = cells.map((each) => each.cell).find(writesLocalLogs);
  if (fileSystem?.inMemory !== true || cell === undefined) return [];
  const remedy = typeof cell.cluster.dataDir === 'string' ? '`--data-dir`' : 'TMPDIR';
  return [
    `The ${cell.system === undefined ? 'logs were' : 'temporary folder was'} in memory (${fileSystem.type}), so no flush reached a disk and writes look faster than they are. ` +
      `Set ${remedy} to a folder on a disk, and measure again.`,
  ];
}

/** Version 0.1.0 wrote through LevelDB. Later versions flush through libuv, which uses F_FULLFSYNC as etcd does. */
function unequalFlushes(results: readonly Result[]): string[] {
  const onMacOs = results.filter(
    ({ machine, version }) => version === '0.1.0' && String(machine.platform).startsWith('darwin'),
  );
  if (!onMacOs.some(({ cells }) => cells.some(({ cell }) => cell.system?.name === 'etcd'))) return [];
  return [
    "On macOS, a comparison with etcd favors electorate: etcd flushes with F_FULLFSYNC, which waits for the drive's " +
      'cache, and the store of electorate 0.1.0 does not.',
  ];
}
