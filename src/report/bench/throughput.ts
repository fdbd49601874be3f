/** The throughput report: writes and reads per second and their latency, with one row per benchmark case. */
import { faults } from '../../lab/faults/faults.js';
import type { Calls, CellResult, CellSummary, Result, Throughput } from '../../lab/result/result.js';
import { median, medianInterval, summarize, type Summary } from '../../lab/result/statistics.js';
import { unplannedTerms } from '../../lab/verdict/stability.js';
import { inMs, listed } from '../../base/text/format.js';
import { caseAlert } from '../findings/alerts.js';
import { onPage, say, type Block, type Report } from '../blocks.js';
import { conditions, describeExitNotice } from '../setup/conditions.js';
import { describeFailedLeaders } from '../setup/network.js';
import { rangesChart } from '../shared.js';
import { differencesTable } from '../sweep/differences-table.js';
import { sweepGridOf } from '../sweep/grid.js';
import { sweepHeadline } from '../sweep/headline.js';
import { withOptionColumns } from '../sweep/option-columns.js';
import type { SweepFigure } from '../sweep/medians.js';
import { compareSweep, type ComparedSweep } from '../sweep/pairs.js';
import { trendCharts } from '../sweep/trends.js';
import { counted, digits } from '../words.js';

const writeThroughput: SweepFigure = {
  name: 'Throughput',
  unit: 'writes/s',
  excess: ['reaches', 'more'],
  format: (rate) => `${rounded(rate)} writes/s`,
  digits: rounded,
  label: 'median',
  samplesOf: ({ throughput }) => throughput.map(({ writes }) => writes.perSecond),
};

/** @param planned The cases of the result, and those that have no data. */
export function throughputReport(result: Result, planned: readonly CellResult[]): Report {
  const cells = result.cells.filter(({ throughput }) => throughput.length > 0);
  const sweep = compareSweep(cells, sweepGridOf(planned), writeThroughput);
  const hasLost = cells.some(({ cell }) => cell.fault !== null);
  const fewestRuns = Math.min(...cells.map(({ throughput }) => throughput.length));
  return {
    title: 'Write and read throughput',
    cells: [],
    blocks: [
      ...cells.flatMap((cell) => leaderChanges(cell, cells.length > 1)),
      ...headline(sweep),
      ...gapsOf(cells),
      ...cells.flatMap((cell) => overloadOf(cell, cells.length > 1)),
      ...differencesTable(sweep),
      ...withOptionColumns(
        [
          {
            type: 'table',
            head: [
              '',
              'writes/s',
              'write p50',
              'write p99',
              ...(hasLost ? ['write outage'] : []),
              'reads/s',
              'read p50',
              'read p99',
            ],
            rows: cells.map(({ cell, throughput, summary: { writes, reads } }) => [
              nameOf({ cell }),
              ...figuresOf(writes),
              ...(hasLost ? [digits(outagesOf(throughput).p50)] : []),
              ...figuresOf(reads),
            ]),
            note:
              `${fewestRuns === 1 ? 'One run' : `Medians of ${fewestRuns} runs${fewestRuns === 2 ? ', which is the lower value in each column' : ''}`}; latencies in ms. ` +
              `${describeLoadModel(cells)} Reads are linearizable.`,
          },
        ],
        cells,
        sweep,
      ),
      ...throughputTrends(cells, result.machine.cores),
      ...onPage(
        ...rangesChart({
          title: 'Write and read latency',
          note: 'Time from request to reply, over all runs.',
          x: 'ms',
          rows: cells.flatMap(({ cell, throughput }) => [
            {
              label: `${nameOf({ cell })}: writes`,
              summary: rangeOf(throughput.map(({ writes }) => writes)),
            },
            { label: `${nameOf({ cell })}: reads`, summary: rangeOf(throughput.map(({ reads }) => reads)) },
          ]),
        }),
      ),
      ...conditions(result),
    ],
  };
}

