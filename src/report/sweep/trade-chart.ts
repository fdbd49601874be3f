/** Builds the chart of false elections against election latency. */
import { counted } from '../../base/text/format.js';
import { latencySummary } from '../../lab/result/figures/latency.js';
import type { Block } from '../blocks.js';
import {
  describeRate,
  hasLoad,
  hasRate,
  isUntestedZero,
  rateIntervalOf,
  rateOf,
} from '../false-election-rate.js';
import { formatPercentiles } from '../shared.js';
import type { ComparedSweep } from '../../lab/sweep/pairs.js';
import { sampleOptions } from './swept-options.js';
import { tailStatisticOf } from './tail-figures.js';
import { maxLines } from './trends.js';

/** A line follows the timeout, or else another swept number. Many lines are spread over several charts. */
export function tradeCharts({ cells, options }: ComparedSweep): Block[] {
  const untested = cells.filter(hasRate).filter(isUntestedZero);
  const rated = cells.filter(hasRate).filter((each) => !untested.includes(each));
  if (rated.length < 2 || !rated.some((each) => hasLoad(each) || rateOf(each) > 0)) return [];
  const numbers = options.filter(
    ({ name, valueIn }) =>
      !sampleOptions.has(name) && rated.every((each) => typeof valueIn(each) === 'number'),
  );
  const along = numbers.find(({ name }) => name === 'electionTimeoutMs') ?? numbers[0];
  const tail = tailStatisticOf(rated);
  const all = rated.flatMap((each) => {
    const latency = latencySummary(each);
    if (latency === null) return [];
    return {
      name: each.cell.name,
      line: options
        .filter((option) => option !== along)
        .map(({ name, valueIn, describe }) => (name === 'design' ? valueIn(each) : describe(each)))
        .join(', '),
      label: String(along?.valueIn(each) ?? ''),
      x: latency.p50,
      tail: latency[tail],
      y: rateOf(each),
      interval: rateIntervalOf(each),
      text: `${each.cell.name}: ${formatPercentiles(latency)}; ${describeRate(each)}`,
    };
  });
  const lines = [...new Set(all.map(({ line }) => line))].map((label, colour) => ({
    label,
    colour: label === '' ? null : colour,
    points: all.filter(({ line }) => line === label).toSorted((a, b) => Number(a.label) - Number(b.label)),
  }));
  const charts = Math.ceil(lines.length / maxLines);
  return Array.from({ length: charts }, (_, at): Block[] => {
    const own = lines.slice(at * maxLines, (at + 1) * maxLines);
    const points = own.flatMap((line) => line.points);
    if (points.every(({ x }) => x === Infinity)) return [];
    const endless = points.filter((point) => point.tail === Infinity).length;
    const notes = [
      'Lower and further left is better.',
      along && `Numbers give the ${along.words}${along.unit && ` in ${along.unit}`}.`,
      points.some(({ interval }) => interval !== null) &&
        'Error bars are 95 % confidence intervals of the rate.',
      untested.length > 0 &&
        `A 0 under a load that had no effect is not drawn (${counted(untested.length, 'case')}).`,
      endless > 0 && `An infinite latency has no point (${counted(endless, 'case')}).`,
    ];
    return [
      {
        type: 'trade',
        title: `False elections against election latency${charts === 1 ? '' : ` (${at + 1} of ${charts})`}`,
        note: notes.filter(Boolean).join(' '),
        cases: points.map(({ name }) => name),
        x: 'p50 latency, ms',
        tail: `${tail} latency, ms`,
        y: 'false elections per hour',
        lines: own,
      },
    ];
  }).flat();
}
