/** Says in words what each load of pauses does, and how many of its pauses hit a leader. */
import { counted, listed } from '../../base/text/format.js';
import type { DutyCycle } from '../../base/time/duty-cycle.js';
import { lacksSafepoints, pausesOf } from '../../lab/load/loads.js';
import type { Load } from '../../lab/load/load.js';
import { loadsByRun } from '../../lab/result/figures/loads.js';
import type { CellResult } from '../../lab/result/format/result.js';
import { say, type Block } from '../blocks.js';
import { dayMs, hourMs } from '../../base/options/units.js';
import { describePauseFile, recordingFlags } from '../../lab/load/pause-file.js';
import { pauseCharts } from './pause-chart.js';

/**
 * Returns a paragraph for each contention with pauses. A terminal gets the first as an example, and every file. The
 * page also gets a chart of each file.
 */
export function pauseDescriptions(cells: readonly CellResult[]): Block[] {
  return [...paragraphsOf(cells), ...pauseCharts(cells)];
}

/** Says right after the answer of a report why a JVM's log without safepoint lines gives only a lower bound. */
export function withMissingSafepoints(
  blocks: readonly Block[],
  cells: readonly CellResult[],
): readonly Block[] {
  if (!cells.some(({ cell }) => lacksSafepoints(cell))) return blocks;
  const text =
    'The JVM log lacks safepoint lines, so it omits the time that threads take to stop, and real pauses can be far longer. ' +
    `Record with \`${recordingFlags.unified}\`, or on JDK 8 with \`${recordingFlags.older}\`.`;
  const answer = blocks.findIndex((block) => block.type === 'sentence' && block.tone === 'answer');
  return blocks.toSpliced(answer + 1, 0, { ...say(text), isAttached: true });
}

function paragraphsOf(cells: readonly CellResult[]): Block[] {
  const all = [...new Set(cells.map(({ cell }) => cell.contention ?? 'none'))].filter(
    (text) => text !== 'none',
  );
  return all
    .map((contention) => {
      const own = cells.filter(({ cell }) => cell.contention === contention);
      return { contention, own, loads: pausesOf((own[0] as CellResult).cell) };
    })
    .filter(({ loads }) => loads.length > 0)
    .map(({ contention, own, loads }, at): Block => {
      const sentences = loads.flatMap((load) => [
        ...(load.file === undefined ? [] : [`${describePauseFile(load.file)}.`]),
        `${describe(load)}${describeHits(load, own)}.`,
      ]);
      const text = `${all.length > 1 ? `${contention}: ` : ''}${sentences.join(' ')}`;
      const paragraph = { ...say(text), isAttached: true } as const;
      const hasFile = loads.some(({ file }) => file !== undefined);
      // The names of a file and of its column are the user's text.
      return hasFile ? { ...paragraph, isLiteral: true } : { ...paragraph, pageOnly: at > 0 };
    });
}

function describe({ kind, selector, cycle }: Load): string {
  return `${whoPauses(kind, selector)} ${cycle === null ? 'as in the file' : describeCycle(cycle)}`;
}

function describeCycle({ forMs, everyMs, random, hasRandomLength }: DutyCycle): string {
  const period = `${random ? 'about ' : ''}${periodWords.get(everyMs) ?? `every ${formatTime(everyMs)}`}`;
  return `${period}, for ${formatTime(forMs)}${hasRandomLength ? ' on average' : ''}`;
}

const periodWords = new Map([
  [1000, 'once a second'],
  [60_000, 'once a minute'],
  [hourMs, 'once an hour'],
  [dayMs, 'once a day'],
]);

/** The nodes of a selector, at the start of a sentence and within one. */
const selectorWords = new Map<string, readonly [opening: string, inner: string]>([
  ['all', ['Each node', 'each node']],
  ['current-leader', ['The current leader', 'the current leader']],
  ['leader', ['The first leader', 'the first leader']],
  ['follower', ['One follower', 'one follower']],
]);

function whoPauses(kind: string, selector: string | null): string {
  if (selector === null) return kind === 'disk' ? 'All disks stall together' : 'All nodes pause together';
  const ids = selector.split(':');
  const byIds = ids.length > 1 ? [`Each of ${listed(ids)}`, `each of ${listed(ids)}`] : [selector, selector];
  const [opening, inner] = selectorWords.get(selector) ?? byIds;
  return kind === 'disk' ? `The disk of ${inner} stalls` : `${opening} pauses`;
}

function formatTime(ms: number): string {
  if (ms % hourMs === 0) return `${ms / hourMs} h`;
  if (ms % 60_000 === 0) return `${ms / 60_000} min`;
  return ms >= 1000 && ms % 100 === 0 ? `${ms / 1000} s` : `${ms} ms`;
}

/** Returns a clause with the counts of each case, or nothing if they were not recorded. */
function describeHits({ text, kind }: Load, cells: readonly CellResult[]): string {
  const cases = cells
    .map((each) =>
      loadsByRun(each).flatMap((loads) => loads.find((load) => load.text === text)?.pauseCounts ?? []),
    )
    .filter(({ length }) => length > 0);
  if (cases.length === 0) return '';
  const totalsOf = (field: 'all' | 'onLeader'): number[] =>
    cases.map((runs) => runs.reduce((sum, counts) => sum + counts[field], 0));
  const totals = totalsOf('all');
  const hits = totalsOf('onLeader');
  const noun = kind === 'disk' ? 'stall' : 'pause';
  const total = Math.max(...totals);
  const fewestHits = Math.min(...hits);
  if (total === 0) return `; no ${noun} began in the run`;
  if (new Set(totals).size > 1 || new Set(hits).size > 1)
    return `; at least ${counted(fewestHits, noun)} hit a leader in each case`;
  const share = fewestHits === total ? '' : `${fewestHits.toLocaleString('en')} of `;
  return `; ${share}${counted(total, noun)} hit a leader`;
}
