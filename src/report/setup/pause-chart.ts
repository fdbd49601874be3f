/** Charts each file of pauses over time, so that a wrong unit or a slow start stands out. */
import type { PauseFile } from '../../lab/model/cell.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { aboutCases, onPage, type Block, type Chart } from '../blocks.js';
import { durationUnitOf, longestStartOf } from '../../lab/load/pause-file.js';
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
  const start = longestStartOf(file);
  const { label, unit, unitMs, longestX } = axisOf(file);
  const duration = durationMs / unitMs;
  const step = duration / maximaMs.length;
  const longestSlice = maximaMs.indexOf(Math.max(...maximaMs));
  // A result keeps the exact time of the longest pause only, so the others are placed relative to it.
  const from = longestX === null ? 0 : longestX - step * longestSlice;
  const decimals = Math.min(6, Math.max(0, -Math.floor(Math.log10(step))));
  const pauses = maximaMs.flatMap((lengthMs, slice) => {
    if (lengthMs <= 0) return [];
    const x = from + step * slice;
    const time =
      slice === longestSlice && start !== null ? start.text : `about ${x.toFixed(decimals)} ${unit}`;
    return { x, y: lengthMs, text: `${inMs(lengthMs)} at ${time}` };
  });
  const sentences = [`The longest pause in each of ${maximaMs.length} equal intervals of ${name}.`];
  if (timeoutsMs.length > 0) sentences.push('Each dashed line is a tested election timeout.');
  return {
    type: 'pauses',
    title,
    note: sentences.join(' '),
    x: `${label}, ${unit}`,
    from,
    duration,
    pauses,
    timeoutsMs,
  };
}

/** Returns a time axis on which the longest pause has the time that the report's text gives it. */
function axisOf(file: PauseFile): { label: string; unit: string; unitMs: number; longestX: number | null } {
  const start = longestStartOf(file);
  const units = durationUnitOf(file.durationMs);
  if (start === null) return { label: 'time since the first pause', ...units, longestX: null };
  if (start.seconds === null) return { label: `time since ${start.text}`, ...units, longestX: 0 };
  return { label: 'time in the file', unit: 's', unitMs: 1000, longestX: start.seconds };
}

function fixedTimeoutsOf(cells: readonly CellResult[]): number[] {
  const fixed = cells.filter(({ cell }) => !cell.cluster.adaptiveTimeout);
  const timeoutsMs = new Set(fixed.map(({ cell }) => cell.cluster.electionTimeoutMs));
  return [...timeoutsMs].toSorted((a, b) => a - b);
}
