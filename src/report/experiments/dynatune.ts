/**
 * Compares the gain of the adaptive election timeout over etcd's fixed timeout with the gain reported in the
 * Dynatune paper.
 */
import { dynatuneChange } from '../../lab/result/prediction/published.js';
import type { CellResult, Result } from '../../lab/result/format/result.js';
import { summarize } from '../../lab/result/statistics/statistics.js';
import { onPage, say, type Report } from '../blocks.js';
import { noteOmittedFaults } from '../findings/omitted-faults.js';
import { conditions, lostHeartbeats, unelectedAlert } from '../setup/conditions.js';
import { byTime, cellCurves, minSamplesToCompare } from '../shared.js';
import { digits, percent } from '../words.js';

/** The mean detection time and mean outage of one benchmark case, in ms. */
interface Row {
  readonly name: string;
  readonly count: number;
  readonly detection: number;
  readonly outage: number;
}

const head = ['Mean, ms', 'detection', 'change', 'outage', 'change'];
const glossary =
  'Like etcd: plain Raft with pre-vote, leases and quorum checks, timeouts of 1000 to 2000 ms, a heartbeat every 100 ms. ' +
  'Fixed: all electorate rules, 1000 ms, the same heartbeat. Adaptive: all rules, at least 150 ms, a heartbeat every 30 ms.';
const method =
  'Source: Shiozaki and Nakamura, Dynatune: Dynamic Tuning of Raft Election Parameters Using Network Measurement ' +
  '(2025), arXiv:2507.15154. The authors modified etcd. The published changes are taken from the abstract. Assumed, and not ' +
  "checked against the full paper: five nodes, 50 ms one way without jitter or loss, etcd's default timeouts, instant writes, and " +
  'that the figures are means. Detection ends when the first follower times out, and the outage when the next leader is elected.';

export function dynatuneReport(result: Result): Report {
  const rows = result.cells.flatMap(rowOf);
  const enough = rows.filter(({ count }) => count >= minSamplesToCompare);
  const [base, adaptive] = ['like etcd', 'adaptive'].map((name) => enough.find((row) => row.name === name));
  const change = (row: Row, figure: 'detection' | 'outage'): string =>
    base === undefined || row === base || !enough.includes(row) ? '' : signed(row[figure] / base[figure] - 1);
  const detection = signed(dynatuneChange.detection);
  const outage = signed(dynatuneChange.outage);
  const measured = rows.map((row) => [
    row.name,
    ...(['detection', 'outage'] as const).flatMap((figure) => [digits(row[figure]), change(row, figure)]),
  ]);
  const published = ['Dynatune', '', detection, '', outage];
  return {
    title: "Adaptive election timeout in Dynatune's setting",
    cells: result.cells,
    blocks: [
      ...unelectedAlert(result),
      say(
        base === undefined || adaptive === undefined
          ? 'There are too few elections to compare with Dynatune.'
          : `With all rules and the adaptive timeout: detection ${change(adaptive, 'detection')}, outage ${change(adaptive, 'outage')}; ` +
              `Dynatune reports ${detection} and ${outage}.`,
        'answer',
      ),
      say('This experiment runs neither etcd nor Dynatune, and assumes their setting.', 'quiet'),
      ...noteOmittedFaults([{ type: 'table', head, rows: [...measured, published], glossary }], result.cells),
      ...onPage(say(method), ...lostHeartbeats(result)),
      ...cellCurves(result.cells),
      ...conditions(result),
    ],
  };
}

/** Returns no row if no leader was elected. A separate warning reports that case. */
function rowOf({ cell, elections }: CellResult): Row[] {
  const won = byTime(elections);
  if (won.length === 0) return [];
  const detection = summarize(won.map(({ phases }) => phases.detect)).mean;
  const outage = summarize(won.map(({ electedMs }) => electedMs)).mean;
  return [{ name: cell.name, count: won.length, detection, outage }];
}

function signed(share: number): string {
  return `${share < 0 ? '−' : '+'}${percent(Math.abs(share))}`;
}
