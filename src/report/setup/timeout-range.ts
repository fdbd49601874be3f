/** Words the range from which nodes without a rank draw their election timeouts. */
import { designOf } from '../../base/options/designs.js';
import { listed } from '../../base/text/format.js';
import type { Cell } from '../../lab/model/cell.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { jitterShareOf } from '../words.js';

type Cluster = Cell['cluster'];

/** Returns a range such as `150 to 300 ms` if every case draws from it, and otherwise null. */
export function sharedRange(cells: readonly CellResult[]): string | null {
  const drawing = drawingClusters(cells);
  return drawing.length === cells.length ? fixedRange(drawing) : null;
}

/** Returns a sentence with the ranges of cases that have no {@link sharedRange}, or nothing if none draws its timeout. */
export function describeRanges(cells: readonly CellResult[]): string[] {
  const drawing = drawingClusters(cells);
  if (drawing.length === 0 || sharedRange(cells) !== null) return [];
  const byRange = new Map<string, string[]>();
  let namesT = false;
  for (const design of new Set(drawing.map(designOf))) {
    const own = drawing.filter((cluster) => designOf(cluster) === design);
    const fixed = fixedRange(own);
    if (fixed === null) namesT = true;
    const range = fixed ?? relativeRange(own);
    byRange.getOrInsert(range, []).push(design);
  }
  const ranges = [...byRange]
    .map(([range, names]) => `from ${range}${byRange.size > 1 ? ` with ${listed(names)}` : ''}`)
    .join(', and ');
  const legend = namesT ? ', where T is the election timeout' : '';
  return [`${byRange.size > 1 ? 'A node' : subjectOf(drawing, cells)} draws its timeout ${ranges}${legend}.`];
}

/** Names the flag that lets the range grow, if one jitter meets several timeouts. */
export function rangeHint(cells: readonly CellResult[]): string[] {
  const drawing = drawingClusters(cells);
  return onlyOf(drawing.map(({ electionJitterMs }) => electionJitterMs)) !== null &&
    onlyOf(drawing.map(jitterShareOf)) === null
    ? ['To draw from T to 2T, as etcd does, use `--election-jitter 100%`.']
    : [];
}

function drawingClusters(cells: readonly CellResult[]): Cluster[] {
  return cells.flatMap(({ cell: { system, cluster } }) =>
    system !== undefined || cluster.rules.rankedSuccessors ? [] : cluster,
  );
}

function subjectOf(drawing: readonly Cluster[], cells: readonly CellResult[]): string {
  if (drawing.every((cluster) => designOf(cluster) === 'vanilla')) return 'Plain Raft';
  if (drawing.length === cells.length) return 'A node';
  const drawn = new Set(drawing);
  return cells.every(({ cell: { cluster } }) => drawn.has(cluster) !== (designOf(cluster) === 'standard'))
    ? 'Each design but standard'
    : 'A node without ranked successors';
}

function relativeRange(clusters: readonly Cluster[]): string {
  // The jitter does not follow an adaptive timeout.
  const share = onlyOf(clusters.map((cluster) => (cluster.adaptiveTimeout ? null : jitterShareOf(cluster))));
  if (share !== null) return `T to ${Number((1 + share).toPrecision(3))}T`;
  const jitterMs = onlyOf(clusters.map(({ electionJitterMs }) => electionJitterMs));
  return `T to T + ${jitterMs === null ? 'the jitter of its case' : `${jitterMs} ms`}`;
}

function fixedRange(clusters: readonly Cluster[]): string | null {
  return onlyOf(
    clusters.map(({ adaptiveTimeout, electionTimeoutMs: minMs, electionJitterMs }) =>
      adaptiveTimeout ? null : `${minMs} to ${Number((minMs + electionJitterMs).toPrecision(12))} ms`,
    ),
  );
}

function onlyOf<T>(values: readonly T[]): T | null {
  return new Set(values).size === 1 ? (values[0] ?? null) : null;
}
