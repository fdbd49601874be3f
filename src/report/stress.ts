/**
 * The `stress` report: false elections under contention, their causes, and election latency after injected
 * faults.
 */
import type { BlameCause, Election } from '../lab/result/election.js';
import { explain } from '../lab/analysis/explain.js';
import type { Run } from '../lab/result/run.js';
import type { CellResult, Result } from '../lab/result/result.js';
import { median } from '../lab/result/statistics.js';
import { inMs, listed } from '../text/format.js';
import { onPage, say, type Block, type Line, type Report } from './blocks.js';
import { describeFault, conditions, warnings } from './conditions.js';
import { cellCurves, rangesChart, timesTable } from './shared.js';
import { causeWords, counted, digits, outcomeWords, percent } from './words.js';

/** One benchmark case with its completed runs. */
interface Contended {
  readonly name: string;
  readonly of: CellResult;
  readonly runs: readonly Run[];
  /** The elections that started without an injected fault. */
  readonly falseElections: readonly Election[];
}

export function stressReport(result: Result): Report {
  const cells = result.cells.map((of): Contended => ({
    name: of.cell.name,
    of,
    runs: of.runs.filter(({ missing }) => missing === null),
    falseElections: of.elections.filter(({ fault }) => fault === null),
  }));
  const measured = cells.filter(({ runs }) => runs.length > 0);
  const broken = cells
    .filter(({ runs }) => runs.some(({ violations }) => violations > 0))
    .map(({ name }) => name);
  return {
    title: 'Leader stability under contention',
    cells: result.cells,
    blocks: [
      ...(broken.length === 0
        ? []
        : [say(`SAFETY VIOLATION: two leaders in one term under ${listed(broken)}.`, 'bad')]),
      ...warnings(result),
      say(headline(measured), 'answer'),
      ...cells.flatMap(ineffectiveContentionWarnings),
      eventsTable(measured),
      causesTable(measured),
      ...worstTable(measured),
      ...(measured.some(({ of }) => of.cell.fault !== null) ? [say(describeFault(result.cells))] : []),
      ...timesTable(
        'Election latency after a fault, ms',
        measured.flatMap(({ name, of }) => [
          [name, of.summary.electedMs],
          [name === 'none' ? 'none, recovery period' : `${name}, recovery period`, of.summary.recoveredMs],
        ]),
      ),
      ...heartbeatGapChart(measured),
      ...onPage(
        ...(measured.some(({ falseElections }) => falseElections.length > 0)
          ? [marksChart(measured), causesChart(measured)]
          : []),
        ...cellCurves(result.cells),
        ...timeoutsChart(measured),
        {
          type: 'table',
          head: ['Contention', 'longest stall', 'measured effect'],
          rows: measured.map(({ name, runs }) => [name, longestStall(runs), runs[0]?.evidence ?? '']),
        },
      ),
      ...conditions(result),
    ],
  };
}

function headline(cells: readonly Contended[]): string {
  const sum = (of: 'falseElections' | 'byHost'): number =>
    cells.reduce((all, each) => all + each.of.summary[of], 0);
  const [worst] = cells.toSorted((a, b) => b.of.summary.falseElections - a.of.summary.falseElections);
  if (worst === undefined) return 'Nothing was measured.';
  const [all, most, byHost] = [sum('falseElections'), worst.of.summary.falseElections, sum('byHost')];
  if (all === 0) {
    const effective = cells.filter(
      ({ name, runs }) => name !== 'none' && runs.some(({ exerted }) => exerted),
    );
    const names = effective.length > 3 ? `any of ${effective.length} kinds of contention` : listed(effective.map(({ name }) => name)); // prettier-ignore
    return effective.length === 0
      ? 'No false elections (no contention was in effect).'
      : `No false elections under ${names}.`;
  }
  const where = `${most === all ? '' : `${most} of them `}${worst.name === 'none' ? 'without contention' : `under ${worst.name}`}`;
  const host = byHost === 0 ? '' : ` Machine stalls caused ${byHost} of ${all}.`;
  return `${counted(all, 'false election')}, ${where}.${host}`;
}

