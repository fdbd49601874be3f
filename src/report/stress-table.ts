/** The table of the `stress` report, with one row for each case. */
import { cpuPercentOf, failedWritesOf, throttledPercentOf } from '../lab/analysis/system-figures.js';
import type { Run } from '../lab/result/run.js';
import type { Block } from './blocks.js';
import {
  areSystems,
  formatCount,
  formatRate,
  hiddenGapMs,
  isTested,
  type Contended,
} from './stress-cases.js';
import {
  formatShare,
  longestWait,
  serviceOf,
  writeLatencyMs,
  type WriteStatistic,
} from './stress-clients.js';
import { textOf, timeoutOption, type Grid } from './stress-grid.js';
import { hadSharedPause } from './stress-loads.js';
import { digits, optionWords } from './words.js';

/** A column of the table of figures. Without `isKept`, it is left out if it is 0 or empty in every case. */
interface Column {
  readonly head: string;
  readonly note: string;
  readonly of: (each: Contended) => string;
  readonly isKept?: true;
  /** Whether the column is left to the page's details, so that the table fits a terminal. */
  readonly isDetail?: (contents: Contents) => boolean;
}

/** What a result has, and so which columns compete for the width of a terminal. */
interface Contents {
  readonly isSweep: boolean;
  readonly hasFaults: boolean;
  readonly hasLatency: boolean;
  readonly hasFailedWrites: boolean;
}

function sumOf({ runs }: Contended, part: (run: Run) => number): string {
  return digits(runs.reduce((all, run) => all + part(run), 0));
}

const writeP50: Column = { head: 'write p50, ms', note: '', of: (each) => writeLatency(each, 'p50') };
const writeP99: Column = {
  head: 'write p99, ms',
  note: 'Write: the latency from when a write was due, in the worst run; a failed write counts as its deadline or more.',
  of: (each) => writeLatency(each, 'p99'),
};
const writeMax: Column = { head: 'write max, ms', note: '', of: (each) => writeLatency(each, 'max') };
const clientWait: Column = {
  head: 'max client wait, ms',
  note: 'Wait: writes were due and none was acknowledged.',
  of: formatWait,
  isDetail: ({ hasLatency }) => hasLatency,
};

const clusterColumns: readonly Column[] = [
  {
    head: 'false elections',
    note: 'False election: an election with no fault injected.',
    of: (each) => (isTested(each) ? digits(each.of.summary.falseElections) : '–'),
    isKept: true,
  },
  writeP50,
  writeP99,
  writeMax,
  clientWait,
  {
    head: 'acked',
    note: 'Acked: the writes that were acknowledged.',
    of: acknowledgedShare,
    isDetail: ({ hasLatency, hasFailedWrites }) => hasLatency && !hasFailedWrites,
  },
  {
    head: 'averted by pre-vote',
    note: 'Averted by pre-vote: a follower timed out, but its pre-vote failed.',
    of: ({ of }) => digits(of.summary.saved),
    isDetail: ({ isSweep }) => isSweep,
  },
  {
    head: 'handovers',
    note: 'Handover: the leader transferred leadership of its own accord.',
    of: (each) => sumOf(each, (run) => run.handovers ?? 0),
  },
  {
    head: 'near misses',
    note: 'Near miss: a heartbeat arrived in time, but after 80 % or more of the election timeout.',
    of: (each) => sumOf(each, (run) => run.nearMisses),
    isDetail: () => true,
  },
  {
    head: 'max gap, %',
    note: 'Gap: how long a follower ran without hearing from the leader, in % of the timeout; * if it timed out, which need not cause an election.',
    of: longestGap,
  },
  {
    head: 'no leader, ms',
    note: 'No leader: total time in which no leader could reach a quorum.',
    of: (each) => sumOf(each, (run) => run.withoutLeaderMs),
    isDetail: ({ isSweep, hasFaults }) => isSweep && !hasFaults,
  },
];

const systemColumns: readonly Column[] = [
  {
    head: 'interruptions',
    note: 'Interruption: leadership was lost with no fault injected.',
    of: (each) => (isTested(each) ? formatCount([each]) : '–'),
    isKept: true,
  },
  writeP50,
  writeP99,
  { ...writeMax, isDetail: () => true },
  clientWait,
  { head: 'failed writes', note: '', of: ({ runs }) => digits(failedWritesOf(runs)), isKept: true },
  {
    head: 'CPU, %',
    note: 'CPU: all members together, in % of one CPU.',
    of: ({ runs }) => formatPercent(cpuPercentOf(runs)),
    isKept: true,
  },
  {
    head: 'throttled time, %',
    note: 'Throttled: the worst member had used up its own quota.',
    of: ({ runs }) => formatPercent(throttledPercentOf(runs)),
  },
];

/** Formats a percentage without its unit. An unknown one gives an empty string. */
export function formatPercent(value: number | null): string {
  if (value === null) return '';
  return value > 0 && value < 0.1 ? '<0.1' : formatRate(value);
}

