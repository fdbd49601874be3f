/**
 * Renders a result as CSV, with one row for each election, throughput run or contention run. A new column goes last,
 * because scripts also read columns by position.
 */
import { stringify } from '../../base/libraries/csv-stringify.cjs';
import { cpuPercentOf, failedWritesOf, throttledPercentOf } from '../../lab/analysis/system-figures.js';
import { isFalseElection, isStalled, type Election } from '../../lab/result/election.js';
import type { Calls, CellResult, Result } from '../../lab/result/result.js';
import type { Run } from '../../lab/result/run.js';
import { median } from '../../lab/result/statistics.js';

const firstColumn = 'case';

/** A missing value is an empty field. */
type Row = Readonly<Record<string, string | number | boolean | null | undefined>>;

const rowsPerPiece = 5000;

/** Yields the text in pieces, because a million elections do not fit in one string. */
export function* csvOf({ experiment, cells }: Result): Generator<string> {
  const rowsOf =
    experiment === 'stress'
      ? contentionRows
      : cells.some(({ cell }) => cell.writes !== null)
        ? throughputRows
        : electionRows;
  // Excel reads a file without a byte order mark in the system's code page, and other readers trip over the mark.
  const bom = cells.some(({ cell }) =>
    /[^ -~]/u.test(JSON.stringify([cell.name, cell.varied, cell.cluster.voters])),
  );
  let columns: string[] | null = null;
  for (const [at, measured] of cells.entries()) {
    const { name, varied } = measured.cell;
    for (let from = 0; ; from += rowsPerPiece) {
      const rows = rowsOf(measured, from).map((row) => ({
        [firstColumn]: name || `case ${at + 1}`,
        ...varied,
        ...row,
      }));
      if (rows[0] === undefined) break;
      const header = columns === null;
      columns ??= Object.keys(rows[0]);
      yield stringify(rows, { columns, header, bom: bom && header, cast });
    }
  }
  if (columns === null) yield `${firstColumn}\n`;
}

/** Whether a file that begins with these Latin-1 characters was written by {@link csvOf}. */
export function isResultCsv(beginning: string): boolean {
  return /^(?:\u00EF\u00BB\u00BF)?case(?:\n$|,(?:.*,)?run,(?:election,falseElection|writesPerSecond|status,exerted),)/u.test(
    beginning,
  );
}

const cast = {
  boolean: String,
  number: (value: number): string => (Number.isFinite(value) ? String(Number(value.toFixed(6))) : ''),
  // A spreadsheet would run text that begins like a formula. The library's own guard also alters negative numbers.
  string: (text: string): string => (/^\s*[=+\-@＝＋－＠]/u.test(text) ? `'${text}` : text),
};

function electionRows({ cell, elections }: CellResult, from: number): Row[] {
  return elections.slice(from, from + rowsPerPiece).map((election, at) => {
    const { phases } = election;
    return {
      fault: cell.fault,
      run: election.run,
      election: from + at + 1,
      falseElection: isFalseElection(election),
      outcome: election.outcome,
      leader: election.leader,
      winner: election.winner,
      electedMs: election.electedMs,
      readyMs: election.readyMs,
      knownMs: election.knownMs,
      outageMs: election.outageMs,
      detectMs: phases?.detect,
      lostRoundsMs: phases?.lostRounds,
      preVoteMs: phases?.preVote,
      voteMs: phases?.vote,
      establishMs: phases?.establish,
      commitMs: phases?.ready,
      rounds: election.rounds,
      splitVotes: election.splitVotes,
      termSteps: election.termSteps,
      messages: election.messages,
      stalled: isStalled(election),
    };
  });
}

function throughputRows({ throughput }: CellResult, from: number): Row[] {
  return throughput
    .slice(from, from + rowsPerPiece)
    .map(({ run, writes, reads, newTerms, handovers, outageMs }) => ({
      run,
      ...columnsOf('write', writes),
      ...columnsOf('read', reads),
      newTerms,
      handovers,
      outageMs,
    }));
}

function contentionRows({ cell, runs, elections }: CellResult, from: number): Row[] {
  return runs.slice(from, from + rowsPerPiece).map((run) => {
    const figures = figuresOf(
      run,
      elections.filter((election) => election.run === run.run),
    );
    return {
      contention: cell.contention,
      run: run.run,
      status: run.missing?.type ?? 'measured',
      // A run without measurements holds zeros, which would pass for a stable cluster.
      ...(run.missing === null
        ? figures
        : Object.fromEntries(Object.keys(figures).map((name) => [name, null]))),
      reason: run.missing?.reason,
      handovers: run.missing === null ? run.handovers : null,
      writeP50Ms: run.clients?.latency?.p50Ms,
      writeP99Ms: run.clients?.latency?.p99Ms,
      writeMaxMs: run.clients?.latency?.maxMs,
      writesSent: run.clients?.sent,
      writesAcknowledged: run.clients?.acknowledged,
      ...(cell.system !== undefined && systemColumns(run)),
    };
  });
}

/** Empties the columns that cannot be seen from outside, and adds those of an external system. */
function systemColumns(run: Run): Row {
  const { system } = run;
  return {
    falseElections: null,
    falseElectionsPerMinute: null,
    saved: null,
    longestStallMs: null,
    writesFailed: failedWritesOf([run]),
    interruptions: system?.interruptions?.count,
    interruptionsExact: system?.interruptions?.exact,
    cpuPercent: cpuPercentOf([run]),
    throttledPercent: throttledPercentOf([run]),
    startMs: system?.startMs,
    stoppedServing: system?.stoppedServing,
  };
}

function figuresOf(run: Run, elections: readonly Election[]): Row {
  const during = elections.filter(({ atMs }) => atMs < run.relievedMs);
  const falseElections = during.filter(isFalseElection).length;
  const latencies = during.flatMap(({ fault, electedMs }) => (fault === null ? [] : (electedMs ?? Infinity)));
  return {
    exerted: run.exerted,
    measuredMs: run.durationMs,
    falseElections,
    falseElectionsPerMinute: (60_000 * falseElections) / run.durationMs,
    saved: during.filter(({ outcome }) => outcome === 'saved').length,
    nearMisses: run.nearMisses,
    withoutLeaderMs: run.withoutLeaderMs,
    longestWaitMs: run.clients?.longestWaitMs,
    outageMs: run.clients?.outageMs,
    longestGapShare: run.heartbeatGaps?.max,
    longestStallMs: run.longestStall?.ms ?? 0,
    faults: latencies.length,
    unelected: latencies.filter((ms) => ms === Infinity).length,
    electedP50Ms: latencies.length === 0 ? null : median(latencies),
    violations: run.violations,
  };
}

function columnsOf(kind: 'write' | 'read', calls: Calls): Row {
  return {
    [`${kind}sPerSecond`]: calls.perSecond,
    [`${kind}P50Ms`]: calls.ms.p50,
    [`${kind}P99Ms`]: calls.ms.p99,
    [`${kind}MaxMs`]: calls.ms.max,
    [`${kind}LongestGapMs`]: calls.longestGapMs,
    [`${kind}sOfferedPerSecond`]: calls.offeredPerSecond,
    [`${kind}sRefused`]: calls.refusedMs?.count ?? 0,
  };
}
