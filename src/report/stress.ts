/**
 * The `stress` report: false elections under contention, their causes, and election latency after injected
 * faults.
 */
import type { BlameCause, Election } from '../lab/result/election.js';
import { explain } from '../lab/analysis/explain.js';
import type { Run } from '../lab/result/run.js';
import type { Result } from '../lab/result/result.js';
import { listed } from '../text/format.js';
import { onPage, say, type Block, type Report } from './blocks.js';
import { describeFault, conditions, warnings } from './setup/conditions.js';
import { cellCurves, timesTable } from './shared.js';
import { closestCall, describeProof, judge, worstFirst, type Contended } from './stress-cases.js';
import { gridChart, gridOf, shortNameOf, smallestTimeouts, type Grid } from './stress-grid.js';
import { runBlocks } from './stress-runs.js';
import { causeWords, counted, digits, optionWords, outcomeWords, percent } from './words.js';

/** The number of false elections that the report explains in words. */
const maxExplained = 3;
/** Next to a grid, a table of more cases is folded. */
const maxOpenRows = 12;

export function stressReport(result: Result): Report {
  const cells = result.cells.map(judge);
  const measured = cells.filter(({ runs }) => runs.length > 0);
  const broken = cells
    .filter(({ runs }) => runs.some(({ violations }) => violations > 0))
    .map(({ name }) => name);
  const grid = measured.length === 0 ? null : gridOf(cells);
  const smallest = grid && smallestTimeouts(grid, result.complete);
  const figures = eventsTable(measured, grid);
  const isFolded = grid !== null && measured.length > maxOpenRows;
  const faulted = measured.filter(({ of }) => of.cell.fault !== null).map(({ of }) => of);
  const { worst, others } = runBlocks(measured);
  return {
    title: 'Leader stability under contention',
    cells: result.cells,
    blocks: [
      ...(broken.length === 0
        ? []
        : [say(`SAFETY VIOLATION: two leaders in one term under ${listed(broken)}.`, 'bad')]),
      ...warnings(result),
      say(smallest?.headline ?? headline(cells), 'answer'),
      ...untestedWarnings(cells),
      ...(grid === null
        ? [...figures, ...worst, ...proofOf(cells)]
        : [
            gridChart(grid),
            ...(smallest === null ? [] : [smallest.table]),
            ...proofOf(cells),
            ...worst,
            ...(isFolded ? [] : figures),
          ]),
      ...worstTable(measured),
      ...causesTable(measured),
      ...(faulted.length > 0 ? [say(describeFault(faulted))] : []),
      ...timesTable(
        'Election latency after a fault, ms',
        measured.flatMap(({ name, of }) => [
          [name, of.summary.electedMs],
          [`${name}, recovery period`, of.summary.recoveredMs],
        ]),
      ),
      ...onPage(...cellCurves(result.cells)),
      ...(measured.length === 0 ? [] : onPage({ type: 'heading', text: 'Each case in detail' })),
      ...(isFolded ? [{ type: 'fold', label: 'Figures of all cases', blocks: figures } as const] : []),
      ...others,
      ...conditions(result),
    ],
  };
}

function headline(cells: readonly Contended[]): string {
  if (cells.every(({ runs }) => runs.length === 0)) return 'Nothing was measured.';
  const sum = (of: 'falseElections' | 'byHost'): number =>
    cells.reduce((all, each) => all + each.of.summary[of], 0);
  const [worst] = cells.toSorted((a, b) => b.of.summary.falseElections - a.of.summary.falseElections);
  const untested = cells.filter(({ verdict }) => verdict === 'ineffective' || verdict === 'unmeasured');
  const caveat =
    untested.length === 0 ? '' : ` Not fully tested: ${namesOf(untested, counted(untested.length, 'case'))}.`;
  const [all, most, byHost] = [sum('falseElections'), worst?.of.summary.falseElections, sum('byHost')];
  if (all === 0 || worst === undefined) {
    const held = cells.filter(({ contention, verdict }) => contention !== 'none' && verdict === 'held');
    if (held.length > 0) {
      const kinds =
        new Set(held.map(({ contention }) => contention)).size === held.length
          ? 'kinds of contention'
          : 'cases with contention';
      return `No false elections under ${namesOf(held, `${untested.length === 0 ? 'any of ' : ''}${held.length} ${kinds}`)}${marginOf(held)}.${caveat}`;
    }
    return untested.length === 0
      ? `No false elections (no contention was in effect)${marginOf(cells)}.`
      : `Inconclusive.${caveat}`;
  }
  const place =
    worst.contention === 'none'
      ? `without contention${worst.name === 'none' ? '' : ` (${worst.name})`}`
      : `under ${worst.name}`;
  const host = byHost === 0 ? '' : ` Machine stalls caused ${byHost} of ${all}.`;
  return `${counted(all, 'false election')}, ${most === all ? '' : `${most} of them `}${place}.${host}${caveat}`;
}

