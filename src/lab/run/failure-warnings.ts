/** Tells a script what its experiment could not measure. The command line says that in its report instead. */
import { realImmediate } from '../../base/time/real-timers.js';
import { warn } from '../../base/warn.js';
import type { CellResult, Result } from '../result/format/result.js';
import type { CaseFindingType } from '../verdict/finding-types.js';
import { warnedFindings } from '../verdict/findings.js';

/** Makes an experiment emit a process warning for each finding that the table marks with `warns`. */
export function warningOfFailures<Arguments extends unknown[]>(
  experiment: (...args: Arguments) => Promise<Result>,
): (...args: Arguments) => Promise<Result> {
  return async (...args) => {
    const result = await experiment(...args);
    for (const text of result.cells.flatMap(warningsOf)) warn(text);
    // Node.js prints a warning in the next tick, which a script that exits at once would never reach.
    await realImmediate();
    return result;
  };
}

function warningsOf(measured: CellResult, at: number): string[] {
  const { cell, failure } = measured;
  const name = cell.name === '' ? `case ${at + 1}` : `case "${cell.name}"`;
  const wordings: Partial<Record<CaseFindingType, string>> = {
    failed: `Benchmark ${name} failed (${failure?.code})`,
    skipped: `A run of benchmark ${name} was skipped`,
    runFailed: `A run of benchmark ${name} failed`,
  };
  return warnedFindings(measured).map(
    ({ type, what, reason }) =>
      `${wordings[type] ?? `Benchmark ${name} ${what}`}${reason === null ? '' : `: ${reason}`}`,
  );
}