/**
 * Warns about runs that failed or whose contention did not take effect, so that they do not look like runs
 * that the cluster withstood.
 */
function ineffectiveContentionWarnings({ name, of, runs }: Contended): Block[] {
  const missing = of.runs.flatMap((run) => run.missing?.reason ?? []);
  const idle = name === 'none' ? [] : runs.filter(({ exerted }) => !exerted).map(({ evidence }) => evidence);
  const warn = (what: string, reasons: readonly string[]): Block[] =>
    reasons.length === 0
      ? []
      : [
          say(
            `${name}: ${what} in ${reasons.length} of ${counted(of.runs.length, 'run')}: ${reasons[0]}.`,
            'warning',
          ),
        ];
  return [
    ...warn('nothing was measured', missing),
    ...warn(
      name.includes('+')
        ? 'at least one part of the contention did not take effect'
        : 'the contention stayed below its target level',
      idle,
    ),
  ];
}

function eventsTable(cells: readonly Contended[]): Block {
  const hasClients = cells.some(({ of }) => of.cell.clients !== null);
  return {
    type: 'table',
    head: ['Contention', 'false elections', 'averted by pre-vote', 'near misses', 'no leader, ms'].concat(
      hasClients ? 'max client wait, ms' : [],
    ),
    rows: cells.map(({ name, of, runs }) => {
      const sum = (part: (run: Run) => number): number => runs.reduce((all, run) => all + part(run), 0);
      const longestWaitMs = Math.max(...runs.map(({ clients }) => clients?.longestOutageMs ?? 0));
      // Client waits shorter than the election timeout are not recorded.
      const wait = longestWaitMs === 0 ? `<${of.cell.cluster.electionTimeoutMs}` : digits(longestWaitMs);
      const counts = [
        of.summary.falseElections,
        of.summary.saved,
        sum((run) => run.nearMisses),
        sum((run) => run.withoutLeaderMs),
      ];
      return [name, ...counts.map(digits), ...(hasClients ? [wait] : [])];
    }),
    note:
      'False election: an election with no fault injected. Averted by pre-vote: a follower timed out, but its pre-vote failed. ' +
      'Near miss: a heartbeat arrived in time, but after 80 % or more of ' +
      'the election timeout. No leader: total time in which no leader had a quorum, even if the same leader then continued.',
  };
}

/**
 * Names the thread with the longest stall. Even without a false election, this shows which thread came
 * closest to causing one.
 */
function longestStall(runs: readonly Run[]): string {
  const [longest] = runs.flatMap((run) => run.longestStall ?? []).toSorted((a, b) => b.ms - a.ms);
  return longest === undefined ? 'none' : `${longest.thread}, ${inMs(longest.ms)}`;
}

function causesTable(cells: readonly Contended[]): Block {
  const elections = cells.flatMap(({ falseElections }) => falseElections);
  const outcomes = Object.entries(outcomeWords).filter(([outcome]) =>
    elections.some((each) => each.outcome === outcome),
  );
  if (elections.length === 0) return say('No follower suspected a healthy leader.', 'good');
  return {
    type: 'table',
    head: ['Why the leader was suspected', ...outcomes.map(([, words]) => words), 'share'],
    rows: causesOf(elections).map((cause) => {
      const own = elections.filter(({ blame }) => blame?.cause === cause);
      const counts = outcomes.map(([outcome]) =>
        String(own.filter((each) => each.outcome === outcome).length),
      );
      return [causeWords[cause][1], ...counts, percent(own.length / elections.length)];
    }),
  };
}

