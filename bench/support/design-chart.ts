/** Draws the latency distribution of each library over that of its design. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { designs } from '../../src/base/options/designs.js';
import { inOrder, nearestRank } from '../../src/lab/result/statistics/statistics.js';
import type { Chart, Line } from '../../src/report/blocks.js';
import { renderPictures } from '../../src/report/render/pictures.js';
import type { Comparison } from './design-latency.js';

/** Writes `libraries-and-their-designs.svg` into the folder, with the crashes among five nodes. */
export async function writeChart(comparisons: readonly Comparison[], folder: string): Promise<void> {
  const lines = comparisons
    .filter(({ case: { nodes, fault } }) => nodes === 5 && fault === 'crash')
    .flatMap(({ case: { design, timeoutMs }, libraryMs, designMs }, series): Line[] => [
      {
        label: designs[design].models ?? design,
        series,
        origin: 'measured',
        isSparse: true,
        points: percentiles(libraryMs, timeoutMs),
      },
      { label: '', series, origin: 'computed', points: percentiles(designMs, timeoutMs) },
    ]);
  const chart: Chart = {
    type: 'lines',
    title: 'Libraries and their designs',
    note: 'The leader of five nodes crashes. Solid: the real library. Dashed: its simulated design. Each curve runs from the p1 to the p99.',
    x: 'election latency, in election timeouts',
    y: '% of elections',
    lines,
  };
  mkdirSync(folder, { recursive: true });
  for (const [name, svg] of await renderPictures({ title: chart.title, blocks: [chart], cells: [] }))
    writeFileSync(join(folder, `${name}.svg`), svg);
}

function percentiles(samplesMs: readonly number[], timeoutMs: number): Line['points'] {
  const sorted = inOrder(samplesMs);
  return Array.from({ length: 99 }, (_, at) => [nearestRank(sorted, (at + 1) / 100) / timeoutMs, at + 1]);
}
