/** The throughput report: writes and reads per second and their latency, with one row per benchmark case. */
import type { Calls, CellResult, CellSummary, Result, Throughput } from '../../lab/result/format/result.js';
import { median, medianInterval, summarize, type Summary } from '../../lab/result/statistics/statistics.js';
import { unplannedTerms } from '../../lab/result/figures/false-elections.js';
import { inMs, listed } from '../../base/text/format.js';
import { caseAlert } from '../findings/alerts.js';
import { loadWarnings } from '../findings/load-warnings.js';
import { onPage, say, type Block, type Report } from '../blocks.js';
import { conditions, describeExitNotice } from '../setup/conditions.js';
import { describeFailedLeaders } from '../setup/network.js';
import { rangesChart } from '../shared.js';
import { sweepGridOf } from '../sweep/grid.js';
import { sweepHeadline } from '../sweep/headline.js';
import type { Column } from '../sweep/option-columns.js';
import { type SweepFigure } from '../../lab/sweep/medians.js';
import { compareSweep, type ComparedSweep } from '../../lab/sweep/pairs.js';
import { differencesTable, sweepTable } from '../sweep/tables.js';
import { trendCharts } from '../sweep/trends.js';
import { counted, digits, formatRange } from '../words.js';
import { faults } from '../../lab/model/faults.js';
import { inObservedTime } from '../../lab/result/figures/observed-time.js';
import { hasKeptLeader } from '../../lab/result/figures/kept-leader.js';
import { changesUnderLoad } from './load-changes.js';

const kinds = ['writes', 'reads'] as const;
type Kind = (typeof kinds)[number];

const writeThroughput: SweepFigure = {
  name: 'Throughput',
  unit: 'writes/s',
  excess: ['the cluster completes', 'more'],
  format: (rate) => `${rounded(rate)} writes/s`,
  digits: rounded,
  label: 'median',
  hasTail: false,
  samplesOf: ({ throughput }) => throughput.map(({ writes }) => writes.perSecond),
};