function marginOf(held: readonly Contended[]): string {
  const call = closestCall(held);
  return call === null ? '' : `, but ${call.text}${held.length > 1 ? ` (${call.of.name})` : ''}`;
}

/** Says what the cases without a false election prove, unless only the baseline of a load is among them. */
function proofOf(cells: readonly Contended[]): Block[] {
  const loaded = cells.filter(({ contention }) => contention !== 'none');
  const quiet = (loaded.length > 0 ? loaded : cells).filter(
    ({ verdict }) => verdict === 'held' || verdict === 'ineffective',
  );
  return quiet.length === 0 ? [] : [say(describeProof(Math.min(...quiet.map(({ minutes }) => minutes))))];
}

/** Lists the names of a few cases, and returns `summary` for more. */
function namesOf(cells: readonly Contended[], summary: string): string {
  const hasCommas = cells.some(({ name }) => name.includes(','));
  return cells.length > (hasCommas ? 1 : 3) ? summary : listed(cells.map(({ name }) => name));
}

/**
 * Warns about runs that failed or whose contention did not take effect, so that they do not look like runs
 * that the cluster withstood. The cases of one contention share their warnings.
 */
function untestedWarnings(cells: readonly Contended[]): Block[] {
  return [...new Set(cells.map(({ contention }) => contention))].flatMap((contention) => {
    const own = cells.filter((each) => each.contention === contention);
    const runs = own.flatMap(({ of }) => of.runs);
    const name = own.length === 1 ? own[0]?.name : contention;
    const warn = (what: string, reasons: readonly string[], remedy = ''): Block[] =>
      reasons.length === 0
        ? []
        : [
            say(
              `${name}: ${what} in ${reasons.length} of ${counted(runs.length, 'run')}: ${reasons[0]}.${remedy}`,
              'warning',
            ),
          ];
    const missing = runs.flatMap((run) => run.missing?.reason ?? []);
    const idle = runs
      .filter((run) => contention !== 'none' && run.missing === null && !run.exerted)
      .map(({ evidence }) => evidence);
    return [
      ...[...new Set(missing)].slice(0, maxExplained).flatMap((reason) =>
        warn(
          'nothing was measured',
          missing.filter((each) => each === reason),
        ),
      ),
      ...warn(
        contention.includes('+')
          ? 'at least one part of the contention did not take effect'
          : 'the contention stayed below its target level',
        idle,
        /^quota:[^+]*$/iu.test(contention)
          ? ` The cluster alone needs less CPU than the quota allows. If your service uses the quota up, test that with \`--contention ${contention}+burners:2\`.`
          : '',
      ),
    ];
  });
}

/** A column of the table of figures. Without `isKept`, it is left out if it is 0 or empty in every case. */
interface Column {
  readonly head: string;
  readonly note: string;
  readonly of: (each: Contended) => string;
  readonly isKept?: true;
}

function sumOf({ runs }: Contended, part: (run: Run) => number): string {
  return digits(runs.reduce((all, run) => all + part(run), 0));
}

const columns: readonly Column[] = [
  {
    head: 'false elections',
    note: 'False election: an election with no fault injected.',
    of: ({ of }) => digits(of.summary.falseElections),
    isKept: true,
  },
  {
    head: 'averted by pre-vote',
    note: 'Averted by pre-vote: a follower timed out, but its pre-vote failed.',
    of: ({ of }) => digits(of.summary.saved),
  },
  {
    head: 'handovers',
    note: 'Handover: the leader transferred leadership of its own accord, as to a node with a higher priority.',
    of: (each) => sumOf(each, (run) => run.handovers ?? 0),
  },
  {
    head: 'near misses',
    note: 'Near miss: a heartbeat arrived in time, but after 80 % or more of the election timeout.',
    of: (each) => sumOf(each, (run) => run.nearMisses),
  },
  {
    head: 'max gap, % of timeout',
    note: 'Gap: how long a follower ran without hearing from the leader; * if a gap ended in a timeout.',
    of: longestGap,
  },
  {
    head: 'no leader, ms',
    note: 'No leader: total time in which no leader could reach a quorum.',
    of: (each) => sumOf(each, (run) => run.withoutLeaderMs),
  },
  { head: 'max client wait, ms', note: '', of: longestWait },
];

