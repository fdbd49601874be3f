/**
 * Renders a result as CSV, with one row for each election, throughput run or contention run. A new column goes last,
 * because scripts also read columns by position.
 */
import { stringify } from '../../base/libraries/csv-stringify.cjs';
import { electionFigures } from '../../lab/result/figures/election-figures.js';
import { isFalseElection, isStalled } from '../../lab/result/format/election.js';
import { asksForStability } from '../../lab/result/figures/false-elections.js';
import { withLabels } from '../../lab/result/cases/labels.js';
import { campaignOf } from '../../lab/result/figures/latency.js';
import { casesOutsideLayout, layoutOf } from '../../lab/result/cases/layout.js';
import type { Calls, CellResult, Result } from '../../lab/result/format/result.js';
import { appliesTo, runFigures, samplesOf, valueInRun } from '../../lab/result/figures/run-figures.js';
import { isWatched, rateOf } from '../false-election-rate.js';
import { areExternal } from '../setup/external.js';
import { modelCaveat } from '../setup/model-caveat.js';

const firstColumn = 'case';
/** These columns of an election also follow those of the runs, in a result that has both. */
const lastColumns = [
  'firstElectedMs',
  'campaignMs',
  'caveat',
  'stabilityMs',
  'stabilityFalseElections',
  'falseElectionsPerHour',
];

/** A missing value is an empty field. */
type Row = Readonly<Record<string, string | number | boolean | null | undefined>>;

/** The part of a case that becomes rows. */
interface Piece {
  /** Selects the elections or runs. Undefined gives a row that serves only for the names of its columns. */
  readonly select: <Item>(items: readonly Item[]) => (Item | undefined)[];
  /** The index of the first selected item. */
  readonly from: number;
  /** All cases of the result, which share their columns. */
  readonly cells: readonly CellResult[];
}

const rowsPerPiece = 5000;

/** Yields the text in pieces, because a million elections do not fit in one string. */
export function* csvOf(given: Result): Generator<string> {
  // The varied options have columns of their own, but only the label tells two adapters of one name apart.
  const result = areExternal(given.cells) ? withLabels(given) : given;
  const { cells } = result;
  const hasCaveats = modelCaveat(cells).length > 0;
  const hasStability = cells.some(asksForStability);
  const others = casesOutsideLayout(result);
  const usualRows = rowsFor(result);
  const otherRows = rowsFor({ ...result, cells: others });
  const rowsOf = (
    measured: CellResult,
    from: number,
    select: Piece['select'] = (items) => items.slice(from, from + rowsPerPiece),
  ): Row[] => {
    const { name, varied } = measured.cell;
    const [caveat] = modelCaveat([measured]);
    const labels = { [firstColumn]: name || `case ${cells.indexOf(measured) + 1}`, ...varied };
    return (others.includes(measured) ? otherRows : usualRows)(measured, { select, from, cells }).map(
      (row) => ({
        ...labels,
        ...row,
        ...(hasCaveats && { caveat }),
        ...(hasStability && stabilityColumns(measured)),
      }),
    );
  };
  const columnsFor = (some: readonly CellResult[]): string[] => {
    for (const measured of some) {
      const [row] = rowsOf(measured, 0);
      if (row !== undefined) return Object.keys(row);
    }
    return some
      .slice(0, 1)
      .flatMap((measured) => rowsOf(measured, 0, () => [undefined]).flatMap(Object.keys));
  };
  const all = new Set([cells.filter((each) => !others.includes(each)), others].flatMap(columnsFor));
  // Only these experiments plot the time until any node was elected.
  if (!['figure-16', 'wide-area'].includes(layoutOf(result))) all.delete('firstElectedMs');
  const columns = [...all].toSorted((a, b) => lastColumns.indexOf(a) - lastColumns.indexOf(b));
  // Excel reads a file without a byte order mark in the system's code page, and other readers trip over the mark.
  const bom = cells.some(({ cell }) =>
    /[^ -~]/u.test(JSON.stringify([cell.name, cell.varied, cell.cluster.voters])),
  );
  let header = true;
  for (const measured of cells) {
    for (let from = 0; ; from += rowsPerPiece) {
      const rows = rowsOf(measured, from);
      if (rows.length === 0) break;
      yield stringify(rows, { columns, header, bom: bom && header, cast });
      header = false;
    }
  }
  if (header) yield stringify([], { columns: cells.length === 0 ? [firstColumn] : columns, header });
}

