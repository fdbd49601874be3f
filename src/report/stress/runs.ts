/** The part of the `stress` report that shows the course of each run over time. */
import type { CellResult } from '../../lab/result/format/result.js';
import type { Run } from '../../lab/result/format/run.js';
import { describeCase } from '../../lab/verdict/outcome-words.js';
import { inMs } from '../../base/text/format.js';
import { onPage, say, type Block } from '../blocks.js';
import { judge, type Contended } from './cases.js';
import { worstTable } from './causes.js';
import { formatPercent } from './table.js';

/** A chart adds about 50 kB to the page. Beyond this number, only the worst cases get one. */
const maxCharts = 50;

/**
 * Returns the chart of the worst run of all, and one fold per case with the chart of its worst run, its worst
 * false elections and the measured effect of each run.
 */
export function runBlocks(cells: readonly Contended[]): { worst: Block[]; others: Block[] } {
  const ranked = worstRuns(cells).toSorted(compare);
  const charts = new Map<Contended, Block[]>();
  for (const { judged, run } of ranked.slice(0, maxCharts)) charts.set(judged, chartOf(judged, run));
  const worstCase = ranked[0]?.judged;
  const worstChart = (worstCase && charts.get(worstCase)) ?? [];
  const folds = cells.map((judged): Block => {
    const isShownAbove = judged === worstCase && worstChart.length > 0;
    const blocks: Block[] = [];
    if (isShownAbove) blocks.push(say('The chart of this case is shown above.', 'quiet'));
    else blocks.push(...(charts.get(judged) ?? []));
    blocks.push(...worstTable([judged]), ...runTables(judged));
    return { type: 'fold', label: `${judged.name}: ${describeCase(judged.of)}`, blocks };
  });
  return { worst: worstChart, others: folds };
}

/** Returns the worst run of each case that has a run. */
function worstRuns(cases: readonly Contended[]): RunOfCase[] {
  const worst: RunOfCase[] = [];
  for (const judged of cases) {
    const runs = judged.runs.map((run) => ({ judged, run }));
    const [worstRun] = runs.toSorted(compare);
    if (worstRun !== undefined) worst.push(worstRun);
  }
  return worst;
}

/** Tabulates the false elections of a benchmark, and what its load did in each turn. A case without a load has neither. */
export function loadEvidence(measured: CellResult): Block[] {
  const judged = judge(measured);
  if (judged.runs.length === 0) return [];
  return onPage(...worstTable([judged]), ...runTables(judged));
}

interface RunOfCase {
  readonly judged: Contended;
  readonly run: Run;
}

/**
 * Orders runs from the worst: those that stopped serving, then by false elections, then those with a load, then by the
 * longest heartbeat gap or, for an external system, the write p99.
 */
function compare(a: RunOfCase, b: RunOfCase): number {
  const first = severityOf(a);
  const second = severityOf(b);
  for (const [at, value] of second.entries()) {
    const difference = value - (first[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Returns the figures that {@link compare} goes by, the most important first. */
function severityOf({ judged, run }: RunOfCase): number[] {
  const { system, heartbeatGaps, clients } = run;
  const isBroken = typeof system?.stoppedServing === 'string' || system?.severalLeaders !== undefined;
  const falseElections = judged.suspicions.filter(
    (election) => election.run === run.run && election.outcome !== 'saved',
  );
  const losses = system?.interruptions?.count ?? falseElections.length;
  const isLoaded = judged.contention !== 'none';
  const delayMs = system === undefined ? heartbeatGaps?.max : clients?.latency?.p99Ms;
  return [Number(isBroken), losses, Number(isLoaded), delayMs ?? 0];
}

function chartOf({ name, of: result, runs }: Contended, { run, series, timeouts, durationMs }: Run): Block[] {
  if (series === undefined) return [];
  const elections = result.elections.filter(
    (election) => election.run === run && election.atMs <= durationMs,
  );
  const which = runs.length === 1 ? '' : `Run ${run}, the worst of ${runs.length}. `;
  const chart: Block = {
    type: 'run',
    title: `Over time: ${name}`,
    note: `${which}Each step is ${inMs(series.stepMs)} long, and shows its worst node and the slowest write acknowledged in it. The report's table also counts failed writes, and writes and elections after the run.`,
    cases: [result.cell.name],
    x: 's into the run',
    series,
    // The timers of an external system cannot be seen.
    timeouts: result.cell.system === undefined ? timeouts : [],
    elections,
  };
  if (elections.length === 0) return [chart];
  return [{ ...chart, hint: 'Select a triangle for the details of its election.' }];
}

function runTables(judged: Contended): Block[] {
  return judged.system === null ? [effectsTable(judged)] : systemTables(judged);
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
          formatTimeShare(cpuMs, durationMs),
          formatTimeShare(throttledMs, durationMs),
        ]),
      ),
    },
  ];
}

function formatTimeShare(ms: number | null, durationMs: number): string {
  if (ms === null || durationMs === 0) return '–';
  return formatPercent((100 * ms) / durationMs);
}