/** Tabulates the figures of each case, without the columns that hold only zeros. */
function eventsTable(cells: readonly Contended[], grid: Grid | null): Block[] {
  if (cells.length === 0) return [];
  const shown = columns.filter(
    ({ of, isKept }) => isKept ?? cells.some((each) => !['', '0'].includes(of(each))),
  );
  const notes = shown.map(({ note }) => note).filter((note) => note !== '');
  notes.push(...hiddenGapNote(cells));
  if (cells.some(({ of }) => of.cell.fault !== null))
    notes.push(
      'The injected faults add to the time without a leader and to the client wait, but not to the gaps.',
    );
  return [
    {
      type: 'table',
      head: [
        grid === null ? 'Contention' : `Contention, ${optionWords(grid.option).words}`,
        ...shown.map(({ head }) => head),
      ],
      rows: cells.map((each) => [
        grid === null ? each.name : shortNameOf(each, grid),
        ...shown.map(({ of }) => of(each)),
      ]),
      note: notes.join(' '),
    },
  ];
}

/** Names the longest gap that exceeded the timeout without counting, because the follower itself was stalled. */
function hiddenGapNote(cells: readonly Contended[]): string[] {
  const hidden = cells.flatMap(({ name, of, runs }) =>
    runs.flatMap(({ series }) => {
      const [ms = 0, countedMs = 0] = [series?.sharedGapMs, series?.gapMs].map((all = []) =>
        Math.max(0, ...all.map((each) => each ?? 0)),
      );
      return ms > Math.max(of.cell.cluster.electionTimeoutMs, 1.1 * countedMs) ? [{ name, ms }] : [];
    }),
  );
  const [longest] = hidden.toSorted((a, b) => b.ms - a.ms);
  if (longest === undefined) return [];
  return [
    `A follower does not count its own stalls; with them, a gap reached ${digits(longest.ms)} ms (${longest.name}).`,
  ];
}

function longestGap({ runs, suspicions }: Contended): string {
  // Earlier releases left out the gaps that ended in a timeout.
  if (suspicions.length > 0 && runs.some(({ timedOutGaps }) => timedOutGaps === undefined)) return '';
  const share = Math.max(...runs.map(({ heartbeatGaps }) => heartbeatGaps?.max ?? 0));
  return `${Math.round(100 * share)}${runs.some(({ timedOutGaps = 0 }) => timedOutGaps > 0) ? '*' : ''}`;
}

function longestWait({ runs, of }: Contended): string {
  const all = runs.flatMap(({ clients }) => clients ?? []);
  if (all.length === 0) return '';
  const ms = Math.max(...all.map(({ longestWaitMs, longestOutageMs }) => longestWaitMs ?? longestOutageMs));
  // Earlier releases recorded only the waits that were longer than the election timeout.
  const isUnknown = ms === 0 && all.some(({ longestWaitMs }) => longestWaitMs === undefined);
  return isUnknown ? `<${of.cell.cluster.electionTimeoutMs}` : digits(ms);
}

/** Counts the causes of the false elections, unless they are so few that `worstTable` explains them all. */
function causesTable(cells: readonly Contended[]): Block[] {
  const elections = cells.flatMap(({ suspicions }) => suspicions);
  const outcomes = Object.entries(outcomeWords).filter(([outcome]) =>
    elections.some((each) => each.outcome === outcome),
  );
  if (elections.length <= maxExplained) return [];
  const causes = causesOf(elections);
  const [only] = causes;
  if (only !== undefined && causes.length === 1)
    return [
      say(
        `The leader was suspected ${elections.length} times, always for the same reason: ${causeWords[only][1]}.`,
      ),
    ];
  return [
    {
      type: 'table',
      head: ['Why the leader was suspected', ...outcomes.map(([, words]) => words), 'share'],
      rows: causes.map((cause) => {
        const own = elections.filter(({ blame }) => blame?.cause === cause);
        const counts = outcomes.map(([outcome]) =>
          String(own.filter((each) => each.outcome === outcome).length),
        );
        return [causeWords[cause][1], ...counts, percent(own.length / elections.length)];
      }),
    },
  ];
}

/** Returns the causes that occurred, most frequent first, with `unknown` last. */
function causesOf(elections: readonly Election[]): BlameCause[] {
  const count = (cause: BlameCause): number => elections.filter(({ blame }) => blame?.cause === cause).length;
  return (Object.keys(causeWords) as BlameCause[])
    .filter((cause) => count(cause) > 0)
    .toSorted((a, b) => Number(a === 'unknown') - Number(b === 'unknown') || count(b) - count(a));
}

/** Explains the worst false elections. Each row opens its timeline. */
function worstTable(cells: readonly Contended[]): Block[] {
  const worst = cells
    .flatMap(({ name, of, suspicions }) => suspicions.map((election) => ({ name, of, election })))
    .toSorted((a, b) => worstFirst(a.election, b.election))
    .slice(0, maxExplained);
  if (worst.length === 0) return [];
  return [
    {
      type: 'table',
      head: ['Worst', 'what happened'],
      rows: worst.map(({ name, of, election }) => [
        `Election ${of.elections.indexOf(election) + 1}`,
        `${name}: ${explain(election, of).sentence}`,
      ]),
      opens: worst.map(({ election }) => election),
    },
  ];
}
