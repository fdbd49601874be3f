/** `electorate downgrade`: converts stopped data folders to the store format of version 0.1.0. */
import type { CommandSpec } from './command.js';
import { dataFoldersAmong } from './folders.js';

export const downgrade: CommandSpec = {
  usage: 'downgrade <folder...>',
  description:
    'Stop the cluster or replica, then pass its dataDir. Every store in it is converted to format 1, ' +
    'which version 0.1.0 reads. No vote, entry or snapshot is lost. If the command is interrupted, ' +
    'run it again. The next start of this version converts the stores to format 2 again. Takes a few ' +
    'seconds.',
  examples: ['downgrade ./data'],
  options: {},
  run: async (_, named) => {
    const folders = dataFoldersAmong(named);
    // Imported lazily, because the module loads LevelDB.
    const { downgradeKeepingOwner, findStoppedStores } = await import('../runtime/data-dir/downgrade.js');
    // Check all folders before the first one changes.
    const stores = new Map<string, readonly string[]>();
    for (const folder of folders) stores.set(folder, await findStoppedStores(folder));
    for (const [folder, paths] of stores) {
      if (paths.length === 0) printLine(`${folder}: has no store`);
      for (const path of paths) {
        const isConverted = await downgradeKeepingOwner(path);
        printLine(`${path}: ${isConverted ? 'converted to' : 'already in'} store format 1`);
      }
    }
    printLine(
      'Start version 0.1.0 next. A start of this version would convert the stores to format 2 again.',
    );
  },
};

function printLine(line: string): void {
  process.stdout.write(`${line}\n`);
}