/** @param planned The cases of the result, and those that have no data. */
export function throughputReport(result: Result, planned: readonly CellResult[]): Report {
  const cells = result.cells.filter(({ throughput }) => throughput.length > 0);
  const sweep = compareSweep(cells, sweepGridOf(planned), writeThroughput);
  const prefixOf = (each: CellResult): string => (cells.length > 1 ? `${nameOf(each)}: ` : '');
  const subtitle = [
    describeOutage(cells.filter((each) => !hasKeptLeader(each))),
    describeExitNotice(cells),
    ...describeFailedLeaders(cells),
  ]
    .join(' ')
    .trim();
  const remarks = cells.flatMap((each) => describeOverload(each).map((text) => say(prefixOf(each) + text)));
  return {
    title: 'Write and read throughput',
    cells: [],
    blocks: [
      ...cells.flatMap((each) => leaderChanges(each, prefixOf(each))),
      ...loadWarnings({ ...result, cells: planned }),
      ...headline(sweep).toSpliced(1, 0, ...(subtitle === '' ? [] : [say(subtitle, 'quiet')])),
      ...throughputTables(sweep),
      ...changesUnderLoad(sweep),
      ...onPage(...remarks),
      ...throughputTrends(cells, result.machine.cores),
      ...rangesChart({
        title: 'Write and read latency',
        note: 'Time from request to reply, over all runs.',
        x: 'ms',
        tail: 'p99',
        rows: cells.flatMap((each) =>
          kinds.map((kind) => ({
            label: `${nameOf(each)}: ${kind}`,
            summary: rangeOf(each.throughput.map((run) => run[kind])),
          })),
        ),
      }),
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

function throughputTables(sweep: ComparedSweep): Block[] {
  const { cells } = sweep;
  const runs = Math.min(...cells.map(({ throughput }) => throughput.length));
  const columns: Column[] = [
    ['writes/s', ({ summary }) => rounded(rateOf(summary.writes))],
    ['write outage', ({ cell, throughput }) => digits(cell.fault && outagesOf(throughput).p50)],
    ['max outage', ({ cell, throughput }) => digits(cell.fault && outagesOf(throughput).max)],
    ...latencyColumns('write'),
    ['reads/s', ({ summary }) => rounded(rateOf(summary.reads))],
    ...latencyColumns('read'),
    ['refused', (each) => String(countRefused(each, 'writes') + countRefused(each, 'reads') || '')],
    ['handovers', (each) => String(countHandovers(each) || '')],
  ];
  const named = cells.map((each) =>
    each.cell.name ? each : { ...each, cell: { ...each.cell, name: nameOf(each) } },
  );
  const expendable = ['read p99', 'read p50', 'reads/s', 'write p99', 'write p50'];
  const shown = { ...sweep, cells: named };
  const table = sweepTable(shown, columns, expendable, {
    pageOnlyParts: ['max outage'],
    note: `${['One run', 'The lower value of 2 runs'][runs - 1] ?? `Medians of ${runs} runs`}; latencies in ms. ${describeLoadModel(cells)}`,
    glossary: `Reads are linearizable.${cells.some(countHandovers) ? ' The figures include the handovers to a node with a higher priority.' : ''}`,
  });
  return [table, ...differencesTable(shown)];
}

function latencyColumns(call: 'write' | 'read'): Column[] {
  return [
    [`${call} p50`, ({ summary }) => digits(summary[`${call}s`]?.p50Ms.p50)],
    [`${call} p99`, ({ summary }) => digits(summary[`${call}s`]?.p99Ms.p50)],
  ];
}

/** Warns of the terms that began beyond the one that an injected fault causes. */
function leaderChanges(measured: CellResult, prefix: string): Block[] {
  const { cell, throughput } = measured;
  const extra = unplannedTerms(measured);
  const why = cell.fault === null ? 'although no fault was injected' : 'beyond the one that the fault causes';
  const text = `${counted(sumOf(extra), 'new term')} began${inObservedTime([measured])}, in ${extra.length} of ${counted(throughput.length, 'run')}, ${why}. The figures include these elections. Raise \`--election-timeout\` to avoid them.`;
  return extra.length === 0 ? [] : caseAlert([measured], ['unstable'], prefix + text);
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

/** Summarises the write outages. Without `outageMs`, the longest gap stands in. */
function outagesOf(runs: readonly Throughput[]): Summary {
  return summarize(
    runs.map(({ outageMs, writes, keptLeader }) =>
      keptLeader ? Infinity : (outageMs ?? writes.longestGapMs),
    ),
  );
}

/** Words the write outage after the injected faults, or returns an empty string. */
function describeOutage(cells: readonly CellResult[]): string {
  const verbs = new Set(cells.flatMap(({ cell }) => (cell.fault === null ? [] : faults[cell.fault].verb)));
  if (verbs.size === 0) return '';
  const outages = cells.flatMap(({ cell, throughput }) => (cell.fault === null ? [] : outagesOf(throughput)));
  const medians = outages.map(({ p50 }) => p50);
  const longest = ` (p50; max ${inMs(Math.max(...outages.map(({ max }) => max)))})`;
  return `When the leader ${[...verbs].join(' or ')}, no write is acknowledged for ${formatRange(medians, inMs)}${outages.some(({ count }) => count > 1) ? longest : ''}.`;
}

/** Says what became of the requests at a fixed rate that the cluster or the load generator could not sustain. */
function describeOverload(measured: CellResult): string[] {
  const { cell, throughput } = measured;
  const lines = kinds.flatMap((kind) => {
    const runs = throughput.map((run) => run[kind]);
    const rate = cell.writes?.perSecond ?? 0;
    const offered = offeredRate(measured, kind);
    const refused = countRefused(measured, kind);
    const isShort = isGeneratorBehind(measured, kind);
    if (refused === 0 && !isShort) return [];
    const refusals = runs.flatMap(({ refusedMs }) => refusedMs ?? []);
    const completed = sumOf(runs.map(({ ms }) => ms.count));
    const within = (share: 'p50' | 'p99'): string =>
      `${share} ${inMs(median(refusals.map((ms) => ms[share])))}`;
    return [
      `Of ${whole(completed + refused)} ${kind}, offered at ${rounded(offered)} per second, ${whole(completed)} completed and ` +
        (refused === 0
          ? 'none was refused.'
          : `${whole(refused)} were refused (${within('p50')}, ${within('p99')}).`) +
        (isShort
          ? ` The load generator did not reach ${rounded(rate)} per second, and latency includes its delay.`
          : ''),
    ];
  });
  const hasStayed = lines.length > 0 && throughput.every(({ newTerms }) => newTerms === 0);
  return hasStayed ? [...lines, 'The leader stayed.'] : lines;
}

function offeredRate({ cell, throughput }: CellResult, kind: Kind): number {
  return median(throughput.map((run) => run[kind].offeredPerSecond ?? cell.writes?.perSecond ?? 0));
}

function isGeneratorBehind(measured: CellResult, kind: Kind): boolean {
  return offeredRate(measured, kind) < minAchievedRateShare * (measured.cell.writes?.perSecond ?? 0);
}

function countHandovers({ throughput }: CellResult): number {
  return sumOf(throughput.map(({ handovers = 0 }) => handovers));
}

function countRefused({ throughput }: CellResult, kind: Kind): number {
  return sumOf(throughput.map((run) => run[kind].refusedMs?.count ?? 0));
}

/**
 * Says whether the load was closed-loop or open-loop, which determines what the latencies mean when the
 * cluster cannot keep up.
 */
function describeLoadModel(cells: readonly CellResult[]): string {
  const steady = cells.filter(({ cell }) => cell.writes?.perSecond !== undefined);
  if (steady.length === 0) return 'Closed loop: clients wait for each reply.';
  const behind = steady.filter(({ cell, throughput }) =>
    kinds.some((kind) => {
      const shares = throughput.map((run) =>
        achievedShare(run[kind], cell.writes?.perSecond ?? 0, kind === 'writes' && cell.fault !== null),
      );
      return median(shares) < minAchievedRateShare;
    }),
  );
  const short = steady.filter((each) => kinds.some((kind) => isGeneratorBehind(each, kind)));
  const remark = (text: string, some: readonly CellResult[]): string =>
    some.length === 0
      ? ''
      : ` ${text}${some.length === cells.length ? '' : ` (${listed(some.map(nameOf))})`}.`;
  return `Open loop: latency counts from the schedule of a fixed rate.${remark('The cluster did not keep up with that rate', behind)}${remark('The load generator fell behind', short)}`;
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

function sumOf(counts: readonly number[]): number {
  return counts.reduce((sum, count) => sum + count, 0);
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

/** Combines runs into one range: the median p50 and p99 across runs, and the overall min and max. */
function rangeOf(runs: readonly Calls[]): Record<'min' | 'p50' | 'p99' | 'max', number> {
  return {
    min: Math.min(...runs.map(({ ms }) => ms.min)),
    p50: median(runs.map(({ ms }) => ms.p50)),
    p99: median(runs.map(({ ms }) => ms.p99)),
    max: Math.max(...runs.map(({ ms }) => ms.max)),
  };
}
