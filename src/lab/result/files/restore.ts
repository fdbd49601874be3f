/** Prepares a result that may have been saved and read again for its report or its verdict. */
import { messageOf } from '../../../base/errors.js';
import { refuseOption } from '../../../base/options/option-table.js';
import { defaultContentions } from '../../load/default-loads.js';
import type { Cell } from '../../model/cell.js';
import type { Result } from '../format/result.js';
import { unreadable } from './shape.js';
import { summarizeCell } from '../figures/summary.js';

/**
 * Computes the summaries of a result again, because JSON cannot hold their unknown and infinite values.
 * @param file The name of the result in an error, or `-` for stdin.
 * @param tryOut Uses the result as the caller will, and throws if data is missing.
 * @throws {ElectorateError} `resultUnreadable` if the result lacks data that the caller needs.
 */
export function restoreResult(read: Result, file: string, tryOut: (result: Result) => unknown): Result {
  const name = file === '-' ? 'stdin' : file;
  try {
    const cells = read.cells.map((each) => ({
      ...each,
      cell: withInferredOrigin(each.cell, read),
      summary: { ...summarizeCell(each), situations: each.summary.situations },
    }));
    const result = { ...read, cells };
    // The reader validates what `compare` and `explain` use. Only a trial shows whether the rest is there.
    tryOut(result);
    return result;
  } catch (error) {
    throw unreadable(
      file,
      `${name} is not a whole result as electorate writes it: ${messageOf(error)}`,
      error,
    );
  }
}

/** A result from before 2.0.0 does not say whether its loads were named. They were not if it has all default ones. */
function withInferredOrigin(cell: Cell, { cells }: Result): Cell {
  if (cell.isDefaultLoad !== undefined || !defaultContentions.includes(cell.contention ?? 'none'))
    return cell;
  const hasAll = defaultContentions.every((text) => cells.some((each) => each.cell.contention === text));
  return hasAll ? { ...cell, isDefaultLoad: true } : cell;
}

/**
 * Refuses an argument of a script that is not a result, such as a promise of one.
 * @throws {ElectorateError} `invalidOption`
 */
export function expectResult(given: Result): void {
  if (given?.schema !== 'electorate/1' || !Array.isArray(given.cells))
    refuseOption('result', given, 'to be the awaited result of an experiment or of `readResult`');
}