function headline(sweep: ComparedSweep): Block[] {
  const { cells } = sweep;
  const [first] = cells;
  if (first === undefined) return [say('Nothing was written.', 'answer')];
  if (cells.length === 1) {
    const { writes, reads } = first.summary;
    const { count = 0, min = 0, max = 0 } = writes?.perSecond ?? {};
    const range = count < 2 ? '' : ` (${rounded(min)}–${rounded(max)} in ${count} runs)`;
    const text = `Throughput: ${rounded(rateOf(writes))} writes/s${range}, ${rounded(rateOf(reads))} reads/s, write latency p50 ${inMs(writes?.p50Ms.p50 ?? 0)}.`;
    return [say(text, 'answer')];
  }
  return sweepHeadline(sweep);
}

/** Warns of the terms that began beyond the one that an injected fault causes, and names handovers apart. */
function leaderChanges(measured: CellResult, isNamed: boolean): Block[] {
  const { cell, throughput } = measured;
  const name = isNamed ? `${nameOf({ cell })}: ` : '';
  const planned = throughput.reduce((sum, { handovers = 0 }) => sum + handovers, 0);
  const notes =
    planned === 0
      ? []
      : [say(`${name}The figures include ${counted(planned, 'handover')} to a node with a higher priority.`)];
  const extra = unplannedTerms(measured);
  if (extra.length === 0) return notes;
  const terms = counted(
    extra.reduce((sum, each) => sum + each, 0),
    'new term',
  );
  const why = cell.fault === null ? 'although no fault was injected' : 'beyond the one that the fault causes';
  const text = `${terms} began in ${extra.length} of ${counted(throughput.length, 'run')}, ${why}. The figures include these elections.`;
  return [...caseAlert([measured], ['unstable'], `${name}${text}`), ...notes];
}

/** Charts write throughput and latency against each swept number. */
function throughputTrends(cells: readonly CellResult[], cores: number): Block[] {
  return [
    ...trendCharts(cells, cores, {
      name: 'Write throughput',
      unit: 'writes/s',
      centre: 'median',
      tail: 'slowest run',
      note: 'Each run is one sample.',
      pointOf: ({ throughput, summary: { writes } }) =>
        writes && {
          y: writes.perSecond.p50,
          interval: medianInterval(throughput.map((run) => run.writes.perSecond)),
          tail: writes.perSecond.min,
          text: `${rounded(rateOf(writes))} writes/s`,
        },
    }),
    ...trendCharts(cells, cores, {
      name: 'Write latency',
      unit: 'ms',
      centre: 'p50',
      tail: 'p99',
      note: 'Each run is one sample, and both panels show the median of the runs.',
      pointOf: ({ throughput, summary: { writes } }) =>
        writes && {
          y: writes.p50Ms.p50,
          interval: medianInterval(throughput.map((run) => run.writes.ms.p50)),
          tail: writes.p99Ms.p50,
          text: `p50 ${inMs(writes.p50Ms.p50)}, p99 ${inMs(writes.p99Ms.p50)}`,
        },
    }),
  ];
}

/** Summarises the write outages. Without a fault, or in results of earlier releases, the longest gap stands in. */
function outagesOf(runs: readonly Throughput[]): Summary {
  return summarize(runs.map(({ outageMs, writes }) => outageMs ?? writes.longestGapMs));
}

/** Reports the write outage after each injected fault. */
function gapsOf(cells: readonly CellResult[]): ReturnType<typeof say>[] {
  const gaps = cells.flatMap(({ cell, throughput }) => {
    if (cell.fault === null) return [];
    const { count, p50, max } = outagesOf(throughput);
    const name = cells.length === 1 ? '' : `${nameOf({ cell })}: `;
    const most = count === 1 ? '' : ` (p50; max ${inMs(max)})`;
    return [
      say(
        `${name}When the leader ${faults[cell.fault].verb}, no write is acknowledged for ${inMs(p50)}${most}.`,
      ),
    ];
  });
  const notice = [describeExitNotice(cells), ...describeFailedLeaders(cells)].join(' ').trim();
  return notice === '' ? gaps : [...gaps, say(notice)];
}

/**
 * Reports what became of the writes and reads at a fixed rate that the cluster or the load generator could not
 * sustain.
 */