/** Returns the causes that occurred, most frequent first, with `unknown` last. */
function causesOf(elections: readonly Election[]): BlameCause[] {
  const count = (cause: BlameCause): number => elections.filter(({ blame }) => blame?.cause === cause).length;
  return (Object.keys(causeWords) as BlameCause[])
    .filter((cause) => count(cause) > 0)
    .toSorted((a, b) => Number(a === 'unknown') - Number(b === 'unknown') || count(b) - count(a));
}

/** Lists the three worst false elections: leader changes first, then by how long the cause lasted. */
function worstTable(cells: readonly Contended[]): Block[] {
  const worst = cells
    .flatMap(({ name, of, falseElections }) => falseElections.map((election) => ({ name, of, election })))
    .toSorted((a, b) => rankOf(a.election) - rankOf(b.election))
    .slice(0, 3);
  if (worst.length === 0) return [];
  return [
    {
      type: 'table',
      head: ['Worst cases', 'contention', 'what happened'],
      rows: worst.map(({ name, of, election }) => [
        `Election ${of.elections.indexOf(election) + 1}`,
        name,
        explain(election, of).sentence,
      ]),
      opens: worst.map(({ election }) => election),
    },
  ];
}

function rankOf({ outcome, blame }: Election): number {
  return 1e9 * Object.keys(outcomeWords).indexOf(outcome) - (blame?.forMs ?? 0);
}

function marksChart(cells: readonly Contended[]): Block {
  return {
    type: 'marks',
    title: 'When the leader was suspected',
    note: 'The shape shows the outcome. The letter and colour show the cause.',
    x: 's into the run',
    y: null,
    strips: cells.map(({ name, falseElections }) => ({
      label: name,
      marks: falseElections.map((election) => ({ x: election.atMs / 1000, election })),
    })),
  };
}

function causesChart(cells: readonly Contended[]): Block {
  const parts = causesOf(cells.flatMap(({ falseElections }) => falseElections));
  return {
    type: 'bars',
    title: 'Why the leader was suspected',
    note: 'Injected faults are excluded.',
    x: 'times',
    parts,
    bars: cells.map(({ name, falseElections }) => ({
      label: name,
      sizes: parts.map((part) => falseElections.filter(({ blame }) => blame?.cause === part).length),
    })),
  };
}

function heartbeatGapChart(cells: readonly Contended[]): Block[] {
  return rangesChart({
    title: 'Gaps between heartbeats at the followers',
    note: 'A gap longer than the election timeout can start an election.',
    x: '% of the election timeout',
    limit: { at: 100, label: 'election timeout' },
    rows: cells.flatMap(({ name, runs }) => {
      const gaps = runs.flatMap(({ heartbeatGaps }) => heartbeatGaps ?? []);
      if (gaps.length === 0) return [];
      const all = (of: 'p50' | 'p90' | 'max'): number[] => gaps.map((gap) => 100 * gap[of]);
      const p50 = median(all('p50'));
      // Start the range at the median, because short heartbeat gaps are of no interest.
      const summary = { min: p50, p50, p90: Math.max(...all('p90')), max: Math.max(...all('max')) };
      return [{ label: name, summary }];
    }),
  });
}

/**
 * Charts the adaptive election timeout during the first run of each case. Returns nothing if the timeout is
 * fixed.
 */
function timeoutsChart(cells: readonly Contended[]): Block[] {
  if (cells.every(({ of }) => of.cell.cluster.adaptiveTimeout === null)) return [];
  const lines = cells.map(({ name, runs: [run] }, series): Line => {
    const points =
      run?.timeouts.map(({ atMs, electionTimeoutMs }) => [atMs / 1000, electionTimeoutMs] as const) ?? [];
    return { label: name, series, origin: 'measured', points };
  });
  const [title, note] = [
    'Adaptive election timeout over time',
    'The timeout rises when delays are observed, then decays slowly.',
  ];
  return [{ type: 'lines', title, note, x: 's into the run', y: 'ms', lines }];
}
