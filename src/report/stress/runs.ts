/** The part of the `stress` report that shows the course of each run over time. */
import type { CellResult } from '../../lab/result/result.js';
import type { Run } from '../../lab/result/run.js';
import { inMs } from '../../base/text/format.js';
import { onPage, say, type Block } from '../blocks.js';
import { describeCount, isTested, judge, type Contended } from './cases.js';
import { formatPercent } from './table.js';

/** A chart adds about 50 kB to the page. Beyond this number, only the worst cases get one. */
const maxCharts = 50;

/**
 * Returns the chart of the worst run of all, and one fold per case with the chart of its worst run and the
 * measured effect of each run.
 */
export function runBlocks(cells: readonly Contended[]): { worst: Block[]; others: Block[] } {
  const ranked = cells
    .flatMap((each) =>
      each.runs
        .toSorted((a, b) => compare([each, a], [each, b]))
        .slice(0, 1)
        .map((run) => [each, run] as const),
    )
    .toSorted(compare);
  const charts = new Map(ranked.slice(0, maxCharts).map(([each, run]) => [each, chartOf(each, run)]));
  const worst = ranked[0]?.[0];
  const worstChart = (worst && charts.get(worst)) ?? [];
  return {
    worst: worstChart,
    others: cells.map((each) => ({
      type: 'fold',
      label: headingOf(each),
      blocks: [
        ...(each === worst && worstChart.length > 0
          ? [say('The chart of this case is shown above.', 'quiet')]
          : (charts.get(each) ?? [])),
        ...(each.system === null ? [effectsTable(each)] : systemTables(each)),
      ],
    })),
  };
}

/** Names a case with its count, and with any other reason why it broke. */
function headingOf(each: Contended): string {
  const why = each.failures[0]?.what ?? null;
  // A count of zero would make a broken case look quiet.
  const count = why === null || each.falseElections > 0 ? describeCount([each]) : null;
  const parts = [count, why, isTested(each) ? null : 'not fully tested'];
  return `${each.name}: ${parts.filter((part) => part !== null).join(', ')}`;
}

/** Tabulates what the load of a benchmark did in each turn. Returns nothing for a case without a load. */
export function loadEvidence(measured: CellResult): Block[] {
  const each = judge(measured);
  if (each.runs.length === 0) return [];
  return onPage(...(each.system === null ? [effectsTable(each)] : systemTables(each)));
}

type RunOfCase = readonly [Contended, Run];

/**
 * Orders runs from the worst: those that stopped serving, then by false elections, then those with a load, then by the
 * longest heartbeat gap or, for an external system, the write p99.
 */
function compare(a: RunOfCase, b: RunOfCase): number {
  const [first, second] = [a, b].map(
    ([{ suspicions, contention }, { run, heartbeatGaps, system, clients }]) => [
      Number(typeof system?.stoppedServing === 'string' || system?.severalLeaders !== undefined),
      system?.interruptions?.count ??
        suspicions.filter((election) => election.run === run && election.outcome !== 'saved').length,
      Number(contention !== 'none'),
      (system === undefined ? heartbeatGaps?.max : clients?.latency?.p99Ms) ?? 0,
    ],
  );
  return second?.map((value, at) => value - (first?.[at] ?? 0)).find((difference) => difference !== 0) ?? 0;
}

function chartOf({ name, of, runs }: Contended, { run, series, timeouts, durationMs }: Run): Block[] {
  if (series === undefined) return [];
  const elections = of.elections.filter((election) => election.run === run && election.atMs <= durationMs);
  const which = runs.length === 1 ? '' : `Run ${run}, the worst of ${runs.length}. `;
  return [
    {
      type: 'run',
      title: `Over time: ${name}`,
      note: `${which}Each step is ${inMs(series.stepMs)} long, and shows its worst node and the slowest write acknowledged in it. The report's table also counts failed writes, and writes and elections after the run.`,
      ...(elections.length > 0 && { hint: 'Select a triangle for the details of its election.' }),
      cases: [of.cell.name],
      x: 's into the run',
      series,
      // The timers of an external system cannot be seen.
      timeouts: of.cell.system === undefined ? timeouts : [],
      elections,
    },
  ];
}

/** Even without a false election, the longest stall shows which thread came closest to causing one. */
function effectsTable({ runs, of }: Contended): Block {
  if (of.cell.engine === 'simulation') return say(runs.map(({ evidence }) => `Load: ${evidence}.`).join(' '));
  return {
    type: 'table',
    head: ['Run', 'longest stall', 'measured effect'],
    rows: runs.map(({ run, longestStall, evidence }) => [
      String(run),
      longestStall === null ? 'none' : `${longestStall.thread}, ${inMs(longestStall.ms)}`,
      evidence,
    ]),
  };
}

/** Tabulates the start and the load of each run of an external system, and what each member used. */
function systemTables({ runs }: Contended): Block[] {
  return [
    {
      type: 'table',
      head: ['Run', 'time to start', 'measured effect'],
      rows: runs.map(({ run, system, evidence }) => [
        String(run),
        typeof system?.startMs === 'number' ? inMs(system.startMs) : '–',
        evidence,
      ]),
    },
    {
      type: 'table',
      head: ['Run', 'member', 'CPU, %', 'throttled time, %'],
      rows: runs.flatMap(({ run, system, durationMs }) =>
        (system?.members ?? []).map(({ id, cpuMs, throttledMs }) => [
          String(run),
          id,
          ...[cpuMs, throttledMs].map((ms) =>
            ms === null || durationMs === 0 ? '–' : formatPercent((100 * ms) / durationMs),
          ),
        ]),
      ),
    },
  ];
}
