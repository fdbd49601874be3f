/** Says below a table or chart how many faults it leaves out, because they have no time to show. */
import { isFaultInduced } from '../../lab/result/format/election.js';
import { recoveryTest } from '../../lab/result/figures/false-elections.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { awaitsWrites } from '../../lab/verdict/unanswered.js';
import { counted } from '../../base/text/format.js';
import { isChart, type Block } from '../blocks.js';
import { hasKeptLeader } from '../../lab/result/figures/kept-leader.js';

/** A time from a fault, by its name in the summary of a case. */
type FaultTime = keyof typeof omissionWords;

const omissionWords = {
  electedMs: 'without a leader',
  outageMs: 'without a later write',
  recoveredMs: 'without a leader in the recovery',
} as const;

/** With more affected cases, a note gives only the total. */
const maxNamedCases = 3;

/** Adds to the note of each table and chart how many faults of these cases lack a time. Other blocks stay as they are. */
export function noteOmittedFaults(
  blocks: readonly Block[],
  cells: readonly CellResult[],
  time: FaultTime = 'electedMs',
): Block[] {
  const counts = cells.map((each) => ({ name: each.cell.name, ...countFaults(each, time) }));
  const affected = counts.filter(({ omitted }) => omitted > 0);
  if (affected.length === 0) return [...blocks];
  const total = (key: 'all' | 'omitted'): number => counts.reduce((sum, count) => sum + count[key], 0);
  const byCase =
    cells.length === 1 || affected.length > maxNamedCases
      ? ''
      : ` (${affected.map(({ name, omitted }) => `${name}: ${omitted}`).join('; ')})`;
  const lack =
    time === 'electedMs' && cells.some(hasKeptLeader) ? 'without a new leader' : omissionWords[time];
  const sentence = `Left out${time === 'outageMs' ? ' of the write outage' : ''}: ${total('omitted').toLocaleString('en')} of ${counted(total('all'), 'fault')}, ${lack}${byCase}.`;
  return blocks.map((block) =>
    block.type === 'table' || isChart(block)
      ? { ...block, note: `${block.note ?? ''} ${sentence}`.trim() }
      : block,
  );
}

function countFaults(measured: CellResult, time: FaultTime): { all: number; omitted: number } {
  const { elections, summary } = measured;
  if (time === 'outageMs' && summary.outageMs === null && !awaitsWrites(measured))
    return { all: 0, omitted: 0 };
  const all =
    time === 'recoveredMs'
      ? elections.filter(isFaultInduced).filter(recoveryTest(measured)).length
      : (summary.electedMs?.count ?? 0) + summary.unelected;
  return { all, omitted: all - (summary[time]?.count ?? 0) };
}
