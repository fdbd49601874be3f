/** Charts each file of pauses over time, so that a wrong unit or a slow start stands out. */
import type { PauseFile } from '../../lab/model/cell.js';
import type { CellResult } from '../../lab/result/result.js';
import { aboutCases, onPage, type Block, type Chart } from '../blocks.js';
import { durationUnitOf } from '../../lab/contention/pause-file/pause-file.js';
import { inMs } from '../../base/text/format.js';

/** Returns a chart for each file, which only the page shows. A stored result may have no data for it. */
export function pauseCharts(cells: readonly CellResult[]): Block[] {
  const files = new Map<string, PauseFile>();
  for (const file of cells.flatMap(({ cell }) => cell.pauseFiles ?? []))
    if (file.maximaMs?.some((ms) => ms > 0)) files.set(file.digest, file);
  return [...files.values()].flatMap((file, at) => {
    const replaying = cells.filter(({ cell }) =>
      cell.pauseFiles?.some(({ digest }) => digest === file.digest),
    );
    const title = files.size === 1 ? 'Recorded pauses' : `Recorded pauses, file ${at + 1}`;
    return onPage(...aboutCases(replaying, [chartOf(title, file, fixedTimeoutsOf(replaying))]));
  });
}

function chartOf(title: string, file: PauseFile, timeoutsMs: readonly number[]): Chart {
  const { name, durationMs, maximaMs = [] } = file;
  const { unit, unitMs } = durationUnitOf(durationMs);
  const duration = durationMs / unitMs;
  const pauses = maximaMs.flatMap((lengthMs, slice) => {
    if (lengthMs <= 0) return [];
    const x = (duration * slice) / maximaMs.length;
    return { x, y: lengthMs, text: `${inMs(lengthMs)} after ${Number(x.toPrecision(3))} ${unit}` };
  });
  const sentences = [`The longest pause in each of ${maximaMs.length} equal intervals of ${name}.`];
  if (timeoutsMs.length > 0) sentences.push('Each dashed line is a tested election timeout.');
  return {
    type: 'pauses',
    title,
    note: sentences.join(' '),
    x: `time since the first pause, ${unit}`,
    duration,
    pauses,
    timeoutsMs,
  };
}

function fixedTimeoutsOf(cells: readonly CellResult[]): number[] {
  const fixed = cells.filter(({ cell }) => !cell.cluster.adaptiveTimeout);
  const timeoutsMs = new Set(fixed.map(({ cell }) => cell.cluster.electionTimeoutMs));
  return [...timeoutsMs].toSorted((a, b) => a - b);
}
