/** Says how the throughput and the latency of writes under each load differ from those without a load. */
import { percent } from '../../base/text/format.js';
import type { CallsSummary } from '../../lab/result/format/result.js';
import { isOpen, type ComparedSweep, type Pair } from '../../lab/sweep/pairs.js';
import { say, type Block } from '../blocks.js';
import { formatRatio } from '../words.js';

/** Returns a sentence for each case under a load that has a case with `none` and the same other options. */
export function changesUnderLoad({ comparisons }: ComparedSweep): Block[] {
  const pairs = comparisons.filter(({ isLoad }) => isLoad).flatMap((comparison) => comparison.pairs);
  return pairs.filter(({ reference }) => reference.cell.contention === 'none').flatMap(describeChange);
}

function describeChange(pair: Pair): Block[] {
  const idle = pair.reference.summary.writes;
  const loaded = pair.measured.summary.writes;
  if (idle === null || loaded === null) return [];
  const times = (figure: keyof CallsSummary): string => formatRatio(loaded[figure].p50, idle[figure].p50);
  const throughput = `${percent(loaded.perSecond.p50 / idle.perSecond.p50)} of the throughput`;
  const latency = `${times('p50Ms')} times the write p50 and ${times('p99Ms')} times the p99`;
  const doubt = isOpen(pair) ? ', but from too few runs to rule out chance' : '';
  return [say(`Against none, the case "${pair.measured.cell.name}" has ${throughput}, ${latency}${doubt}.`)];
}
