/** Says how the throughput and the latency of writes under each load differ from those of the control. */
import { isDeepStrictEqual } from 'node:util';
import { percent } from '../../base/text/format.js';
import type { CallsSummary, CellResult } from '../../lab/result/format/result.js';
import { say, type Block } from '../blocks.js';
import { formatRatio } from '../words.js';

/** Returns a sentence for each case under a load that has a case with `none` and the same other options. */
export function changesUnderLoad(cells: readonly CellResult[]): Block[] {
  const controls = cells.filter(({ cell }) => cell.contention === 'none');
  const sentences: Block[] = [];
  for (const loaded of cells.filter((each) => !controls.includes(each))) {
    const control = controls.find((each) => isDeepStrictEqual(settingOf(each), settingOf(loaded)));
    if (!control?.summary.writes || !loaded.summary.writes) continue;
    const change = describeChange(control.summary.writes, loaded.summary.writes);
    sentences.push(say(`Against none, ${loaded.cell.name} has ${change}.`));
  }
  return sentences;
}

function settingOf({ cell }: CellResult): object {
  return { ...cell.varied, contention: null };
}

function describeChange(idle: CallsSummary, loaded: CallsSummary): string {
  const ratioOf = (figure: keyof CallsSummary): number => loaded[figure].p50 / idle[figure].p50;
  const latency = `${formatRatio(ratioOf('p50Ms'), 1)} times the write p50 and ${formatRatio(ratioOf('p99Ms'), 1)} times the p99`;
  return `${percent(ratioOf('perSecond'))} of the throughput, ${latency}`;
}
