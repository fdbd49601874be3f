/**
 * Describes how `--system` measured external systems: the method, its precision and each system's
 * configuration.
 */
import type { CellResult } from '../../lab/result/format/result.js';
import { summarize } from '../../lab/result/statistics/statistics.js';
import { inMs, listed } from '../../base/text/format.js';
import { say, type Block } from '../blocks.js';

const writeNotes = {
  leader: ' Writes go only to the member that says it leads.',
  none: ' Nothing is written.',
};

/** Whether these cases come from `--system`. An experiment never mixes external and internal cases. */
export function areExternal(cells: readonly CellResult[]): boolean {
  return cells.some(({ cell }) => cell.system !== undefined);
}

/** Describes the polling method and its error. Returns nothing if no external system was measured. */
export function describeExternalMethod(cells: readonly CellResult[]): Block[] {
  const systems = cells.flatMap(({ cell }) => cell.system ?? []);
  if (systems[0] === undefined) return [];
  const isStress = cells.some(({ cell }) => cell.runs !== null);
  const method = [
    isStress
      ? `Measured externally: the members are polled for leadership every ${systems[0].askEveryMs} ms${cells.some(({ cell }) => cell.fault !== null) ? ' and more often after a fault' : ''}, which counts in their CPU use.`
      : `Measured externally: every ${systems[0].askEveryMs} ms, ${systems.every(({ writes }) => writes !== undefined) ? 'the surviving members are polled for leadership' : 'a surviving member is polled for leadership and a new write is sent'}.`,
  ];
  if (!isStress && cells.some(({ cell }) => cell.fault === 'transfer'))
    method.push('After a transfer, writes start once the new leader is observed.');
  const descriptions = new Set(
    systems.map(
      ({ name, about, writes }) => `${name}: ${about}.${writes === undefined ? '' : writeNotes[writes]}`,
    ),
  );
  const resolutions = mediansOf(cells, 'resolutionMs');
  if (resolutions.length > 0) method.push(`The median polling error is at most ${listed(resolutions)}.`);
  if (cells.some(({ cell }) => cell.fault !== null && (cell.contention ?? 'none') !== 'none'))
    method.push(
      'Under a load, the election latency is an upper bound: it includes what the polls and writes cost a starved member, which the polling error does not cover.',
    );
  const costs = mediansOf(cells, 'observerCpuMs');
  if (costs.length > 0) method.push(`The observer's median CPU time per election is ${listed(costs)}.`);
  return [...descriptions, `${method.join(' ')} Phases and votes are not observable.`].map((text) =>
    say(text),
  );
}

/** Returns the median and maximum of a figure for each system that has it. */
function mediansOf(cells: readonly CellResult[], figure: 'resolutionMs' | 'observerCpuMs'): string[] {
  return [...new Set(cells.flatMap(({ cell }) => cell.system?.name ?? []))].flatMap((name) => {
    const elections = cells.flatMap((each) => (each.cell.system?.name === name ? each.elections : []));
    const values = elections.flatMap((election) => election[figure] ?? []);
    if (values.length === 0) return [];
    const { p50, max } = summarize(values);
    return [`${inMs(p50)} for ${name} (max ${inMs(max)})`];
  });
}
