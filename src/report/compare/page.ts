/**
 * The charts on the page of `compare`, which overlay both sides of a case. They use no summary and open no election,
 * because a baseline may hold only the fields that are compared.
 */
import type { Figure } from '../../lab/comparison/figure-samples.js';
import { specOf } from '../../lab/comparison/figures.js';
import type { Table } from '../../lab/comparison/sample-table.js';
import type { Election } from '../../lab/result/format/election.js';
import { campaignOf, measuredFaults } from '../../lab/result/figures/latency.js';
import { summarize } from '../../lab/result/statistics/statistics.js';
import type { Block } from '../blocks.js';
import { curveOf, curvesChart, rangesChart, rangeTailOf } from '../shared.js';

const sides = ['first', 'second'];

const electionTimes: Partial<Record<Figure, (election: Election) => number | null>> = {
  elected: ({ electedMs }) => electedMs,
  campaign: campaignOf,
  outage: ({ outageMs }) => outageMs,
};

/** Runs are too few for a curve, so these figures get a range. */
const runFigures: ReadonlySet<Figure> = new Set(['writesPerSecond', 'needless', 'writeP99', 'longestWait']);

/** Returns a chart for each main figure that both sides have, over all their turns. */
export function distributionCharts(table: Table, caseName: string): Block[] {
  return table.rows.flatMap(({ figure, statistic, turns }) => {
    if (statistic !== 'mean') return [];
    const { label } = specOf(figure);
    const title = `Distribution of the ${label.replace(/,.*/u, '')}${caseName && ` (${caseName})`}`;
    if (table.sampled === 'election') return curves(table, figure, title);
    const rows = sides.map((side, at) => ({
      label: side,
      summary: summarize(turns.flatMap((turn) => turn[at]?.values ?? [])),
    }));
    if (!runFigures.has(figure) || rows.every(({ summary }) => summary.max === 0)) return [];
    const tail = rangeTailOf(Math.min(...rows.map(({ summary }) => summary.count)));
    return rangesChart({ title, note: 'Each run is one sample.', x: label, tail, rows });
  });
}

function curves({ a, b }: Table, figure: Figure, title: string): Block[] {
  const timeOf = electionTimes[figure];
  if (timeOf === undefined) return [];
  const lines = [a, b].map((turns, side) => {
    const faults = turns.flatMap(measuredFaults).map((each) => ({ ...each, electedMs: timeOf(each) }));
    return { ...curveOf(faults, sides[side] ?? '', side), elections: [] };
  });
  const note = 'The curve further left is faster. A curve ends below 100 % if some faults have no such time.';
  return [
    {
      ...curvesChart(lines, title, note),
      ...(figure === 'campaign' && { x: 'ms since the failure was detected' }),
    },
  ];
}
