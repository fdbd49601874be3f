/** Tells a script what its experiment could not measure. The command line says that in its report instead. */
import { realImmediate } from '../../base/time/real-timers.js';
import { warn } from '../../base/warn.js';
import type { CellResult, Result } from '../result/result.js';

/** Makes an experiment emit a process warning for each case that failed, and for its failed or skipped runs. */
export function warningOfFailures<Arguments extends unknown[]>(
  experiment: (...args: Arguments) => Promise<Result>,
): (...args: Arguments) => Promise<Result> {
  return async (...args) => {
    const result = await experiment(...args);
    for (const text of result.cells.flatMap(failuresOf)) warn(text);
    // Node.js prints a warning in the next tick, which a script that exits at once would never reach.
    await realImmediate();
    return result;
  };
}

function failuresOf({ cell, failure, runs }: CellResult, at: number): string[] {
  const name = cell.name === '' ? `case ${at + 1}` : `case "${cell.name}"`;
  const outcomes = runs.flatMap(({ missing }) =>
    missing === null ? [] : [`${missing.type === 'failed' ? 'failed' : 'was skipped'}: ${missing.reason}`],
  );
  return [
    ...(failure === undefined ? [] : [`Benchmark ${name} failed (${failure.code}): ${failure.message}`]),
    ...[...new Set(outcomes)].map((outcome) => `A run of benchmark ${name} ${outcome}`),
  ];
}
