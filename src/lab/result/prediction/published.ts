/** Published measurements to compare with. `data/README.md` names the sources of the data files. */
import { readFileSync } from 'node:fs';
import type { Cell } from '../../model/cell.js';

/**
 * The relative change of detection time and outage that Dynatune reports, from the abstract of
 * arXiv:2507.15154.
 */
export const dynatuneChange = { detection: -0.8, outage: -0.45 } as const;

/**
 * The wide-area settings of Ongaro's dissertation in which servers have failed, with the means from its text.
 * Five servers with two failures are modelled as four nodes that lose their leader: in both cases three are
 * left, and all three are needed for a quorum.
 */
export const wideAreaSettings = [
  { name: '1 failed', failed: 1, nodes: 5, logs: 'equal', meanMs: 475 },
  { name: '2 failed', failed: 2, nodes: 4, logs: 'equal', meanMs: 650 },
  { name: '1 failed, logs differ', failed: 1, nodes: 5, logs: 'different', meanMs: null },
  { name: '2 failed, logs differ', failed: 2, nodes: 4, logs: 'different', meanMs: null },
] as const;

/** Returns one curve of the dissertation, as a map from cumulative fraction to election latency in ms. */
export function wideAreaPercentiles(failed: number, logs: Cell['logs']): ReadonlyMap<number, number> {
  const wanted = `multi-submission-failures${logs === 'equal' ? '' : '-logsdiff'}.svg`;
  return new Map(
    readRows('thesis-wan-percentiles.csv')
      .filter(([figure, count]) => figure === wanted && Number(count) === failed)
      .map(([, , share, ms]) => [Number(share), Number(ms)]),
  );
}

let figure16: ReadonlyMap<string, readonly number[]> | undefined;

/**
 * Returns the sorted election latencies of figure 16 in ms, by timeout range such as `150-300`. The file is
 * read on first use.
 */
export function raftFigure16(): ReadonlyMap<string, readonly number[]> {
  figure16 ??= readSamples();
  return figure16;
}

function readSamples(): Map<string, number[]> {
  const groups = new Map<string, number[]>();
  for (const [range = '', , ms] of readRows('raft-figure-16.csv')) {
    const samples = groups.get(range);
    if (samples === undefined) groups.set(range, [Number(ms)]);
    else samples.push(Number(ms));
  }
  for (const samples of groups.values()) samples.sort((a, b) => a - b);
  return groups;
}

/** Reads a CSV file that has one header line and no quoting. */
function readRows(file: string): string[][] {
  const text = readFileSync(new URL(`../../../../../data/${file}`, import.meta.url), 'utf8');
  return text
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => line.split(','));
}