function rowsFor(result: Result): typeof contentionRows {
  if (layoutOf(result) === 'stress') return contentionRows;
  return result.cells.some(({ cell }) => cell.writes !== null) ? throughputRows : electionRows;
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

/** The order of the measured columns of an election. A figure that is not listed follows them. */
const electionColumns: Row = Object.fromEntries(
  `electedMs readyMs knownMs outageMs detectMs lostRoundsMs preVoteMs voteMs establishMs commitMs rounds splitVotes
  termSteps messages stalled`
    .split(/\s+/u)
    .map((column) => [column, null]),
);

function electionRows({ cell, elections }: CellResult, { select, from }: Piece): Row[] {
  return select(elections).map((election, at) => {
    const phases = election?.phases;
    const row: Record<string, Row[string]> = {
      fault: cell.fault,
      run: election?.run,
      election: from + at + 1,
      falseElection: election && isFalseElection(election),
      outcome: election?.outcome,
      leader: election?.leader,
      winner: election?.winner,
      ...electionColumns,
      detectMs: phases?.detect,
      lostRoundsMs: phases?.lostRounds,
      preVoteMs: phases?.preVote,
      voteMs: phases?.vote,
      establishMs: phases?.establish,
      commitMs: phases?.ready,
      stalled: election && isStalled(election),
      firstElectedMs: election?.firstElectedMs,
      campaignMs: election && campaignOf(election),
    };
    for (const { field, inCsv } of electionFigures) if (inCsv) row[field] = election?.[field];
    return row;
  });
}

/** The false elections of a simulation have no rows of their own, so each row of the case repeats their total. */
function stabilityColumns(measured: CellResult): Row {
  const { stability } = measured;
  return {
    stabilityMs: stability?.durationMs,
    stabilityFalseElections: stability?.falseElections,
    falseElectionsPerHour: isWatched(measured) ? rateOf(measured) : undefined,
  };
}

function throughputRows({ cell, runs, throughput }: CellResult, { select }: Piece): Row[] {
  return select(throughput).map((each) => ({
    run: each?.run,
    ...(cell.contention !== null && { exerted: runs.find(({ run }) => run === each?.run)?.exerted }),
    ...columnsOf('write', each?.writes),
    ...columnsOf('read', each?.reads),
    newTerms: each?.newTerms,
    handovers: each?.handovers,
    outageMs: each?.outageMs,
  }));
}

const runColumns = `exerted measuredMs falseElections falseElectionsPerMinute saved nearMisses withoutLeaderMs
  longestWaitMs outageMs longestGapShare longestStallMs faults unelected electedP50Ms violations reason handovers
  writeP50Ms writeP99Ms writeMaxMs writesSent writesAcknowledged`;

/** The order of the measured columns for each kind of contention run. A figure that is not listed follows them. */
const contentionColumns = {
  cluster: runColumns,
  recovery: `${runColumns} recoveryFalseElections`,
  system: `${runColumns} writesFailed interruptions interruptionsExact cpuPercent throttledPercent startMs
  stoppedServing failedAttempts clientLateP99Ms severalLeaders notTested`,
};

function contentionRows(measured: CellResult, { select, cells }: Piece): Row[] {
  const { cell } = measured;
  const isSystem = cell.system !== undefined;
  const figures = runFigures.filter((figure) => cells.some((each) => appliesTo(figure, each)));
  const ofCluster = cells.some((each) => each.cell.recovery) ? 'recovery' : 'cluster';
  const columns = contentionColumns[isSystem ? 'system' : ofCluster].split(/\s+/u);
  return select(samplesOf(measured)).map((sample) => {
    const { run, missing, exerted, system } = sample?.runs[0] ?? {};
    const values = figures.map((figure) => [
      figure.column,
      sample !== undefined && appliesTo(figure, measured) ? valueInRun(figure, sample) : null,
    ]);
    return {
      contention: cell.contention,
      run,
      status: missing?.type ?? 'measured',
      ...Object.fromEntries(columns.map((column) => [column, null])),
      ...Object.fromEntries(values),
      exerted: missing === null ? exerted : null,
      reason: missing?.reason,
      ...(isSystem && {
        interruptionsExact: system?.interruptions?.exact,
        stoppedServing: system?.stoppedServing,
        severalLeaders: system?.severalLeaders?.members.join(' '),
        notTested: system?.notTested,
      }),
    };
  });
}

function columnsOf(kind: 'write' | 'read', calls: Calls | undefined): Row {
  return {
    [`${kind}sPerSecond`]: calls?.perSecond,
    [`${kind}P50Ms`]: calls?.ms.p50,
    [`${kind}P99Ms`]: calls?.ms.p99,
    [`${kind}MaxMs`]: calls?.ms.max,
    [`${kind}LongestGapMs`]: calls?.longestGapMs,
    [`${kind}sOfferedPerSecond`]: calls?.offeredPerSecond,
    [`${kind}sRefused`]: calls?.refusedMs?.count ?? 0,
  };
}