function overloadOf({ cell, throughput }: CellResult, isNamed: boolean): ReturnType<typeof say>[] {
  const name = isNamed ? `${nameOf({ cell })}: ` : '';
  const lines = (['writes', 'reads'] as const).flatMap((kind) => {
    const runs = throughput.map((run) => run[kind]);
    const rate = cell.writes?.perSecond ?? 0;
    const offered = median(runs.map(({ offeredPerSecond }) => offeredPerSecond ?? rate));
    const isShort = offered < minAchievedRateShare * rate;
    const refusals = runs.flatMap(({ refusedMs }) => refusedMs ?? []);
    if (refusals.length === 0 && !isShort) return [];
    const refused = refusals.reduce((sum, { count }) => sum + count, 0);
    const completed = runs.reduce((sum, { ms }) => sum + ms.count, 0);
    const within = (share: 'p50' | 'p99'): string =>
      `${share} ${inMs(median(refusals.map((ms) => ms[share])))}`;
    return [
      `${name}Of ${whole(completed + refused)} ${kind}, offered at ${rounded(offered)} per second, ${whole(completed)} completed and ` +
        (refused === 0
          ? 'none was refused.'
          : `${whole(refused)} were refused (${within('p50')}, ${within('p99')}).`) +
        (isShort
          ? ` The load generator did not reach ${rounded(rate)} per second, and latency includes its delay.`
          : ''),
    ];
  });
  const hasStayed = lines.length > 0 && throughput.every(({ newTerms }) => newTerms === 0);
  return [...lines, ...(hasStayed ? [`${name}The leader stayed.`] : [])].map((line) => say(line));
}

/**
 * Says whether the load was closed-loop or open-loop, which determines what the latencies mean when the
 * cluster cannot keep up.
 */
function describeLoadModel(cells: readonly CellResult[]): string {
  const steady = cells.filter(({ cell }) => cell.writes?.perSecond !== undefined);
  if (steady.length === 0) return 'Closed loop: each client waits for a reply before its next request.';
  const behind = steady.filter(({ cell, throughput }) =>
    (['writes', 'reads'] as const).some((kind) => {
      const shares = throughput.map((run) =>
        achievedShare(run[kind], cell.writes?.perSecond ?? 0, kind === 'writes' && cell.fault !== null),
      );
      return median(shares) < minAchievedRateShare;
    }),
  );
  const names = cells.length === 1 ? '' : ` (${listed(behind.map(nameOf))})`;
  const kept = behind.length === 0 ? '' : ` The cluster did not keep up with that rate${names}.`;
  return `Open loop: requests are sent at a fixed rate, and latency counts from their scheduled time.${kept}`;
}

/**
 * Returns the completed share of the rate that the cluster was offered. The outage after an injected fault can outlast
 * the sending, which is no sign of overload, so its time is left out.
 */
function achievedShare(
  { perSecond, offeredPerSecond, ms, longestGapMs, refusedMs }: Calls,
  rate: number,
  hasOutage: boolean,
): number {
  const share = perSecond / (offeredPerSecond ?? rate);
  if (!hasOutage || refusedMs !== undefined) return share;
  const totalMs = (1000 * ms.count) / perSecond;
  return totalMs > longestGapMs ? (share * totalMs) / (totalMs - longestGapMs) : 1;
}

/** The cluster has kept up if it achieves this share of the offered rate. The margin allows for varying latency. */
const minAchievedRateShare = 0.95;

function nameOf({ cell: { name, writes } }: Pick<CellResult, 'cell'>): string {
  return name === '' ? counted(writes?.clients ?? 0, 'client') : name;
}

function figuresOf(calls: CellSummary['writes']): string[] {
  return [rounded(rateOf(calls)), digits(calls?.p50Ms.p50), digits(calls?.p99Ms.p50)];
}

function rateOf(calls: CellSummary['writes']): number {
  return calls?.perSecond.p50 ?? 0;
}

function whole(count: number): string {
  return count.toLocaleString('en');
}

function rounded(rate: number): string {
  return Number(rate.toPrecision(3)).toLocaleString('en');
}

/** Combines runs into one range: the median p50 and p90 across runs, and the overall min and max. */
function rangeOf(runs: readonly Calls[]): Record<'min' | 'p50' | 'p90' | 'max', number> {
  return {
    min: Math.min(...runs.map(({ ms }) => ms.min)),
    p50: median(runs.map(({ ms }) => ms.p50)),
    p90: median(runs.map(({ ms }) => ms.p90)),
    max: Math.max(...runs.map(({ ms }) => ms.max)),
  };
}