/** Tabulates the figures of each case: the main ones, and the others in a fold of the page. */
export function figureTables(
  cells: readonly Contended[],
  grid: Grid | null,
): { readonly main: Block[]; readonly details: Block[] } {
  if (cells.length === 0) return { main: [], details: [] };
  const hasFaults = cells.some(({ of }) => of.cell.fault !== null);
  const shown = (areSystems(cells) ? systemColumns : clusterColumns).filter(
    ({ of, isKept }) => isKept ?? cells.some((each) => !['', '0'].includes(of(each))),
  );
  const contents: Contents = {
    isSweep: grid !== null,
    hasFaults,
    hasLatency: cells.some(({ runs }) => writeLatencyMs(runs, 'p99') !== null),
    hasFailedWrites: (serviceOf(cells)?.share ?? 1) < 1,
  };
  const further = shown.filter(({ isDetail }) => isDetail?.(contents));
  const main = shown.filter((column) => !further.includes(column));
  const notes = areSystems(cells)
    ? systemNotes(cells, main, hasFaults)
    : [
        ...(cells.every(isTested) ? [] : ['–: none, but the case was not fully tested.']),
        ...hiddenGapNote(cells),
        ...(hasFaults
          ? [
              'The injected faults count in the client figures and the time without a leader, but not in the gaps.',
            ]
          : []),
      ];
  return {
    main: [tableOf(cells, grid, main, notes)],
    details:
      further.length === 0
        ? []
        : [{ type: 'fold', label: 'Further figures', blocks: [tableOf(cells, grid, further, [])] }],
  };
}

function systemNotes(cells: readonly Contended[], shown: readonly Column[], hasFaults: boolean): string[] {
  const texts = cells.flatMap((each) => shown.map(({ of }) => of(each)));
  return [
    ...(texts.some((text) => text.startsWith('≥'))
      ? ['≥: a lower bound, because polling can miss an interruption.']
      : []),
    ...(texts.some((text) => ['', '–'].includes(text)) ? ['–: not measured, or not fully tested.'] : []),
    ...(hasFaults ? ['The injected faults count in the figures of the writes.'] : []),
  ];
}

function tableOf(
  cells: readonly Contended[],
  grid: Grid | null,
  shown: readonly Column[],
  notes: readonly string[],
): Block {
  const unknown = areSystems(cells) ? '–' : '';
  const figuresOf = (each: Contended): string[] => shown.map(({ of }) => of(each) || unknown);
  const swept = grid === null ? [] : [headOf(grid.option)];
  return {
    type: 'table',
    head: ['Contention', ...swept, ...shown.map(({ head }) => head)],
    rows:
      grid?.rows.flatMap(({ label, cases }) =>
        cases.flatMap((each, at) =>
          each !== undefined && cells.includes(each)
            ? [[label, textOf(grid.values[at] ?? null), ...figuresOf(each)]]
            : [],
        ),
      ) ?? cells.map((each) => [each.name, ...figuresOf(each)]),
    note: [...shown.map(({ note }) => note).filter((note) => note !== ''), ...notes].join(' '),
  };
}

/** The timeout has a short head, so that a load such as `stop:90/100@current-leader` fits one line of a terminal. */
function headOf(option: string): string {
  if (option === timeoutOption) return 'timeout in ms';
  return `${optionWords(option).words}${option.endsWith('Ms') ? ', ms' : ''}`;
}

/** Names the longest gap that a stalled follower did not count. A shared pause has a note of its own. */
function hiddenGapNote(cells: readonly Contended[]): string[] {
  const [longest] = cells
    .filter((each) => each.verdict === 'held' && hiddenGapMs(each) > 0 && !hadSharedPause(each))
    .toSorted((a, b) => hiddenGapMs(b) - hiddenGapMs(a));
  if (longest === undefined) return [];
  return [
    `A follower's own stalls do not count toward its timeout; with them, a gap lasted ${digits(hiddenGapMs(longest))} ms (${longest.name}).`,
  ];
}

function longestGap({ runs, suspicions, gapShare }: Contended): string {
  if (gapShare === null) return '';
  // Earlier releases left out the gaps that ended in a timeout.
  if (suspicions.length > 0 && runs.some(({ timedOutGaps }) => timedOutGaps === undefined)) return '';
  return `${Math.round(100 * gapShare)}${runs.some(({ timedOutGaps = 0 }) => timedOutGaps > 0) ? '*' : ''}`;
}

function writeLatency({ runs }: Contended, statistic: WriteStatistic): string {
  const ms = writeLatencyMs(runs, statistic);
  return ms === null ? '' : digits(ms);
}

function formatWait(each: Contended): string {
  const wait = longestWait(each);
  return wait === null ? '' : `${wait.figure === 'waitBound' ? '<' : ''}${digits(wait.delayMs)}`;
}

function acknowledgedShare(each: Contended): string {
  const service = serviceOf([each]);
  return service === null ? '' : `${formatShare(service)} %`;
}
