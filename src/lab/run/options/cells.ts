/** Resolves the cases of one experiment together. */
import { randomInt } from 'node:crypto';
import { refuseOption } from '../../../base/options/option-table.js';
import { maxCells } from '../../../base/limits.js';
import { checkInstallation } from '../../../base/installation.js';
import { resolveCell } from './cell.js';
import type { CellOptions } from './cell-options.js';
import { refuseIneffectiveOptions } from './ineffective-options.js';
import type { Cell } from '../../model/cell.js';
import { variedOptions } from '../../result/cases/varied.js';
import { PauseFileReader } from '../../pause-file/read.js';

/**
 * Validates the cases and fills in defaults. Cases without a seed share one random seed, so that they get the
 * same fault timings.
 */
export function resolveCells(
  options: readonly CellOptions[],
  kind?: 'stress',
  reader: PauseFileReader = new PauseFileReader(),
): Cell[] {
  checkInstallation();
  if (!Array.isArray(options)) refuseOption('cells', options, 'to be an array');
  if (options.length === 0 || options.length > maxCells) {
    refuseOption(
      'cells',
      options.length,
      `to have 1 to ${maxCells} entries, one per benchmark case (split a larger sweep)`,
    );
  }
  const drawn = randomInt(2 ** 32);
  const cells = options.map((given) =>
    resolveCell(
      { ...given, cluster: { ...given.cluster, seed: given.cluster?.seed ?? drawn } },
      kind,
      reader,
    ),
  );
  const writing = cells.filter(({ writes }) => writes !== null).length;
  // A report shows either throughput or elections, never both.
  if (writing > 0 && writing < cells.length)
    refuseOption('writes', true, 'to be the same in all cases of an experiment');
  refuseIneffectiveOptions(cells);
  const varied = variedOptions(options, cells);
  return cells.map((cell, at) => ({ ...cell, varied: varied[at] }));
}
